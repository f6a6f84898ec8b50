package threshold

import (
	"slices"

	"nines/analysis/internal/metric"
)

// A Metric is a quantity that a threshold can refer to.
type Metric struct {
	ID           string // a threshold may leave out its unit suffix, such as _ms
	Definition   string
	PerTrial     bool
	PerInjection bool
}

// Metrics lists every numeric metric, starting with those of a run's summary.
func Metrics() (all []Metric) {
	for _, m := range metric.All() {
		all = append(all, Metric{string(m.ID), m.Definition, m.Trial != nil, m.Episode != nil})
	}
	slices.SortStableFunc(all, func(a, b Metric) int { return metric.ID(a.ID).Rank() - metric.ID(b.ID).Rank() })
	return all
}
