package metric

import (
	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics by which election timeouts and commit protocols are chosen.
const (
	UnnecessaryElections ID = "unnecessary_elections_per_hour"
	OrphanedInDoubt      ID = "orphaned_time_in_doubt_ms"
)

func tuning() []Metric {
	return []Metric{
		{ID: UnnecessaryElections, Better: results.Less, Aggregate: Pooled, Missing: NotApplicable,
			Requires:   Leader,
			Group:      flaws.OutageCount, // each election is a short outage, so the same flaws affect both counts
			Definition: "leader changes per hour that replaced a running leader which had a running quorum, and that no fault asked for",
			Trial: func(s *analysis.Summary) Sample {
				hours := s.Period().Hours()
				if s.Changes == nil || hours <= 0 {
					return None()
				}
				x := Of(float64(s.UnnecessaryElections) / hours)
				x.Base = hours
				return x
			}},
		{ID: OrphanedInDoubt, Unit: Milliseconds, Better: results.Less, Missing: NotApplicable,
			Requires:   AtomicCommit,
			Group:      flaws.Duration,
			Definition: "the longest time for which a participant in atomic commit was in doubt about a transaction whose coordinator the fault hit",
			Episode:    func(e *Episode) Sample { return Observed(e.Orphaned.Max, e.InDoubt.Censored) }},
	}
}
