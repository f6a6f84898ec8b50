package plot

import (
	"testing"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

func TestOutageTextKeepsBounds(t *testing.T) {
	ended := func(ms analysis.MS) metric.Sample { return metric.Observed(ms, false) }
	open := func(ms analysis.MS) metric.Sample { return metric.Observed(ms, true) }
	undetected := ended(0)
	undetected.Floor = 50
	for want, samples := range map[string][]metric.Sample{
		"not measured":                       nil,
		"under 50 ms":                        {undetected, undetected},
		"≥ 0":                                {open(0)},
		"≥ 4.00 s":                           {open(4000)},
		"none (n = 3: 0 to 1.00 s)":          {undetected, undetected, ended(1000)},
		"2.00 s (n = 3: 1.00 s to ≥ 4.00 s)": {ended(1000), ended(2000), open(4000)},
		"≥ 3.00 s (n = 3: 1.00 s to ≥ 4.00 s)": {ended(1000), open(3000), open(4000)},
	} {
		if got := outageText(view.MedianOfSamples(metric.Milliseconds, samples, view.Validity{})); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
