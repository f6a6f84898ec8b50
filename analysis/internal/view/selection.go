package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
)

// Behind returns the trials that the value of a metric rests on, and their worst status. A chart that draws these
// trials agrees with the tables.
func (s *System) Behind(m metric.Metric) ([]*analysis.Summary, Status) {
	trials, status := behind(m, WholeTrials(s.Trials), func(t Trial) Observation { return t.Observe(m) })
	return slices.Concat(trials...), status
}

// Behind is like [System.Behind], for the injections that took effect.
func (in Injections) Behind(m metric.Metric) ([]metric.Episode, Status) {
	effective := slices.DeleteFunc(slices.Clone(in.Episodes), func(e metric.Episode) bool { return !e.Effective() })
	return behind(m, effective, func(e metric.Episode) Observation { return Observe(m, m.Episode(&e), e.Trial, e.Episode) })
}

// behind keeps the sources whose samples [aggregate] includes, and the valid ones that have no sample. If that leaves
// none, it keeps all.
func behind[T any](m metric.Metric, sources []T, observe func(T) Observation) (kept []T, status Status) {
	var all []Observation
	var worst Status
	present := 0
	for _, source := range sources {
		o := observe(source)
		all = append(all, o)
		worst = max(worst, o.Status())
		if o.Present() {
			present++
		}
	}
	includesAll := aggregate(m, all).Included == present
	for i, o := range all {
		if o.Status() == Valid || o.counts(m) || includesAll && o.Present() {
			kept = append(kept, sources[i])
			status = max(status, o.Status())
		}
	}
	if len(kept) == 0 {
		return sources, worst
	}
	return kept, status
}
