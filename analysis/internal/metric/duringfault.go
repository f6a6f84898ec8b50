package metric

import (
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics that cover only the requests which were scheduled while a fault was active, besides latencies.
const (
	FaultSuccessRatio ID = "fault_success_ratio"
	FaultErrorRate    ID = "fault_error_rate"
)

func duringFaults() []Metric {
	return []Metric{
		{ID: FaultSuccessRatio, Unit: Ratio, Better: results.More, Group: flaws.SLO,
			Aggregate: Pooled, NeedsOpenLoop: true, GoBench: GoUnits{Faults: "good-%"},
			Definition: "fraction of the requests scheduled while a fault was active that succeeded within the deadline",
			Episode:    goodDuring},
		{ID: FaultErrorRate, Unit: Ratio, Better: results.Less, Group: flaws.Errors,
			Aggregate: Pooled, GoBench: GoUnits{Faults: "failed-%"},
			Definition: "fraction of the requests scheduled while a fault was active that failed",
			Episode:    errorsDuring},
	}
}

func errorsDuring(e *Episode) Sample { return ifLogged(e.Trial, errorsOfService(e.Trial, e.Requests)) }

// alsoDuringFaults returns a copy of a trial's metric that also covers the requests which were scheduled while a
// fault was active.
func (m Metric) alsoDuringFaults(read func(*Episode) Sample) Metric {
	m.Episode = read
	m.TrialFirst = true
	m.Definition += whileActive
	return m
}

func goodDuring(e *Episode) Sample {
	if e.Requests == nil || e.Requests.Due == 0 || e.Trial.Facts.OmitsFailures() || !Of(e.Trial.SuccessRatio).Present() {
		return None()
	}
	return share(e.Requests.Good, e.Requests.Due)
}
