package noise_test

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/testbed/support/noise"
)

func TestUnexplained(t *testing.T) {
	failed := func(name string) analysis.Gate { return analysis.Gate{Name: name} }
	busy := analysis.Gate{Name: analysis.GateNoise, Pass: true, Warn: true}
	baseline := func(length, slowest float64) analysis.Steady {
		return analysis.Steady{To: analysis.MS(length), Response: analysis.Quantiles{N: 100, Max: analysis.MS(slowest)}}
	}
	const health = "healthy baseline"
	for name, c := range map[string]struct {
		gates   []analysis.Gate
		steady  analysis.Steady
		checks  []analysis.Check
		allowed []string
		want    int
	}{
		"valid":                              {gates: []analysis.Gate{busy}},
		"late and bursty requests":           {gates: []analysis.Gate{failed(analysis.GateLag), failed(analysis.GateArrivals), failed(analysis.GateProbes)}},
		"a wrong schedule":                   {gates: []analysis.Gate{busy, failed(analysis.GateArrivals)}, want: 1},
		"ended early with a broken record":   {gates: []analysis.Gate{failed(analysis.GateLag), failed(analysis.GateFinished), failed(analysis.GateAccounting)}, want: 2},
		"a fault without effect":             {gates: []analysis.Gate{busy, failed("fault 1")}, want: 1},
		"too few requests":                   {gates: []analysis.Gate{busy, failed(analysis.GateEnough)}, want: 1},
		"too few requests by design":         {gates: []analysis.Gate{failed(analysis.GateEnough)}, allowed: []string{analysis.GateEnough}},
		"a slow baseline":                    {gates: []analysis.Gate{failed(health)}, steady: baseline(2000, 900)},
		"errors on an idle machine":          {gates: []analysis.Gate{failed(health)}, steady: baseline(2000, math.Inf(1)), want: 1},
		"errors on a busy machine":           {gates: []analysis.Gate{busy, failed(health)}, steady: baseline(2000, math.Inf(1))},
		"a fault that is scheduled too soon": {gates: []analysis.Gate{busy, failed(health)}, steady: baseline(500, 1), want: 1},
		"no verdict":                         {gates: []analysis.Gate{busy}, checks: []analysis.Check{{Name: "durable", Verdict: analysis.VerdictUnknown}}, want: 1},
	} {
		s := analysis.Summary{Gates: c.gates, Steady: c.steady, Checks: c.checks}
		if got := noise.Unexplained(&s, c.allowed...); len(got) != c.want {
			t.Errorf("%s: got %q, want %d reasons", name, got, c.want)
		}
	}
}
