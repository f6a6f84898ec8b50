package view

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
)

// ObserveTrial is like [Trial.Observe] for one summary, even if that is only a part of its trial.
func ObserveTrial(m metric.Metric, trial *analysis.Summary) Observation {
	if m.Trial != nil {
		return Observe(m, m.Trial(trial), trial, nil)
	}
	return observeInjections(m, Trial{trial})
}

// observeInjections returns a trial's sample of a metric that only injections have. It combines them as the tables do.
// The medians of different faults are then averaged, so that a change in any of them shows.
func observeInjections(m metric.Metric, trial Trial) Observation {
	s := NewSystem("", trial)
	var faults []Observation
	unknown := 0
	for _, f := range faultsOf(s.Trials) {
		if v := s.Under(f).Value(m); v.Present() {
			faults = append(faults, v.asObservation())
		} else if len(v.Evidence.Values()) > 0 {
			unknown++
		}
	}
	if faults == nil {
		return Observe(m, metric.None(), trial.Worst(), nil)
	}
	v := combine(m, faults)
	if m.Aggregate == metric.Median {
		v.Value = bounded.Mean(valuesOf(v.Samples))
		m.Aggregate = metric.Pooled // a mean, unlike a median, depends on every value
	}
	o := v.allowingFor(m, unknown).asObservation()
	o.Against = slices.ContainsFunc(trial, CountsAgainst)
	return o
}

func (v Value) asObservation() Observation {
	x := metric.Sample{Value: v.Value, Base: v.Base, Resolution: v.Resolution, Floor: v.Floor, Weak: v.Weak, Unprobed: v.Unprobed()}
	for _, s := range v.Samples {
		if s.Doubt != "" {
			x.Doubt = s.Doubt
		}
	}
	return Observation{Sample: x, validity: v.Validity}
}

// Measure is the value that a metric's name alone stands for: over all injections if it is measured for each, and
// otherwise over the trials.
func (s *System) Measure(m metric.Metric) Value {
	if in := s.Select(func(*analysis.Episode) bool { return true }); m.Episode != nil && !m.TrialFirst && in.Scheduled() {
		return in.Value(m)
	}
	return s.Value(m)
}

// Unmarked returns a number for each whole trial, for a format that can mark neither bounds nor validity. It is NaN where
// the tables leave the sample out. The result is nil if one sample is only a bound or a weak percentile, or if the valid
// ones would flatter the system: otherwise just the worst trials would lack the metric.
func (s *System) Unmarked(m metric.Metric) (numbers []float64) {
	var measured []Observation
	for _, t := range WholeTrials(s.Trials) {
		o := t.Observe(m)
		tooFewSucceeded := m.Omits != "" && !o.Present() && !m.WithheldInAny(t)
		if o.Censored || o.AtMost || tooFewSucceeded || o.counts(m) && (o.Weak || math.IsInf(o.Estimate, 0)) {
			return nil
		}
		if !o.Against {
			measured = append(measured, o)
		}
		if o.Status() != Valid && !(m.CountsDamage() && o.Estimate > 0) {
			o.Estimate = math.NaN()
		}
		numbers = append(numbers, o.Estimate)
	}
	if !m.CountsDamage() && aggregate(m, measured).Validity.Status != Valid {
		return nil
	}
	return numbers
}

// SummaryMetrics returns those of [metric.Summary] that the summary of this run leads with.
func (r *Run) SummaryMetrics() []metric.ID {
	up := r.AvailabilityMetric()
	trials := WholeTrials(r.Trials)
	return slices.DeleteFunc(metric.Summary(), func(id metric.ID) bool {
		m := id.Metric().Summarized()
		shown := true
		switch id {
		case metric.Throughput, metric.ErrorRate, metric.LatencyP50, metric.LatencyP99:
			shown = !r.HasBaseline()
		case metric.BaselineThroughput, metric.BaselineErrorRate, metric.BaselineP50, metric.BaselineP99:
			shown = r.HasBaseline()
		case metric.WriteAvailability, metric.PublishAvailability, metric.Availability:
			shown = id == up.ID
		case metric.WriteDowntime, metric.PublishDowntime, metric.TotalDowntime:
			shown = id == up.Without
		case metric.LostWrites:
			shown = up.ID != metric.PublishAvailability
		}
		return !shown || !slices.ContainsFunc(trials, func(t Trial) bool { return t.Observe(m).Present() })
	})
}
