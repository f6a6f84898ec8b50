package compare

import (
	"nines/analysis/internal/metric"
	"nines/results"
)

// A Metric is a quantity that can be compared.
type Metric struct {
	Name string // as in nines list metrics
	Wish results.Wish
	// Quantile is q for a response time percentile, 1 for the maximum response time, and 0 for any other
	// metric.
	Quantile  float64
	defaultIn testSet // the sets that have it by default; 0 if it was chosen by name
}

// Metrics returns all metrics that can be compared. Testing all of them
// reduces statistical power; see [Chosen].
func Metrics() Chosen {
	var out Chosen
	for _, m := range metric.All() {
		out = append(out, metricOf(m))
	}
	return out
}

func metricOf(declared metric.Metric) Metric {
	return Metric{Name: string(declared.ID), Wish: declared.Better, Quantile: declared.ResponseQuantile()}
}

// FindMetric looks up a metric by its name, with or without the unit suffix. The error for an
// unknown name suggests the closest.
func FindMetric(name string) (Metric, error) {
	if m, ok := metric.Find(name); ok {
		return metricOf(m), nil
	}
	return Metric{}, metric.Unknown(name)
}
