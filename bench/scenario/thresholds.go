package scenario

import (
	"fmt"
)

func thresholds(list *[]string) codec {
	return unless(func() bool { return len(*list) == 0 }, listOf(list, threshold))
}

func threshold(p *string) codec {
	return value("a condition such as 'latency_p99 < 100ms'", func(s string) error { *p = s; return nil }, text(p).write)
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
