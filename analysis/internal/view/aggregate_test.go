package view

import (
	"testing"

	"nines/analysis/internal/metric"
)

func TestLeavingOutSamplesNeverFlatters(t *testing.T) {
	for name, c := range map[string]struct {
		id             metric.ID
		valid, invalid []float64
		estimate       float64
		excluded       int
	}{
		"only the outages are invalid": {metric.WriteDowntime, []float64{0}, []float64{2000, 2000, 2000}, 2000, 0},
		"the only outage is invalid":   {metric.WriteDowntime, []float64{0, 0, 0}, []float64{2000}, 0, 0},
		"a typical outage is invalid":  {metric.WriteDowntime, []float64{1900, 2000, 2100}, []float64{2050}, 2000, 1},
		"the worst ratios are invalid": {metric.UserUptime, []float64{1}, []float64{0.95, 0.95}, 0.95, 0},
		"a stall inflated a latency":   {metric.LatencyP99, []float64{2}, []float64{80}, 2, 1},
	} {
		var all []Observation
		for _, x := range c.valid {
			all = append(all, Observation{Sample: metric.Of(x)})
		}
		for _, x := range c.invalid {
			all = append(all, Observation{Sample: metric.Of(x), validity: Validity{Status: Invalid}})
		}
		v := aggregate(c.id.Metric(), all)
		if v.Estimate != c.estimate || v.Excluded != c.excluded || (v.Validity.Status == Invalid) != (c.excluded == 0) {
			t.Errorf("%s: estimate %v, %d excluded, status %v", name, v.Estimate, v.Excluded, v.Validity.Status)
		}
	}
}
