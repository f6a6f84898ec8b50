package metric

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics that only fault injections have.
const (
	LeaderLossDetected  ID = "leader_loss_detected_ms"
	NewLeader           ID = "detect_ms"
	FirstWrite          ID = "first_write_ms"
	AllNodesAvailable   ID = "all_nodes_available_ms"
	FaultyNodeDowntime  ID = "faulty_node_downtime_ms"
	OtherNodesDowntime  ID = "other_node_downtime_ms"
	OutageBeforeHealing ID = "outage_before_healing_ms"
	OutageAfterHealing  ID = "outage_after_healing_ms"
	NodesDownBefore     ID = "some_nodes_down_before_healing_ms"
	NodesDownAfter      ID = "some_nodes_down_after_healing_ms"
	Recovery            ID = "goodput_recovery_ms"
	RecoveryAfterHeal   ID = "goodput_recovery_after_healing_ms"
	GoodputShortfall    ID = "goodput_shortfall"
	LastingLoss         ID = "lasting_goodput_loss"
)

// recovery declares what a fault did to the nodes, and how the system came back from it. Less is better in all.
func recovery() []Metric {
	all := slices.Concat(failoverPhases(), nodeOutages(), goodputRecovery())
	for i, m := range all {
		all[i].Better = results.Less
		all[i].Episode = func(e *Episode) Sample {
			x := m.Episode(e)
			switch {
			case m.ID == FirstWrite && x.Estimate > 0: // later outages cannot change it
				return m.Stream.measuredIn(e, x, e.Start+analysis.MS(x.Estimate))
			case m.Stream != NoStream:
				return m.Stream.measuredIn(e, x, e.Until)
			case m.Needs(Leader) && e.Failover != nil:
				x.Resolution = float64(e.Failover.Asked) // the interval at which the nodes were polled
			case m.Needs(Probes):
				x.Resolution = e.probePeriod()
			}
			return x
		}
	}
	return all
}

func failoverPhases() []Metric {
	phase := func(read func(*downtime.Failover) Sample) func(*Episode) Sample {
		return func(e *Episode) Sample {
			if e.Failover == nil {
				return None()
			}
			return read(e.Failover)
		}
	}
	return []Metric{
		{ID: LeaderLossDetected, Unit: Milliseconds, Group: flaws.Duration, Requires: Leader | SeveralNodes, Missing: NotObserved,
			Definition: "time from injection until a node that the fault did not hit stopped following the leader; n/a if nodes report only their own role",
			Episode:    phase(func(f *downtime.Failover) Sample { return Of(f.Noticed) })},
		{ID: NewLeader, Label: "new leader after", Unit: Milliseconds, Group: flaws.Duration, Requires: Leader | SeveralNodes, Missing: NotObserved,
			Definition: "time from injection until another node was elected leader",
			Episode:    newLeader},
		{ID: FirstWrite, Label: "first write after", Unit: Milliseconds, Group: flaws.Duration, Stream: WriteProbes,
			Definition: "time from injection until a write succeeded again; 0 if writes never stopped",
			Episode:    phase(func(f *downtime.Failover) Sample { return Observed(f.Write.After, f.Write.Censored) })},
		{ID: AllNodesAvailable, Label: "all nodes available after healing", Unit: Milliseconds, Group: flaws.Duration, Stream: AllProbes,
			Definition: "time from healing until probes succeeded on every node again",
			Episode:    phase(func(f *downtime.Failover) Sample { return Observed(f.All.After, f.All.Censored) })},
	}
}

// newLeader has no value if no new leader was needed. If the service was still down at the end of an episode without
// one, it is censored at the episode's length. An election that the polls could not observe has only a lower bound too.
func newLeader(e *Episode) Sample {
	if f := e.Failover; f != nil && f.LeaderAtLeast != nil {
		return Observed(*f.LeaderAtLeast, true)
	}
	if math.IsNaN(float64(e.Detect)) && e.Out.Censored {
		return Observed(e.Until-e.Start, true)
	}
	return Of(e.Detect)
}

func nodeOutages() []Metric {
	return []Metric{
		{ID: FaultyNodeDowntime, Unit: Milliseconds, Group: flaws.Downtime, Stream: AllProbes, Missing: NotApplicable,
			Definition: "total time after injection in which probes to a node that the fault hit failed; the longest of those nodes",
			Episode:    func(e *Episode) Sample { return e.worstNode(true) }},
		{ID: OtherNodesDowntime, Unit: Milliseconds, Group: flaws.Downtime, Stream: AllProbes, Missing: NotApplicable,
			Requires:   SeveralNodes,
			Definition: "total time after injection in which probes to a node that the fault did not hit failed; the longest of those nodes",
			Episode:    func(e *Episode) Sample { return e.worstNode(false) }},
		{ID: OutageBeforeHealing, Unit: Milliseconds, Group: flaws.Duration, Stream: AllProbes, Accumulates: true,
			Definition: "the longest full outage that began between injection and healing",
			Episode:    func(e *Episode) Sample { return Observed(e.Inject.Gap.Length, e.Inject.Gap.Censored) }},
		{ID: OutageAfterHealing, Unit: Milliseconds, Group: flaws.Duration, Stream: AllProbes, Missing: NotObserved,
			Definition: "the longest full outage that began when the fault was healed, or later",
			Episode:    func(e *Episode) Sample { return e.ifHealed(Observed(e.Heal.Gap.Length, e.Heal.Gap.Censored)) }},
		{ID: "some_nodes_down_ms", Unit: Milliseconds, Group: flaws.Downtime, Requires: Probes,
			Definition: "total time after injection in which probes failed on some nodes and succeeded on others",
			Episode: func(e *Episode) Sample {
				before, after := e.InjectReach.Partial, e.HealReach.Partial
				return Observed(before.Total+after.Total, before.Censored || after.Censored)
			}},
		{ID: NodesDownBefore, Unit: Milliseconds, Group: flaws.Downtime, Requires: Probes,
			Definition: "time in which only some nodes were unavailable, in periods that began before healing",
			Episode:    func(e *Episode) Sample { return totalOf(e.InjectReach.Partial) }},
		{ID: NodesDownAfter, Unit: Milliseconds, Group: flaws.Downtime, Requires: Probes, Missing: NotObserved,
			Definition: "time in which only some nodes were unavailable, in periods that began after healing",
			Episode:    func(e *Episode) Sample { return e.ifHealed(totalOf(e.HealReach.Partial)) }},
	}
}

// worstNode returns the longest downtime among the nodes that the fault hit, or among the others.
func (e *Episode) worstNode(hit bool) Sample {
	worst := None()
	for i := range e.ByNode {
		n := &e.ByNode[i]
		if x := totalOf(n.Out); slices.Contains(e.Nodes, n.Node) == hit && !(x.Estimate <= worst.Estimate) {
			worst = x
		}
	}
	return worst
}

// ifHealed removes the value of a sample if the fault was not healed within its episode.
func (e *Episode) ifHealed(x Sample) Sample {
	if e.Until > 0 && e.HealFrom >= e.Until {
		return Observed(math.NaN(), x.Censored)
	}
	return x
}

func goodputRecovery() []Metric {
	return []Metric{
		{ID: Recovery, Unit: Milliseconds, Group: flaws.Recovery, Missing: NotObserved,
			Definition: "time from injection until goodput was back at 95% of its baseline",
			Episode: func(e *Episode) Sample {
				// Goodput may recover, drop again when the fault is healed, and never come back.
				if again := e.HealFrom - e.Start + e.HealBack; e.Censored && e.HealBack > 0 && again > e.Back95 {
					return Observed(again, true)
				}
				return Observed(e.Back95, e.Censored)
			}},
		{ID: RecoveryAfterHeal, Unit: Milliseconds, Group: flaws.Recovery, Missing: NotObserved,
			Definition: "time from healing until goodput was back at 95% of its baseline",
			Episode:    func(e *Episode) Sample { return Observed(e.HealBack, e.Censored) }},
		{ID: GoodputShortfall, Unit: Count, Group: flaws.Recovery, Accumulates: true,
			Definition: "operations by which goodput fell short of its baseline until it recovered",
			Episode:    func(e *Episode) Sample { return Observed(e.LostOps, e.Censored) }},
		{ID: LastingLoss, Unit: Ratio, Group: flaws.Recovery, Missing: NotObserved,
			Definition: "fraction of the load that was no longer served after recovery; 0 if it is within the baseline's noise",
			Episode: func(e *Episode) Sample {
				if math.IsNaN(e.Lasting.Share) || e.Lasting.Damaged {
					return Of(1 - e.Lasting.Share)
				}
				return Of(0)
			}},
	}
}
