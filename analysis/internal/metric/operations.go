package metric

import (
	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics by which planned maintenance is judged, besides downtime and lost writes.
const (
	FailedRequests    ID = "failed_requests"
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
