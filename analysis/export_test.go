package analysis

import "nines/analysis/internal/impact"

// GroupedMetrics lets the external test compare the groups with the catalog of metrics.
func GroupedMetrics() (all []string) {
	for _, g := range impact.metricGroups {
		all = append(append(all, g.metrics...), g.baseline...)
	}
	return all
}
