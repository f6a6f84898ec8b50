package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/stats"
	"nines/results"
)

// An Observation is a sample and how far it can be relied on.
type Observation struct {
	metric.Sample
	// Against is set if the system failed its trial: it did not recover, the trial ended early, an operation
	// did not finish, or the history was not shown to be correct.
	Against bool
	// Noise is set if the sample is invalid only because of noise, so that it still has bounds.
	Noise *metric.Noise

	validity   Validity
	noisyParts *bounded.Value // of a trial in parts: its bounds if each part allows for its own noise
	duplicate  bool           // the sample repeats an earlier one, so it says nothing about variation
}

// Observe returns a sample of a trial or, if episode is not nil, of one of its injections.
func Observe(m metric.Metric, x metric.Sample, trial *analysis.Summary, episode *analysis.Episode) Observation {
	if m.Without != "" { // validity checks bound the error of the time, not of the fraction
		o := ObserveTrial(m.Without.Metric(), trial)
		o.Sample = o.AsAvailability(trial)
		return o
	}
	o := Observation{Sample: m.WithOmitted(x, trial, episode), Against: CountsAgainst(trial), validity: validityOf(m, x, trial, episode)}
	if o.Status() == Invalid && !o.Against {
		o.Noise = m.NoiseIn(trial, episode, x.Estimate)
	}
	return o
}

// CountsAgainst reports whether a trial is left out because of what the system did in it.
func CountsAgainst(trial *analysis.Summary) bool {
	return statusOfVerdict(trial.Verdict) != Valid || trial.Facts.Failure != "" || UnfinishedOperation(trial) != nil
}

// Status says how far the sample can be relied on.
func (o Observation) Status() Status { return o.validity.Status }

// Reasons are the validity checks that could have changed the sample.
func (o Observation) Reasons() []Reason { return o.validity.Reasons }

// counts reports whether an estimate includes the sample. Leaving one out must not hide damage, so lost
// writes and the like always count, and so does an outage from which the system did not recover.
func (o Observation) counts(m metric.Metric) bool {
	return o.Present() && (o.Status() == Valid || m.CountsDamage() || o.Status() == Unverified && (o.Censored || o.AtMost))
}

// isUnknown reports whether the sample lacks a value although the metric applies, or may have applied if the system
// had not failed its trial.
func (o Observation) isUnknown(m metric.Metric) bool {
	return m.IsUnknown(o.Sample) || o.Against && !o.Present()
}

// Evidence is what some observations show about a system. Thresholds, comparisons and rankings take their
// bounds from all of them, so that a system cannot gain from a sample that the estimate leaves out.
type Evidence struct {
	Samples []metric.Sample // one for each observation; absent if the metric does not apply there
	counted []bounded.Value
}

// Weigh widens the bounds of the samples that cannot be taken as they are:
//   - If a value that every trial should have is missing, it may be anything.
//   - If the system failed the trial, the true value may be arbitrarily worse.
//   - If noise disturbed the measurement, it may be wrong by as much as that noise can explain.
//   - If the measurement was not valid, it is taken to be between the best and the worst sample.
func Weigh(m metric.Metric, all []Observation) (e Evidence) {
	for _, o := range all {
		x := o.Sample
		switch {
		case o.isUnknown(m):
			x = metric.Observed(0, true)
		case o.Against && m.Better == results.More:
			x.Lower = 0
		case o.Against:
			x.Value = x.CensoredIf(true)
		}
		if m.Unit == metric.Ratio {
			x.Upper = min(x.Upper, 1)
		}
		e.Samples = append(e.Samples, x)
		if o.counts(m) {
			e.counted = append(e.counted, o.Value)
		}
	}
	if e.counted == nil { // no valid sample shows what is ordinary, so the noise alone sets the bounds
		for i, o := range all {
			if o.Noise != nil && o.Present() {
				e.Samples[i].Value = o.withNoise(m)
				e.counted = append(e.counted, o.Value)
			}
		}
	}
	known := e.Values()
	for i, o := range all {
		if x := &e.Samples[i]; o.Status() == Invalid && x.Present() && !m.CountsDamage() {
			x.Lower, x.Upper = bounded.Span(known)
			x.Resolution = 0 // these bounds are not an error of the resolution
			if o.Noise != nil && o.Present() {
				own := o.withNoise(m)
				x.Lower = max(x.Lower, own.Lower)
				x.Upper = min(x.Upper, own.Upper)
			}
		}
	}
	return e
}

func (o Observation) withNoise(m metric.Metric) bounded.Value {
	if o.noisyParts != nil {
		v := o.Value
		v.Lower = min(v.Lower, o.noisyParts.Lower)
		v.Upper = max(v.Upper, o.noisyParts.Upper)
		return v
	}
	v := o.Noise.Widen(m, o.Sample)
	if m.Unit == metric.Ratio {
		v.Upper = min(v.Upper, 1)
	}
	return v
}

// Values returns the values of the samples to which the metric applies.
func (e Evidence) Values() []bounded.Value {
	return slices.DeleteFunc(valuesOf(e.Samples), func(v bounded.Value) bool { return !v.Present() })
}

// ForComparison is like [Evidence.Values], but leaves out the errors that affect both sides alike.
func (e Evidence) ForComparison() (all []bounded.Value) {
	for _, s := range e.Samples {
		if s.Present() {
			all = append(all, s.ForComparison())
		}
	}
	return all
}

// Beside returns the evidence as one side of a comparison. If all its samples were measured over twice as coarsely as
// any of the other side, that error does not affect both alike. They then keep it, as they do under a fixed bound.
func (e Evidence) Beside(other Evidence) Evidence {
	var resolution, floor float64
	for _, x := range other.Samples {
		resolution, floor = max(resolution, x.Resolution), max(floor, x.Floor)
	}
	isAsFine := func(x metric.Sample) bool {
		return x.Resolution > 0 && x.Resolution <= 2*resolution && x.Floor <= 2*floor
	}
	if resolution == 0 || slices.ContainsFunc(e.Samples, isAsFine) {
		return e
	}
	e.Samples = slices.Clone(e.Samples)
	for i := range e.Samples {
		x := &e.Samples[i]
		x.Resolution = 0
		x.Upper = max(x.Upper, x.Floor)
	}
	return e
}

// Median returns the median of the samples.
func (e Evidence) Median() bounded.Value {
	return withEstimate(bounded.Median(e.Values()), bounded.Median(e.counted))
}

// Change returns the typical difference of b from a, and its confidence interval.
func Change(scale bounded.Scale, a, b Evidence) (bounded.Value, stats.Interval) {
	shift, interval := scale.Shift(a.Beside(b).ForComparison(), b.Beside(a).ForComparison(), Level)
	counted, _ := scale.Shift(a.counted, b.counted, Level)
	return withEstimate(shift, counted), interval
}

func withEstimate(v, from bounded.Value) bounded.Value {
	v.Estimate, v.Censored = from.Estimate, from.Censored
	return v
}
