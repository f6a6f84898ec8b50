package metric

import (
	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics of wrong results that code refers to.
const (
	LostWrites  ID = "lost_writes"
	MissedReads ID = "missed_reads"
)

// wrongResults declares the metrics of lost writes, and of reads that did not see a write.
func wrongResults() []Metric {
	stale := func(m Metric, read func(*summary) Sample) Metric {
		m.Better, m.Requires, m.Safety = results.Less, WeakReads, true
		m.Trial = read
		return m.unless(func(s *summary) bool { return s.Stale == nil })
	}
	const outOfDate = " time for which the value of a stale read had been out of date when the read was sent"
	return []Metric{
		lostWrites(),
		{ID: MissedReads, Unit: Count, Better: results.Less, Group: flaws.Record, Aggregate: Sum, Safety: true,
			Requires:   UniqueWrites,
			Definition: "probe reads that did not find a write that had already been acknowledged; counted only if probes write each key once",
			Trial:      func(s *summary) Sample { return missedReads(s, s.Writes) },
			Episode:    func(e *Episode) Sample { return missedReads(e.Trial, e.Writes) }},
		stale(Metric{ID: "stale_reads", Unit: Count, Group: flaws.Record,
			Definition: "workload reads that returned a value which an acknowledged write had already replaced; " +
				"empty if the system declares linearizable reads"},
			func(s *summary) Sample { return Of(s.Stale.Stale) }),
		stale(Metric{ID: "stale_p50_ms", Unit: Milliseconds, Group: flaws.Duration, Join: Percentile, Definition: "median" + outOfDate},
			func(s *summary) Sample { return Of(s.Stale.Median) }),
		stale(Metric{ID: "stale_max_ms", Unit: Milliseconds, Group: flaws.Duration, Join: HighestPart, Definition: "longest" + outOfDate},
			func(s *summary) Sample { return Of(s.Stale.Max) }),
	}
}

func lostWrites() Metric {
	return Metric{
		ID: LostWrites, Unit: Count, Better: results.Less, Aggregate: Sum, Safety: true,
		Requires: UniqueWrites, HasBoundColumn: true,
		Group:      flaws.Record,
		GoBench:    GoUnits{Faults: "lost-writes/op"},
		Definition: "acknowledged writes that were missing at the end or on a new leader (data loss); counted only if probes write each key once, or an imported history has final reads",
		Trial:      func(s *analysis.Summary) Sample { return lost(s.Writes) },
		Episode:    func(e *Episode) Sample { return lostByFault(e.Writes) },
	}
}

func missedReads(s *summary, w *analysis.Writes) Sample {
	if w == nil || results.KindOf(&s.Facts).IsImported() { // only probes count these
		return None()
	}
	return Of(w.Missed)
}

// SeveralFaults is the [Sample].Doubt of an injection's lost writes, if another fault could have lost some of them.
const SeveralFaults = "several faults"

// lost returns the number of lost writes, which is a lower bound if the fate of some writes is unknown.
func lost(w *analysis.Writes) Sample {
	if w == nil {
		return None()
	}
	count := bounded.Observed(float64(w.Lost), w.Unread > 0)
	count.Upper = float64(w.Lost + w.Unread)
	return Sample{Value: count, Base: float64(w.Acknowledged)}
}

// lostByFault is [lost] for one injection. Its bounds allow for the writes that several faults could have lost.
func lostByFault(w *analysis.Writes) Sample {
	x := lost(w)
	if w != nil && w.Ambiguous+w.AlsoPossible > 0 {
		x.Doubt = SeveralFaults
		x.Lower -= float64(w.Ambiguous)
		x.Upper += float64(w.AlsoPossible)
	}
	return x
}
