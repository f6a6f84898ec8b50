package metric

import (
	"math"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics of an application that code refers to.
const (
	ApplicationDowntime ID = "application_downtime_ms"
	AddedDowntime       ID = "added_downtime_ms"
)

// application declares the outages of the workload behind an application or a route.
func application() []Metric {
	const down = "no write succeeded through the application, or no request if it has no writes or the workload only has a route such as a proxy"
	own := RoutedRequests.declare(TotalLength, Metric{ID: ApplicationDowntime, Missing: NotApplicable,
		Definition: "total time in which " + down + untilNext,
		Episode: RoutedRequests.sinceInjection(func(e *Episode) Sample {
			if e.OutApplication == nil {
				return None()
			}
			return totalOf(*e.OutApplication)
		})})
	database := writeDowntime()
	return []Metric{
		own,
		RoutedRequests.declare(LongestLength, Metric{ID: "longest_application_outage_ms",
			Definition: "the longest period in which " + down}),
		{ID: AddedDowntime, Unit: Milliseconds, Better: results.Less, Group: flaws.Downtime, Missing: NotApplicable,
			Join: Added, Requires: Route | Probes | Writes, HasBoundColumn: true,
			Definition: "the part of the application's downtime in which the database accepted writes" + untilNext,
			Trial: func(s *summary) Sample {
				list := RoutedRequests.In(s).List
				both := max(downtime.Overlap(list, s.Gaps.List), downtime.Overlap(list, WriteProbes.In(s).List))
				return added(own.Trial(s), database.Trial(s), float64(both))
			},
			Episode: func(e *Episode) Sample { return added(own.Episode(e), database.Episode(e), float64(e.OutBoth)) }},
		{ID: "application_lost_writes", Unit: Count, Better: results.Less, Group: flaws.Record, Aggregate: Sum, Safety: true,
			Missing: NotApplicable, Requires: UniqueWrites | KeyedApplication,
			Definition: "the part of lost_writes that the application acknowledged; the others are probes",
			Trial:      func(s *summary) Sample { return lost(ofApplication(s, s.Writes)) },
			Episode:    func(e *Episode) Sample { return lostByFault(ofApplication(e.Trial, e.Writes)) }},
	}
}

// ofApplication returns the counts without the lost probes, or nil unless an application's writes were read back.
func ofApplication(s *summary, w *analysis.Writes) *analysis.Writes {
	if a := s.Facts.Application; a == nil || !a.Keyed || w == nil {
		return nil
	}
	return &analysis.Writes{Lost: w.Workload, Unread: w.Unread, Ambiguous: min(w.Ambiguous, w.Workload), AlsoPossible: w.AlsoPossible}
}

// added returns the application's downtime without the time in which both were down. It has the measurement errors
// of both. If either was still down at the end, the application may have added any amount afterwards.
func added(application, database Sample, both float64) Sample {
	if !application.Present() || !database.Present() {
		return None()
	}
	x := application
	// Times are recorded in nanoseconds. Any finer difference is a rounding error, which a table would print in full.
	x.Value = x.Map(func(ms float64) float64 { return max(0, math.Round((ms-both)*1e6)/1e6) })
	if both > 0 {
		longer := database.Upper - database.Estimate
		if database.Censored { // its rest is not within what was observed of the application
			longer = database.Resolution
		}
		x.Value = x.Widened(longer, database.Estimate-database.Lower)
		x.Resolution += database.Resolution
	}
	return x
}
