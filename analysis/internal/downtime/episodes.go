package downtime

import (
	"math"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/results/measure/faultrecord"
	"nines/results/measure/nodestate"
)

// episodes returns one episode for each fault interval, in the same order.
func (t *trial) episodes(whole Probes) []Episode {
	all := make([]Episode, len(t.Faults))
	for i := range t.Faults {
		all[i] = t.unmeasuredEpisode(&t.Faults[i])
	}
	base := t.baseline()
	doubts := t.byFault(t.doubts())
	faults := nodestate.New(nodestate.Record{Nodes: t.Facts.Nodes, Faults: t.Faults})
	for k, f := range t.MeasuredSpans() {
		e := &all[f.Index]
		p := whole.inEpisode(f)
		e.Until = number.Millis(f.Limit)
		if !t.Overlapped(f) {
			e.Behind = f.Behind
		}
		e.LeaderDown = t.StoppedLeader(f)
		e.InDoubt = t.inDoubt(doubts[k])
		e.Orphaned = t.orphaned(doubts[k], f.Nodes)
		active := t.ActivePeriod(f)
		e.Requests = new(t.CountsIn(active.From, active.To))
		e.WithHealing = new(t.CountsIn(f.Start, min(f.End, t.End)))
		e.Latency = new(speed.LatencyOf(t.DueIn(active.From, active.To)))
		e.Errors = t.errorTimeOf(f)
		t.addOutages(e, f, p)
		e.Persists = t.persists(f) && !(e.Unready && t.onlySlows(f)) // a slowdown does not explain an outage that preceded it
		e.PlannedOutage = e.Persists && t.plansOutage(f, faults)
		t.chargeOperations(e, f, p)
		t.addApplication(e, f, p)
		t.recover(f, base, e)
		if !t.ClientFailed() {
			e.Lasting = t.lasting(f, base, e)
		}
		e.Baseline *= t.Scale()
		e.LostOps *= t.Scale()
		e.Failover, e.Detect = t.failover(f, p)
		e.Outcome = t.outcome(f, p)
		t.shareOutcome(e, f, p)
	}
	for _, f := range t.Spans {
		if t.InterruptedDuring(f) {
			all[f.Index].censor()
		}
	}
	return all
}

// unmeasuredEpisode returns the episode of a fault with all its metrics missing. They stay so if the fault was not
// injected, or started after the load had ended.
func (t *trial) unmeasuredEpisode(f *bench.Interval) Episode {
	return Episode{
		Step:     f.Step,
		Fault:    f.Fault,
		NA:       f.NA,
		Error:    f.Error,
		Nodes:    f.Nodes,
		Targets:  faultrecord.DescribeNodes(f),
		Evidence: f.Evidence,
		Failed:   f.Failed,
		Stages:   f.Stages,
		Start:    number.Millis(f.Start),
		HealFrom: number.Millis(f.HealFrom),
		End:      number.Millis(f.End),
		For:      plannedDuration(*f),

		Operations: t.operations(f),
		Effect:     nodestate.RemainderOf(&t.Facts, f),

		Until:       number.NaN(),
		Detect:      number.NaN(),
		Back95:      number.NaN(),
		HealBack:    number.NaN(),
		Baseline:    math.NaN(),
		LostOps:     math.NaN(),
		Inject:      noWindow,
		Heal:        noWindow,
		InDoubt:     t.inDoubt(nil),
		Orphaned:    t.orphaned(nil, nil),
		Out:         noStretches,
		OutSLO:      noStretches,
		OutReads:    noStretches,
		OutWrites:   noStretches,
		InjectReach: noReach,
		HealReach:   noReach,
		Lasting:     noLasting,
		Outcome:     Outcome{After: number.NaN(), Timeouts: number.NaN()},
	}
}

// addOutages fills in the outages of a fault.
func (t *trial) addOutages(e *Episode, f record.Span, p Probes) {
	e.Inject = window(p.cluster, f.Start, f.HealFrom)
	e.Heal = window(p.cluster, f.HealFrom, f.Limit)
	e.Out, e.OutSLO, e.Unready = downtimeOf(p.cluster, f)
	e.InjectReach, e.HealReach = p.ofShards().reach(f)
	for _, shard := range p.cluster {
		e.Unobserved = max(e.Unobserved, UnobservedIn(&shard.gaps, e.Start, e.Until))
	}
	for i, node := range p.nodes {
		out, _, _ := downtimeOf(node, f)
		e.ByNode = append(e.ByNode, EpNode{
			Node:   t.Facts.Nodes[i],
			Inject: window(node, f.Start, f.HealFrom),
			Heal:   window(node, f.HealFrom, f.Limit),
			Out:    out,
		})
	}
	e.ByShard = p.ofShards().byShardDuring(f)
	e.ByKind = []EpKind{epKind(bench.Read, p.reads, f), epKind(bench.Write, p.writes, f)}
	e.OutReads, _, _ = downtimeOf(p.reads, f)
	e.OutWrites, _, _ = downtimeOf(p.writes, f)
}
