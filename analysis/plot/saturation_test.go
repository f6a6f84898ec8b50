package plot_test

import (
	"math"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/analysis/saturation"
	"nines/results"
	"nines/testbed/support/golden"
)

func openTrial(rate, x, p50, p99 float64, o saturation.Outcome) saturation.Open {
	return saturation.Open{
		Rate: rate, Throughput: x, P50: analysis.MS(p50), P99: analysis.MS(p99), Outcome: o,
		Verdict: analysis.VerdictOK,
	}
}

func TestSaturation(t *testing.T) {
	inf := math.Inf(1)
	fine := saturation.Standing{Verdict: analysis.VerdictOK}
	dropped := openTrial(2000, 1500, 800, inf, saturation.Failed)
	dropped.Gates = []string{analysis.GateSent}
	unknown := openTrial(500, 500, 1, 2, saturation.Held)
	unknown.Verdict = analysis.VerdictUnknown
	r := saturation.Report{
		Search: results.Search{SLO: 100 * time.Millisecond},
		Systems: []saturation.System{{
			Name: "a", Knee: saturation.Knee{State: saturation.Confirmed, Rate: 1000},
			Closed: []saturation.Closed{{Sessions: 1, Throughput: 300, P50: 3, P99: 5, Standing: fine}, {Sessions: 8, Throughput: 1900, P50: 4, P99: 9, Standing: fine}},
			Open: []saturation.Open{
				dropped,
				openTrial(1000, 998, 4, 40, saturation.Held),
				openTrial(1000, 900, 9, 90, saturation.Unfit), // excluded from the medians
				openTrial(1000, 1000, 6, 60, saturation.Held),
				openTrial(3000, 1600, inf, inf, saturation.Unfit),
			},
		}, {Name: "b <i>", Knee: saturation.Knee{State: saturation.Unfinished, Rate: 500}, Open: []saturation.Open{unknown}}, {Name: "c"}},
	}
	c := plot.Saturation(r)
	wantValues(t, c.Alt, "a:", "999", "1k", "5.00 ms", "50.0 ms", "1.5k", "2k", "800 ms", "∞", "1.6k", "3k", "∞", "∞", "1.9k", "8",
		"b <i>:", "500", "500", "1.00 ms", "2.00 ms", "c:")
	wantValues(t, c.Caption, "§", "1", "8", "†", "1", "8")
	wantValues(t, c.Basis, "n = 8 ")
	messages := golden.Open(t)
	messages.Check(t, "texts", texts(c))
	for name, f := range map[string]plot.Format{"wide": plot.Wide, "narrow": plot.Narrow} {
		drawn := labelText(svg(t, c, f))
		for _, label := range []string{"100 ms", "p99", "p50"} {
			wantValues(t, drawn, label)
		}
		messages.Check(t, name+" labels", drawn)
	}
	if _, err := plot.Saturation(saturation.Report{}).PNG(plot.Page); err != nil {
		t.Errorf("of nothing: %v", err)
	}
}
