package metric

import (
	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/handover"
	"nines/results"
)

// The metrics of the workload leader-election. Its time without a working holder is [WriteDowntime].
const (
	Handovers         ID = "handovers"
	NeedlessHandovers ID = "needless_handovers"
	HolderOverlap     ID = "holder_overlap_ms"
)

func holders() []Metric {
	of := func(m Metric, read func(*handover.Holders) Sample) Metric {
		orNone := func(h *handover.Holders) Sample {
			if h == nil {
				return None()
			}
			return read(h)
		}
		m.Better = results.Less
		m.Requires = Election
		m.Group = flaws.Record
		m.Trial = func(s *analysis.Summary) Sample { return orNone(s.Holders) }
		m.Episode = func(e *Episode) Sample { return orNone(e.Holders) }
		return m
	}
	return []Metric{
		of(Metric{
			ID: Handovers, Unit: Count, Aggregate: Sum,
			Definition: "times that a holder lost the lock, whether or not a successor was elected",
		}, func(h *handover.Holders) Sample { return Of(h.Handovers) }),
		of(Metric{
			ID: NeedlessHandovers, Unit: Count, Aggregate: Sum,
			Definition: "handovers that no crash, pause or isolation of the holder explains",
		}, func(h *handover.Holders) Sample {
			if h.Needless == nil {
				return None()
			}
			return Of(*h.Needless)
		}),
		of(Metric{
			ID: HolderOverlap, Unit: Milliseconds, Join: Added,
			Definition: "total time in which two or more contenders believed that they held the lock",
		}, func(h *handover.Holders) Sample { return Of(h.Overlap) }),
	}
}
