package impact

// GroupedMetrics lets the external test compare the groups with the catalog of metrics.
func GroupedMetrics() (all []string) {
	for _, g := range metricGroups {
		all = append(all, g.metrics...)
		all = append(all, g.baseline...)
	}
	return all
}
