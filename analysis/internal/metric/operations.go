package metric

import (
	"math"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics by which faults and planned maintenance are judged, besides downtime and lost writes.
const (
	FailedRequests    ID = "failed_requests"
	ErrorTime         ID = "error_time_ms"
	Failovers         ID = "failovers"
	LeaderChanges     ID = "leader_changes"
	OperationDuration ID = "operation_duration_ms"
)

func operations() []Metric {
	return []Metric{
		{
			ID:             FailedRequests,
			Accumulates:    true,
			HasBoundColumn: true,
			Unit:           Count,
			Better:         results.Less,
			Group:          flaws.Errors,
			Definition:     "scheduled requests that were rejected, timed out or could not be sent; for a fault, from its injection to the end of its healing",
			Trial:          func(s *analysis.Summary) Sample { return failedRequests(s, &s.Counts) },
			Episode: func(e *Episode) Sample {
				x := failedRequests(e.Trial, e.WithHealing)
				x.Value = x.CensoredIf(x.Present() && e.Trial.Thinned != nil) // it counts only the sampled requests
				return x
			},
		},
		{
			ID:             ErrorTime,
			Accumulates:    true,
			HasBoundColumn: true,
			NeedsOpenLoop:  true,
			Unit:           Milliseconds,
			Better:         results.Less,
			Group:          flaws.Errors,
			GoBench:        GoUnits{Faults: "error-time-sec"},
			Join:           Added,
			Definition:     "total time in which clients got errors: the periods from one failed request to the last that followed closely, by their scheduled send times, without aborts" + untilNext,
			Trial:          func(s *summary) Sample { return errorTime(s, s.Errors).WithUnobserved(s, 0, math.Inf(1)) },
			Episode: func(e *Episode) Sample {
				return errorTime(e.Trial, e.Errors).WithUnobserved(e.Trial, float64(e.Start), float64(e.Until))
			},
		},
		{
			ID:          Failovers,
			Requires:    Leader,
			Aggregate:   Sum, // a median would hide a rare one
			Accumulates: true,
			GoBench:     GoUnits{Faults: "failovers/op"},
			Missing:     NotApplicable,
			Unit:        Count,
			Better:      results.Less,
			Group:       flaws.OutageCount,
			Definition:  "how often another node took over as leader, which leaves out the re-elections that leader_changes counts" + untilNext,
			Trial:       func(s *summary) Sample { return ifCounted(s.NewLeaders) },
			Episode:     func(e *Episode) Sample { return ifCounted(e.Outcome.NewLeaders) },
		},
		{
			ID:          LeaderChanges,
			Requires:    Leader,
			Accumulates: true,
			Unit:        Count,
			Better:      results.Less,
			Definition:  "how often a node became leader in a new term in the measured period; empty for a system without a leader",
			Trial:       func(s *summary) Sample { return ifCounted(s.Changes) },
			Episode:     func(e *Episode) Sample { return ifCounted(e.Outcome.Changes) },
		},
		{
			ID:         OperationDuration,
			Requires:   Operation,
			Unit:       Milliseconds,
			Better:     results.Less,
			Group:      flaws.Duration,
			Missing:    NotApplicable,
			Definition: "time from the first step of a rolling restart or a replacement to the end of its last step, summed if a fault has several",
			Episode:    operationDuration,
		},
	}
}

// FailoversWithoutFault counts the failovers of a trial that no injection with an effect accounts for.
func FailoversWithoutFault(s *analysis.Summary) int {
	if s.NewLeaders == nil {
		return 0
	}
	n := *s.NewLeaders
	for _, e := range EpisodesOf(s) {
		if e.Effective() && e.Outcome.NewLeaders != nil {
			n -= *e.Outcome.NewLeaders
		}
	}
	return max(0, n)
}

func ifCounted(n *int) Sample {
	if n == nil {
		return None()
	}
	return Of(*n)
}

// failedRequests counts the requests that make up the error rate.
func failedRequests(s *analysis.Summary, c *analysis.Counts) Sample {
	if !ifLogged(s, errorsOfService(s, c)).Present() {
		return None()
	}
	x := Observed(c.Due-c.OK-c.Unfinished.Excused, s.Facts.OmitsFailures())
	x.Lower -= float64(c.Unfinished.Inferred)
	x.Upper += float64(c.Unfinished.Doubtful)
	x.Doubt = doubtOf(c)
	if e := s.Facts.Elsewhere; e != nil && e.Log != nil {
		x.Upper += float64(e.Log.FailedChecks)
	}
	return x
}

// errorTime is only a lower bound if the record may lack failures.
func errorTime(s *analysis.Summary, t *downtime.ErrorTime) Sample {
	if t == nil || s.Facts.OmitsFailures() && t.Total == 0 {
		return None()
	}
	x := Of(t.Total)
	x.Value = x.Widened(float64(t.Total-t.Lower), float64(t.Upper-t.Total)).CensoredIf(t.Censored || s.Facts.OmitsFailures() || s.Thinned != nil)
	return x
}

func operationDuration(e *Episode) Sample {
	if len(e.Operations) == 0 {
		return None()
	}
	var total analysis.MS
	for i := range e.Operations {
		total += e.Operations[i].Duration
	}
	return Observed(total, e.Unfinished() != nil)
}

// overOperations returns a copy of the metric whose value is a lower bound if an episode covers only part of an
// operation, and the remaining steps could have raised it.
func (m Metric) overOperations() Metric {
	read := m.Episode
	accumulates := m.Group == flaws.Downtime || m.CountsDamage() || m.Accumulates
	if read == nil || !accumulates {
		return m
	}
	m.Episode = func(e *Episode) Sample {
		x := read(e)
		x.Value = x.CensoredIf(x.Present() && e.Partial())
		return x
	}
	return m
}
