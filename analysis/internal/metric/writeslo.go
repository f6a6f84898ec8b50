package metric

import (
	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/bench"
	"nines/results"
)

// WriteSLOOutage is the SLO outage of the writes alone.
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
		Definition: "total time in which no write succeeded within the deadline on any node, which includes the write downtime" + untilNext,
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
