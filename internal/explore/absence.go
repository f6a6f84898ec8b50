package explore

import (
	"math/bits"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/internal/base/faultkind"
	"nines/internal/base/recordvalues"
)

// An absence is the time from an operation stopping a node until that node counts as healthy again.
type absence struct {
	node     string
	from, to time.Duration
	// wiped means that nines deleted the data of a real server. An in-process node is replaced by its own protocol,
	// whose guarantees hold whatever else fails.
	wiped bool
}

// absences returns those that an operation of a fault caused. A restarted node is back when it has caught up, or
// when the fault has been healed. An empty node is back only when it has caught up and is a full member.
func absences(f *bench.Interval, o *bench.Operation) (all []absence) {
	completed := o.Steps
	if o.Unfinished != "" && len(completed) > 0 {
		completed = completed[:len(completed)-1]
	}
	for _, s := range o.Steps {
		for _, node := range s.Nodes {
			a, last := absence{node: node, from: s.Start, to: bench.Never}, recordvalues.StepCatchUp
			switch {
			case slices.ContainsFunc(all, func(a absence) bool { return a.node == node }):
				continue
			case s.Action == recordvalues.StepRemove:
				a.wiped, last = true, recordvalues.StepPromote
			case s.Action == recordvalues.StepStop:
				a.to = f.End
			case s.Action != recordvalues.StepJoin:
				continue
			}
			for _, done := range completed {
				if done.Action == last && slices.Contains(done.Nodes, node) {
					a.to = done.End
				}
			}
			all = append(all, a)
		}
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
			faults = append(faults, part)
		}
		if t := o.Triggered; t != nil {
			part := during(t.Fault, t.Start, t.End, t.Nodes...)
			part.Cuts = f.Cuts
			faults = append(faults, part)
		}
	}
	in.Faults = faults
	return &in
}

// isAbsence reports whether [byStep] made an interval for an absence.
func isAbsence(f *bench.Interval) bool { return len(f.Operations) > 0 && f.For == 0 }

func during(fault string, from, to time.Duration, nodes ...string) bench.Interval {
	return bench.Interval{Fault: fault, Nodes: nodes, Start: from, Injected: from, HealFrom: to, End: to}
}

// lacksMajority reports whether, at some time of an absence, the node's shard or cluster had no majority that was
// running and connected. Of two nodes, one is enough. steps is the result of [byStep].
func lacksMajority(steps *analysis.Input, a absence) bool {
	const disabling = faultkind.Process | faultkind.Cut | faultkind.Disk | faultkind.Persistent | faultkind.Membership
	in := *steps
	in.Faults = slices.DeleteFunc(slices.Clone(in.Faults), func(f bench.Interval) bool { return rolesOf(&f)&disabling == 0 })
	peers := in.Facts.Nodes
	for _, s := range in.Facts.Shards {
		if slices.Contains(s.Nodes, a.node) {
			peers = s.Nodes
		}
	}
	group, need := setOf(in.Facts.Nodes, peers...), min(len(peers)/2+1, len(peers)-1)
	enough := func(set nodeSet) bool { return bits.OnesCount64(uint64(set&group)) >= need }
	losses := []time.Duration{a.from} // a majority can be lost only when something begins
	for _, f := range in.Faults {
		losses = append(losses, f.Start)
		for _, cut := range f.Cuts {
			losses = append(losses, cut.From)
		}
	}
	in.Events = nil // a node that exits by itself is no excuse
	return slices.ContainsFunc(losses, func(at time.Duration) bool {
		c := stablePeriod{from: at, to: at + 1}
		return a.from <= at && at < a.to && (!c.describe(&in) || c.cliqueWhere(enough) == 0)
	})
}
