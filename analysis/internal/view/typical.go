package view

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
)

// Typical returns the trial that stands for the system in charts over time.
func (s *System) Typical() *analysis.Summary {
	if !s.Trials[0].Gaps.Measured {
		return s.TypicalFor(metric.ResponseP99)
	}
	return s.TypicalFor(metric.LongestOutage)
}

// TypicalFor returns, of the trials behind a metric, the one whose longest full outage is the median, or the lower of
// the two middle ones. Ties, as between trials without probes, are broken by p99 response time.
func (s *System) TypicalFor(shown metric.ID) *analysis.Summary {
	trials, _ := s.Behind(shown.Metric())
	return middle(trials, func(a, b *analysis.Summary) int {
		return cmp.Or(cmp.Compare(a.Gaps.Max, b.Gaps.Max), cmp.Compare(a.Response.P99, b.Response.P99))
	})
}

// TypicalEpisode returns the episode with the median outage after injection, or the lower of the two middle ones.
// There must be at least one.
func TypicalEpisode(all []metric.Episode) metric.Episode {
	return middle(all, func(a, b metric.Episode) int { return cmp.Compare(a.Inject.Gap.Length, b.Inject.Gap.Length) })
}

func middle[T any](all []T, compare func(a, b T) int) T {
	return slices.SortedStableFunc(slices.Values(all), compare)[(len(all)-1)/2]
}
