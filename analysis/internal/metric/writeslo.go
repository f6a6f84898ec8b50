package metric

import (
	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/bench"
	"nines/results"
)

// WriteSLOOutage is the SLO outage of the write probes alone.
const WriteSLOOutage ID = "write_slo_outage_ms"

func writeSLOOutage() Metric {
	return Metric{
		ID:         WriteSLOOutage,
		Stream:     WriteProbesInSLO,
		Statistic:  TotalLength,
		Unit:       Milliseconds,
		Better:     results.Less,
		Label:      "write SLO outage",
		Group:      flaws.Downtime,
		Definition: "total time in which no write probe succeeded within the deadline on any node" + untilNext,
		Trial:      func(s *analysis.Summary) Sample { return OutageTime(writeSLOOutages(s)) },
		Episode: func(e *Episode) Sample {
			all := writeSLOOutages(e.Trial)
			for _, k := range e.ByKind {
				if k.Kind == bench.Write.String() && all.Measured {
					x := OutageTime(all)
					x.Value = bounded.Observed(float64(k.OutSLO.Total), k.OutSLO.Censored)
					return x.AsTotalOf(all, float64(e.Start), float64(e.Until))
				}
			}
			return None()
		},
	}
}

// writeSLOOutages are not Measured if no probe was a write.
func writeSLOOutages(s *analysis.Summary) *analysis.Outages {
	for i := range s.ByKind {
		if k := &s.ByKind[i]; k.Kind == bench.Write.String() {
			return &k.SLO
		}
	}
	return new(analysis.Outages)
}

// Unrecovered reports whether some shard was still without good writes when the fault ended, or kept losing them.
// Without write probes, it goes by all probes. It is false for a fault that ends at once.
func (e *Episode) Unrecovered() bool {
	healed := min(e.HealFrom, e.Until)
	for _, shard := range Shards(e.Trial) {
		// SLO outages go by send times, so they can end before the healing that let a waiting request succeed.
		slo, gaps := writeSLOOutages(shard), OutagesOfKind(shard, bench.Write)
		if !slo.Measured {
			slo, gaps = &shard.SLO, &shard.Gaps
		}
		deadline := number.Millis(e.Trial.Facts.Deadline)
		for _, o := range []*analysis.Outages{slo, gaps} {
			if healed-e.Start > o.Threshold && !downtime.RecoveredBy(o, e.Start, healed, o.Resolution+deadline) {
				return true
			}
		}
		if healed-e.Start > slo.Threshold && downtime.WaitedForHealing(slo, gaps, e.Start, healed, slo.Resolution+deadline) {
			return true
		}
	}
	return false
}
