package metric

import (
	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/loss"
	"nines/results"
)

// The metrics that only the workload watchers has. It shares the others with messages.
const (
	SilentlyBehind ID = "silently_behind_ms"
	MissedEvents   ID = "missed_events"
)

func watchers() []Metric {
	missed := func(m *loss.Messages, of *analysis.Summary) Sample {
		if m == nil || of.Watchers == nil {
			return None()
		}
		return Of(m.Missed)
	}
	return []Metric{
		{
			ID: SilentlyBehind, Unit: Milliseconds, Better: results.Less, Group: flaws.Downtime,
			Stream: WatchedWrites, Statistic: TotalLength,
			Definition: "total time in which some watcher lacked an acknowledged write and had got no error, in periods longer than the deadline" + untilNext,
			Trial:      func(s *analysis.Summary) Sample { return OutageTime(WatchedWrites.In(s)) },
			Episode: func(e *Episode) Sample {
				all := WatchedWrites.In(e.Trial)
				x := OutageTime(all)
				if !x.Present() || e.SilentlyBehind == nil {
					return None()
				}
				x.Value = bounded.Observed(float64(e.SilentlyBehind.Total), e.SilentlyBehind.Censored)
				return x.AsTotalOf(all, float64(e.Start), float64(e.Until))
			},
		},
		{
			ID: MissedEvents, Unit: Count, Better: results.Less, Group: flaws.Record, Aggregate: Sum, Safety: true,
			Requires:   Watchers,
			Definition: "changes that a watcher was guaranteed to receive, and that a later event shows to be missing",
			Trial:      func(s *analysis.Summary) Sample { return missed(s.Messages, s) },
			Episode:    func(e *Episode) Sample { return missed(e.Messages, e.Trial) },
		},
	}
}
