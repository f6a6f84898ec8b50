package impact_test

import (
	"slices"
	"testing"

	"nines/analysis/internal/impact"
	"nines/analysis/internal/metric"
	"nines/results"
)

func TestGroupedMetricsExist(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range impact.GroupedMetrics() {
		m, _ := metric.Find(name)
		column := slices.ContainsFunc(results.Columns(), func(c results.Column) bool { return c.Name == name })
		if string(m.ID) != name && !column || seen[name] {
			t.Errorf("%s is not the ID of a metric, or is in two groups", name)
		}
		seen[name] = true
	}
}
