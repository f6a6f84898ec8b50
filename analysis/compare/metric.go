package compare

import (
	"nines/analysis/internal/metric"
	"nines/results"
)

// A Metric is a quantity that can be compared.
type Metric struct {
	Name string // as in nines list metrics
	Unit string // ms, op/s, µs, B, or empty
	Wish Wish
	// Quantile is q for a response time percentile, 1 for the maximum response time, and 0 for any other
	// metric.
	Quantile  float64
	Ratio     bool    // a fraction of 1, shown as a percentage
	Count     bool    // an integer
	defaultIn testSet // the sets that have it by default; 0 if it was chosen by name
}

// Wish says whether lower or higher values of a metric are better.
type Wish = results.Wish

// The preferred directions of a metric.
const (
	Neither = results.Neither
	Less    = results.Less
	More    = results.More
)

// Metrics returns all metrics that can be compared, starting with the columns of summary.csv. Testing all of them
// reduces statistical power; see [Chosen].
func Metrics() []Metric {
	var out []Metric
	for _, m := range metric.All() {
		out = append(out, metricOf(m))
	}
	return out
}

func metricOf(declared metric.Metric) Metric {
	m := Metric{
		Name:     string(declared.ID),
		Unit:     string(declared.Unit),
		Wish:     declared.Better,
		Quantile: declared.ResponseQuantile(),
	}
	switch m.Unit {
	case results.Share:
		m.Unit, m.Ratio = "", true
	case results.Whole:
		m.Unit, m.Count = "", true
	}
	return m
}

// FindMetric looks up a metric by its name, with or without the unit suffix. The error for an
// unknown name suggests the closest.
func FindMetric(name string) (Metric, error) {
	if m, ok := metric.Find(name); ok {
		return metricOf(m), nil
	}
	return Metric{}, metric.Unknown(name)
}
