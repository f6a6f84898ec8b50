package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
	"nines/results/measure/shard"
)

// neverCameBack returns a check if, after the cluster was given time to recover, it answered none of the
// final reads, or had no leader to accept writes. Otherwise ok is false. The verdict is unknown, because no
// history proves that a service is gone for ever.
func (t *trial) neverCameBack() (c Check, ok bool) {
	f := &t.Facts
	reads, answered, last := 0, 0, -bench.Never
	for s := range t.Each {
		if s.Class == bench.Final && s.Outcome != bench.Dropped {
			reads, last = reads+1, max(last, s.Sent)
			if s.Done != bench.Never {
				last = max(last, s.Done)
			}
			if s.Outcome == bench.OK {
				answered++
			}
		}
	}
	up := slices.ContainsFunc(f.Statuses, func(s results.Final) bool { return s.Up })
	led := slices.ContainsFunc(f.Statuses, func(s results.Final) bool { return s.Leader != "" })
	c = Check{Name: "recovered", Verdict: VerdictUnknown, Anomaly: AnomalyNeverCameBack}
	switch {
	case reads == 0 || f.Notes[results.NoteConverged] == "": // the trial did not wait for recovery, as in a watch
		return Check{}, false
	case t.ClientFailed(): // the reads may not have reached the system
		return Check{}, false
	case answered == 0 && t.messages != nil:
		c.Why = "no new message was confirmed and delivered"
	case answered == 0:
		c.Why = "no key could be read"
	case f.Replicas != nil && !t.Kind().OnExistingCluster() && f.MayLag && up && !led:
		c.Why = "the nodes answered reads, but had no leader"
	default:
		return Check{}, false
	}
	if len(t.Spans) > 0 {
		healed := slices.MaxFunc(t.Spans, func(a, b record.Span) int { return cmp.Compare(a.End, b.End) })
		c.Why += fmt.Sprintf(", even %.0f s after %s was healed", (last - healed.End).Seconds(), faultexpr.ShortName(healed.Fault))
	}
	if damaged := t.downWithDamage(); len(damaged) > 0 {
		c.Why += "; " + describeDamaged(damaged)
	}
	if text := f.Notes[results.NoteReadBackError]; text != "" {
		c.Why += fmt.Sprintf("; clients got the error %q", text)
	}
	return c, true
}

// downWithDamage returns the nodes that refused to start, or exited, after a fault had corrupted one of their
// files, and were still down at the end.
func (t *trial) downWithDamage() (nodes []string) {
	for _, s := range t.Facts.Statuses {
		refused := func(f record.Span) bool {
			exited := func(e bench.Event) bool { return e.Node == s.Node && e.Kind == bench.EventFailed && e.At >= f.Start }
			return slices.Contains(f.Nodes, s.Node) && record.DurabilityNeeded(&f.Interval) == results.DurableOnCorruption &&
				(f.Failed || slices.ContainsFunc(t.Events, exited))
		}
		if !s.Up && slices.ContainsFunc(t.Spans, refused) {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

func describeDamaged(nodes []string) string {
	return humanize.All(nodes) + " refused to run with a file that nines had corrupted"
}

// agreementOfUndamaged is [trial.agreement] without the nodes that refuse to run with a corrupt file. Stopping is
// the safe response to corruption, and such a node needs an operator, so it proves nothing about convergence.
func (t *trial) agreementOfUndamaged() Check {
	facts, damaged := t.Facts, t.downWithDamage()
	if facts.Replicas == nil || len(damaged) == 0 || facts.Guarantees.Declared.Convergence != "" {
		return t.agreement(facts)
	}
	rest := *facts.Replicas
	rest.Nodes = slices.DeleteFunc(slices.Clone(rest.Nodes), func(r results.Replica) bool { return slices.Contains(damaged, r.Node) })
	if len(rest.Nodes) < 2 {
		return Check{Name: "agreement", Verdict: VerdictNA, Why: "no two replicas were left to compare: " + describeDamaged(damaged)}
	}
	facts.Replicas = &rest
	c := t.agreement(facts)
	c.Why += "; " + describeDamaged(damaged)
	return c
}

// converged checks that the replicas ended with the same state.
func (t *trial) converged() Check {
	g, c := t.Facts.Guarantees, t.agreementOfUndamaged()
	switch {
	case g.Declared.Convergence == "none":
		return waive(c, turnedOff("convergence"))
	case g.Survives == "" && g.Forgets != "": // results of an older release, which did not wait for asynchronous replicas
		return waive(c, "replication is asynchronous")
	case c.Verdict == VerdictIllegal && g.Survives != "" && g.Declared.Convergence == "":
		if needed, cause := t.worstFailure(); !g.AsyncReplication && !g.Survives.Covers(needed) {
			c.Verdict = VerdictUnknown
			c.Why += "; the product's documentation does not say whether " + cause + " may cause this"
		}
	}
	return c
}

// agreement compares the nodes' final states. Nodes that have applied the same commands must have the
// same data.
func (t *trial) agreement(facts results.Facts) Check {
	c := Check{Name: "agreement", Verdict: VerdictNA}
	switch {
	case !shard.Replicates(&facts):
		c.Why = "not claimed: the nodes do not replicate each other"
	case facts.Replicas != nil && facts.Replicas.Reference == "" && results.KindOf(&facts).OnExistingCluster(): // the user may lack a permission
		c.Why = "no replica could be read: " + facts.Replicas.Nodes[0].Error
	case facts.Replicas != nil:
		c.Verdict, c.Anomaly, c.Why = compareData(facts.Replicas, facts.Statuses)
	case results.KindOf(&facts).OnExistingCluster():
		c.Why = "other clients also write to this cluster, so its nodes' final states cannot be compared"
	case facts.Guarantees.Partitioned && slices.ContainsFunc(facts.Statuses, hasDigest):
		c.Verdict, c.Anomaly, c.Why = t.compareShardDigests(facts.Shards, facts.Statuses)
	case facts.Guarantees.Partitioned:
		c.Why = "the replicas of the shards cannot be read one by one"
	case slices.ContainsFunc(facts.Statuses, func(s results.Final) bool { return s.InDoubt > 0 }):
		// Without one log, two nodes may have applied equally many commands, and each lack some of the other's.
		c.Verdict, c.Anomaly, c.Why = VerdictUnknown, AnomalyNotConverged, "commands were still undecided after the settle time"
	default:
		c.Verdict, c.Anomaly, c.Why = t.compareDigests(facts.Nodes, facts.Statuses)
	}
	return c
}

func hasDigest(s results.Final) bool { return s.Digest != 0 }

// compareShardDigests returns the worst result of [trial.compareDigests] among the shards.
func (t *trial) compareShardDigests(shards []results.Shard, statuses []results.Final) (v Verdict, anomaly, why string) {
	for _, bad := range []Verdict{VerdictIllegal, VerdictUnknown} {
		for _, s := range shards {
			elsewhere := func(f results.Final) bool { return !slices.Contains(s.Nodes, f.Node) }
			if v, anomaly, why = t.compareDigests(s.Nodes, slices.DeleteFunc(slices.Clone(statuses), elsewhere)); v == bad {
				return v, anomaly, "shard " + s.Name + ": " + why
			}
		}
	}
	return VerdictOK, "", "the replicas of each shard agree"
}

// compareDigests compares nodes by the digests that they report.
func (t *trial) compareDigests(nodes []string, statuses []results.Final) (v Verdict, anomaly, why string) {
	if split := results.FindDivergence(statuses); split != nil {
		t.narrow(split)
		return VerdictIllegal, AnomalyDiverged, split.String()
	}
	indexes := map[uint64]bool{}
	var down, applied []string
	for _, s := range statuses {
		if !s.Up {
			down = append(down, s.Node)
			continue
		}
		applied = append(applied, fmt.Sprintf("%s at %d", s.Node, s.Applied))
		indexes[s.Applied] = true
	}
	switch {
	case len(statuses) < len(nodes) || len(nodes) == 0:
		return VerdictUnknown, "", fmt.Sprintf("only %d of %d nodes reported their final state", len(statuses), len(nodes))
	case len(down) > 0:
		return VerdictUnknown, AnomalyNotConverged, "still down after the last fault was healed: " + strings.Join(down, ", ")
	case len(indexes) > 1:
		return VerdictUnknown, AnomalyNotConverged, "the nodes did not converge within the settle time: " + strings.Join(applied, ", ")
	case !slices.ContainsFunc(statuses, hasDigest):
		return VerdictNA, "", "the nodes do not report a digest of their state"
	}
	return VerdictOK, "", fmt.Sprintf("%d nodes agree at index %d", len(statuses), statuses[0].Applied)
}

// compareData compares replicas by the keys that were read from each. Different data at the same log
// position under the same leader is a violation. A replica that is behind or down proves nothing, because
// it might still catch up. One that is up and could not be read was not compared, which is no anomaly.
func compareData(r *results.Replicas, statuses []results.Final) (v Verdict, anomaly, why string) {
	status := map[string]bench.Status{}
	for _, s := range statuses {
		status[s.Node] = s.Status
	}
	v = VerdictUnknown
	var problems []string
	keys := map[string]int{} // by reference, of which each shard has one
	for _, n := range r.Nodes {
		referenceName := cmp.Or(n.Reference, r.Reference)
		keys[referenceName] = n.Keys
		reference := status[referenceName]
		if reference.Leader == referenceName {
			referenceName = "the leader " + referenceName
		}
		switch s, polled := status[n.Node]; {
		case n.Error != "" && polled && !s.Up:
			anomaly, problems = cmp.Or(anomaly, AnomalyNotConverged), append(problems, n.Node+" is down")
		case n.Error != "":
			problems = append(problems, fmt.Sprintf("%s could not be read (%s)", n.Node, n.Error))
		case n.Differs():
			text := describeDifference(n, referenceName)
			if s.Applied != 0 && s.Applied == reference.Applied && s.Leader == reference.Leader && s.Term == reference.Term {
				v, anomaly = VerdictIllegal, AnomalyDiverged
				text += fmt.Sprintf(", although both are at log position %d", s.Applied)
			} else if s.Applied != reference.Applied && s.Up && reference.Applied != 0 {
				text += fmt.Sprintf(", and is at log position %d of %d", s.Applied, reference.Applied)
			}
			anomaly, problems = cmp.Or(anomaly, AnomalyNotConverged), append(problems, text)
		}
	}
	problems = append(problems, outvotedReferences(r)...)
	if len(problems) == 0 && len(keys) > 1 {
		total := 0
		for _, n := range keys {
			total += n
		}
		return VerdictOK, "", fmt.Sprintf("the replicas of each of %d shards hold the same keys, %d in all", len(keys), total)
	}
	if len(problems) == 0 {
		return VerdictOK, "", fmt.Sprintf("%d replicas hold the same %s", len(r.Nodes), humanize.Count(r.Nodes[0].Keys, "key"))
	}
	if anomaly == "" {
		return v, "", "not all replicas were compared: " + strings.Join(problems, "; ")
	}
	return v, anomaly, fmt.Sprintf("%.0f s after the load and the faults had ended, %s", r.Waited.Seconds(), strings.Join(problems, "; "))
}

// outvotedReferences names each node that the others were compared with, but that is itself in the minority.
func outvotedReferences(r *results.Replicas) (clauses []string) {
	majorities := map[string][]string{} // by reference
	for _, n := range r.Nodes {
		if reference := cmp.Or(n.Reference, r.Reference); n.InMajority {
			majorities[reference] = append(majorities[reference], n.Node)
		}
	}
	for _, reference := range slices.Sorted(maps.Keys(majorities)) {
		clauses = append(clauses, fmt.Sprintf("%s hold the same data, so %s is in the minority", humanize.All(majorities[reference]), reference))
	}
	return clauses
}

func describeDifference(n results.Replica, reference string) string {
	var parts []string
	if n.Missing > 0 {
		parts = append(parts, fmt.Sprintf("lacks %d of its %s", n.Missing, humanize.Count(n.Keys+n.Missing-n.Extra, "key")))
	}
	if n.Different > 0 {
		parts = append(parts, "has another value for "+humanize.Count(n.Different, "key"))
	}
	if n.Extra > 0 {
		parts = append(parts, "has "+humanize.Count(n.Extra, "additional key"))
	}
	return fmt.Sprintf("%s differs from %s: it %s (such as key %d)", n.Node, reference, humanize.All(parts), n.Example)
}
