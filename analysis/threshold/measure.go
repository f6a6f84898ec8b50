package threshold

import (
	"math"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// Measure returns the value of one of the [Metrics] over the trials of one system, combined as in the
// summary of a run. It is taken over the fault injections if the trials have faults and the metric is
// measured per injection, except for latency and the success ratio.
// The value is NaN if there is none. It is a lower bound if censored is true.
func Measure(id string, trials []analysis.Summary) (value float64, censored bool) {
	m, ok := metric.Find(id)
	if !ok || len(trials) == 0 {
		return math.NaN(), false
	}
	v := view.NewSystem("", pointers(trials)).Measure(m)
	return v.Estimate, v.Censored
}
