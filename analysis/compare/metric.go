package compare

import (
	"nines/analysis/internal/metric"
	"nines/bench"
	"nines/results"
)

// A Metric is a column of summary.csv that can be compared.
type Metric struct {
	Name string // the column name
	Unit string // ms, op/s, µs, B, or empty
	Wish Wish
	// Quantile is q for a response time percentile, 1 for the maximum response time, and 0 for any other
	// metric.
	Quantile float64
	Ratio    bool   // a fraction of 1, shown as a percentage
	Count    bool   // an integer
	short    string // Name without the unit suffix
}

// Wish says whether lower or higher values of a metric are better.
type Wish = results.Wish

// The preferred directions of a metric.
const (
	Neither = results.Neither
	Less    = results.Less
	More    = results.More
)

// Metrics returns all metrics that can be compared, in the order of summary.csv. Testing all of them
// reduces statistical power; see [Chosen].
func Metrics() []Metric {
	var out []Metric
	for _, f := range results.Figures() {
		out = append(out, metricOf(f))
	}
	return out
}

func metricOf(f results.Figure) Metric {
	m := Metric{Name: f.Name, Unit: f.Unit, Wish: f.Wish, Quantile: f.Quantile, short: metric.ID(f.Name).Short()}
	switch f.Unit {
	case results.Share:
		m.Unit, m.Ratio = "", true
	case results.Whole:
		m.Unit, m.Count = "", true
	}
	return m
}

// FindMetric looks up a metric by its column name, with or without the unit suffix. The error for an
// unknown name lists the valid names and suggests the closest.
func FindMetric(name string) (Metric, error) {
	var names []string
	for _, m := range Metrics() {
		if name == m.Name || name == m.short {
			return m, nil
		}
		names = append(names, m.short)
	}
	return Metric{}, bench.UnknownName("metric", name, names)
}
