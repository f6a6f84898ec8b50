package view

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
)

// AvailabilityMetric is the availability that a summary shows. It goes by the same downtime as the table of faults.
func (r *Run) AvailabilityMetric() metric.Metric {
	switch {
	case r.DowntimeMetric() != metric.WriteDowntime:
		return metric.Availability.Metric()
	case slices.ContainsFunc(r.Trials, func(t *analysis.Summary) bool { return t.Messages != nil && t.Watchers == nil }):
		return metric.PublishAvailability.Metric()
	}
	return metric.WriteAvailability.Metric()
}

// Unavailability is 1 minus an availability, with the censoring and the floor of a downtime.
func (v Value) Unavailability() Value {
	// Rounding removes the error of subtracting twice, which would show in a bound that is rounded up.
	rest := func(x float64) float64 { return math.Round((1-x)*1e12) / 1e12 }
	v.Value = bounded.Value{Estimate: rest(v.Estimate), Lower: rest(v.Upper), Upper: rest(v.Lower)}.CensoredIf(v.AtMost())
	if v.Estimate == 0 {
		v.Floor = min(1, v.Upper)
	}
	return v
}

// AtMost reports whether the estimate is only an upper bound.
func (v Value) AtMost() bool {
	return slices.ContainsFunc(v.Samples, func(s metric.Sample) bool { return s.AtMost })
}

// Completed returns how many requests succeeded, and how many were due, in the period whose speed the
// summary shows. Fewer succeed than are due if requests fail, or if the system falls behind.
func (r *Run) Completed(s *System) (done, due float64) {
	baseline := r.HasBaseline()
	for _, t := range s.Trials {
		for i, bin := range t.Timeline {
			start := analysis.MS(i) * t.BinMS
			if !baseline || t.Steady.From <= start && start+t.BinMS <= t.Steady.To {
				done += float64(bin.Done)
				due += float64(bin.Due)
			}
		}
	}
	return done, due
}
