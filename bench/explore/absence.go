package explore

import (
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/faultrecord"
	"nines/results/measure/nodestate"
	"nines/results/measure/shard"
)

// An absence is the time from an operation stopping a node until that node counts as healthy again.
type absence struct {
	node     string
	from, to time.Duration
	// wiped means that nines deleted the data of a real server. An in-process node is replaced by its own protocol,
	// whose guarantees hold whatever else fails.
	wiped bool
}

// absences returns those that an operation of a fault caused.
func absences(f *bench.Interval, o *bench.Operation) (all []absence) {
	for _, p := range faultrecord.OfOperation(bench.FaultPart{To: f.HealFrom, End: f.End}, o) {
		if p.Effect == bench.EffectUnharmed {
			continue
		}
		node := p.Nodes[0]
		removes := func(s bench.OperationStep) bool {
			return s.Action == results.StepRemove && slices.Contains(s.Nodes, node)
		}
		all = append(all, absence{node: node, from: p.From, to: p.End, wiped: slices.ContainsFunc(o.Steps, removes)})
	}
	return all
}

// byStep returns a trial in which each fault that is one operation is divided into the absences of its nodes and
// the fault that it triggered. A fault with an error stays whole, because
// its record may be incomplete.
func byStep(in analysis.Input) *analysis.Input {
	var faults []bench.Interval
	for _, f := range in.Faults {
		if len(f.Operations) != 1 || f.Operations[0].Fault != f.Fault || f.Error != "" {
			faults = append(faults, f)
			continue
		}
		o := &f.Operations[0]
		for _, a := range absences(&f, o) {
			part := during(withoutTrigger(f.Fault), a.from, a.to, a.node)
			part.Operations = f.Operations
			part.Parts = partsWhere(&f, func(p bench.FaultPart) bool {
				return p.Origin == bench.OriginScheduled && slices.Contains(p.Nodes, a.node)
			})
			faults = append(faults, part)
		}
		if t := o.Triggered; t != nil {
			part := during(t.Fault, t.Start, t.End, t.Nodes...)
			part.Cuts = f.Cuts
			part.Parts = partsWhere(&f, func(p bench.FaultPart) bool { return p.Origin == bench.OriginTriggered })
			faults = append(faults, part)
		}
	}
	in.Faults = faults
	return &in
}

func partsWhere(f *bench.Interval, keep func(bench.FaultPart) bool) []bench.FaultPart {
	return slices.DeleteFunc(slices.Clone(faultrecord.Parts(f)), func(p bench.FaultPart) bool { return !keep(p) })
}

// isAbsence reports whether [byStep] made an interval for an absence.
func isAbsence(f *bench.Interval) bool { return len(f.Operations) > 0 && f.For == 0 }

func during(fault string, from, to time.Duration, nodes ...string) bench.Interval {
	return bench.Interval{Fault: fault, Nodes: nodes, Start: from, Injected: from, HealFrom: to, End: to}
}

// disruptions are the faults of a trial that can take a quorum away. A node that exits by itself is no excuse, so
// events do not count.
type disruptions struct {
	facts    *results.Facts
	faults   []bench.Interval // with only the parts that disrupt
	timeline *nodestate.Timeline
}

// disruptionsOf takes the result of [byStep].
func disruptionsOf(steps *analysis.Input) disruptions {
	d := disruptions{facts: &steps.Facts}
	for _, f := range steps.Faults {
		if f.Parts = partsWhere(&f, disrupts); len(f.Parts) > 0 {
			d.faults = append(d.faults, f)
		}
	}
	d.timeline = timelineOf(steps.Facts.Nodes, d.faults, nil)
	return d
}

func disrupts(p bench.FaultPart) bool {
	const disabling = chaos.RoleProcess | chaos.RoleCut | chaos.RoleDisk | chaos.RolePersistent | chaos.RoleMembership | chaos.RoleCPU
	t := templateOf(p.Kind)
	return t != nil && t.Role&disabling != 0
}

// mayLackQuorum reports whether, at some time of an absence, the node's shard or cluster is not known to have had
// its declared quorum running and connected. The absence alone is no excuse, so all the other nodes are always enough.
func (d disruptions) mayLackQuorum(a absence) bool {
	f := d.facts
	group := f.Nodes
	if i := shard.OfNode(f.Shards, a.node); i >= 0 {
		group = f.Shards[i].Nodes
	}
	enough := func(set []string) bool {
		return countIn(set, group) >= len(group)-1 || hasDeclaredQuorum(f, group, set)
	}
	unknown := len(f.Nodes) > mostNodes || slices.ContainsFunc(activeIn(d.faults, a.from, a.to), hidesMembership)
	return slices.ContainsFunc(d.timeline.Moments(a.from, a.to), func(at time.Duration) bool {
		return unknown || d.timeline.At(at).Clique(enough) == nil
	})
}
