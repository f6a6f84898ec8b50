package view

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
)

// A Trial is the summaries of the parts that one trial ran in, in their order. Most trials have one part.
type Trial []*analysis.Summary

// WholeTrials groups summaries into trials.
func WholeTrials(summaries []*analysis.Summary) (all []Trial) {
	for _, parts := range results.GroupParts(summaries, func(s *analysis.Summary) *results.Facts { return &s.Facts }) {
		all = append(all, parts)
	}
	return all
}

// CountTrials returns the number of trials that the summaries belong to.
func CountTrials(summaries []*analysis.Summary) int { return len(WholeTrials(summaries)) }

// AllRequests returns the percentiles and worst windows of each trial, as [metric.AllRequests] does. If those of a
// trial are not known, its parts take its place.
func AllRequests(summaries []*analysis.Summary) (all []*analysis.Summary) {
	for _, parts := range WholeTrials(summaries) {
		if whole := metric.AllRequests(parts); whole != nil {
			all = append(all, whole)
		} else {
			all = append(all, parts...)
		}
	}
	return all
}

// Name is the name of the trial, which is that of its first part.
func (t Trial) Name() string { return results.TrialOfPart(&t[0].Facts) }

// Complete reports whether no part is missing.
func (t Trial) Complete() bool { return results.AreAllParts(len(t), &t[len(t)-1].Facts) }

// Duration is the length of all measured periods, without the lead-ins that the later parts repeat.
func (t Trial) Duration() (total time.Duration) {
	for _, part := range t {
		total += part.Period()
	}
	return total
}

// Worst returns the part that decides how far the trial can be relied on.
func (t Trial) Worst() *analysis.Summary {
	if at := slices.IndexFunc(t, func(s *analysis.Summary) bool { return StatusOf(s) == Violated }); at >= 0 {
		return t[at]
	}
	if at := slices.IndexFunc(t, CountsAgainst); at >= 0 {
		return t[at]
	}
	return slices.MaxFunc(t, func(a, b *analysis.Summary) int { return cmp.Compare(StatusOf(a), StatusOf(b)) })
}

// Observe returns the one sample that stands for the trial. It is no more reliable than that of any part.
func (t Trial) Observe(m metric.Metric) Observation {
	switch {
	case len(t) == 1 && t.Complete():
		return ObserveTrial(m, t[0])
	case m.Trial == nil:
		return observeInjections(m, t)
	}
	whole := Observation{Against: slices.ContainsFunc(t, CountsAgainst)}
	var samples, withNoise []metric.Part
	var validity validitySum
	onlyNoise := true
	for _, part := range m.InParts(t) {
		o := Observe(m, part.Sample, part.Trial, nil)
		validity.add(o.validity)
		part.Sample = o.Sample
		samples = append(samples, part)
		if o.Noise != nil {
			whole.Noise = cmp.Or(whole.Noise, o.Noise)
			part.Value = o.withNoise(m)
		}
		onlyNoise = onlyNoise && (o.Noise != nil || o.Status() == Valid)
		withNoise = append(withNoise, part)
	}
	whole.validity = validity.Validity
	whole.Sample = m.Joined(samples, t.Complete())
	whole.noisyParts = new(m.Joined(withNoise, t.Complete()).Value)
	if !onlyNoise || whole.Against {
		whole.Noise = nil
	}
	return whole
}

// WithSample returns another value of the same trial that is as reliable. It allows for the noise of one part.
func (o Observation) WithSample(x metric.Sample) Observation {
	o.Sample = x
	o.noisyParts = nil
	return o
}
