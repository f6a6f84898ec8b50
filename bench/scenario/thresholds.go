package scenario

import (
	"fmt"

	"go.yaml.in/yaml/v4"

	"nines/results"
)

func thresholds(list *[]string) codec {
	all := unless(func() bool { return len(*list) == 0 }, listOf(list, threshold))
	read := all.read
	all.read = func(d *decoder, path string, n *yaml.Node) {
		if read(d, path, n); d.checked { // the scenario is that of stored results
			*list = results.MigrateThresholds(*list)
		}
	}
	return all
}

func threshold(p *string) codec {
	return value("a condition such as 'latency_p99 < 100ms'", func(s string) error { *p = s; return nil }, text(p).write)
}

// checksWhole reports whether the catalog has a check that needs all cells of a scenario.
func (c *Catalog) checksWhole(s *Scenario) bool {
	return c.IgnoredDefaults != nil || c.Idle != nil || c.Threshold != nil && len(s.Thresholds) > 0
}

func (d *decoder) checkWhole(s *Scenario) {
	if d.cat.Threshold != nil {
		d.checkThresholds(s)
	}
	if d.cat.IgnoredDefaults != nil {
		s.Notes = append(s.Notes, d.cat.IgnoredDefaults(s, d.stated)...)
	}
}

// checkThresholds reports the thresholds that cannot be applied to the scenario. Its matrix must already
// be expanded.
func (d *decoder) checkThresholds(s *Scenario) {
	for i, t := range s.Thresholds {
		if err := d.cat.Threshold(t, s); err != nil {
			d.failf(fmt.Sprintf("thresholds[%d]", i), "%w", err)
		}
	}
}
