package metric

import (
	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
	"nines/bench"
)

// A Condition is how a system served writes when a fault ended.
type Condition int

// The conditions, from best to worst.
const (
	Serving Condition = iota // writes were good again, or the fault ended at once
	Slow                     // writes succeeded, but after the deadline
	Down                     // an outage was in progress, or outages kept recurring
)

// ConditionAtHealing returns the condition of the worst shard. Without write probes, it goes by all probes.
func (e *Episode) ConditionAtHealing() (worst Condition) {
	healed := min(e.HealFrom, e.Until)
	deadline := number.Millis(e.Trial.Facts.Deadline)
	lasts := func(o *analysis.Outages) bool {
		return healed-e.Start > o.Resolution && !downtime.RecoveredBy(o, e.Start, healed, o.Resolution+deadline)
	}
	for _, shard := range Streams(e.Trial) {
		slo, gaps := writeSLOOutages(shard), OutagesOfKind(shard, bench.Write)
		if !slo.Measured {
			slo, gaps = &shard.SLO, &shard.Gaps
		}
		// Whatever the table of faults calls unrecovered is down here too, even if the write probes were too sparse to see it.
		down := lasts(gaps) || e.Persists && (e.lastedUntilHealed(gaps, 0) || e.lastedUntilHealed(&shard.Gaps, 0))
		allFailed := e.Requests != nil && e.Requests.Due > 0 && e.Requests.OK+e.Requests.Aborted == 0
		switch {
		case down && !e.respondedInBatches(gaps, healed), lasts(slo) && allFailed:
			return Down
		case down, lasts(slo):
			worst = Slow
		}
	}
	return worst
}

// respondedInBatches reports whether the outages of a fault are only the pauses between batches of responses, as
// with a slow fsync. They are then regular, no request is left without a response, and no leader is elected.
func (e *Episode) respondedInBatches(gaps *analysis.Outages, healed number.MS) bool {
	c := e.Requests
	respondedToAll := c != nil && c.Due > 0 && c.OK+c.Aborted == c.Due
	elected := e.Outcome.Changes != nil && *e.Outcome.Changes > 0
	return respondedToAll && !elected && downtime.AreRegular(gaps, e.Start, healed)
}
