package compare

import (
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis"
)

// noisyRun returns trials whose metrics vary independently. Their response times are longer by slower.
func noisyRun(dir string, random *rand.Rand, trials int, slower analysis.MS) Run {
	r := Run{Dir: dir}
	for i := range trials {
		s := trial("s", i+1, 100+random.Float64()-float64(slower))
		s.Response.P50 = 1 + slower + analysis.MS(random.Float64())
		s.Response.P99 = 10 + analysis.MS(random.Float64())
		r.Trials = append(r.Trials, NewTrial(s, nil))
	}
	return r
}

// Each set of default metrics finds every difference that it finds when it is tested alone.
func TestDefaultsKeepTheirPower(t *testing.T) {
	var wholeTrials Chosen
	for _, name := range []string{"throughput", "response_p50", "response_p99", "success_ratio", "slo_outage", "cpu_per_op"} {
		m, err := FindMetric(name)
		if err != nil {
			t.Fatal(err)
		}
		wholeTrials = wholeTrials.With(m)
	}
	summary := slices.DeleteFunc(Usual(), func(m Metric) bool { return m.defaultIn&summarySet == 0 })
	random := rand.New(rand.NewPCG(1, 2))
	for trials := 4; trials <= 7; trials++ {
		a := noisyRun("a", random, trials, 0)
		b := noisyRun("b", random, trials, 1.5)
		pairOf := func(chosen Chosen) *Pair {
			c, err := chosen.Runs(a, b)
			if err != nil {
				t.Fatal(err)
			}
			return &c.Pairs[0]
		}
		usual := pairOf(Usual())
		for _, alone := range slices.Concat(pairOf(wholeTrials).Rows, pairOf(summary).Rows) {
			r := find(t, usual, alone.Metric)
			missesDifference := alone.Says != Nothing && r.Says != alone.Says
			if alone.Chosen && !r.Chosen || r.Adjusted > alone.Adjusted || missesDifference {
				t.Errorf("%d trials: by default %+v, but in its own set %+v", trials, r, alone)
			}
		}
		if r := find(t, usual, "response_p50_ms"); trials > 4 && (r.Says != Worse || !r.Supplementary) {
			t.Errorf("%d trials: %+v", trials, r)
		}
	}
}
