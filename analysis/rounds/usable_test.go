package rounds

import (
	"math"
	"testing"

	"nines/analysis"
)

func TestOnlyCompleteTrialsCount(t *testing.T) {
	checked := func(gates ...analysis.Gate) func(*analysis.Summary) {
		return func(s *analysis.Summary) { s.Gates = gates }
	}
	noisy := analysis.Gate{Name: analysis.GateNoise}
	for name, c := range map[string]struct {
		change func(*analysis.Summary)
		counts bool
	}{
		"every request is accounted for": {checked(analysis.Gate{Name: analysis.GateAccounting, Pass: true}), true},
		"the machine was busy":           {checked(noisy), true},
		"requests are missing":           {checked(noisy, analysis.Gate{Name: analysis.GateAccounting}), false},
		"the trial failed":               {func(s *analysis.Summary) { s.Facts.Failure = "a node exited" }, false},
		"no request succeeded":           {func(s *analysis.Summary) { s.Throughput = 0 }, false},
		"no throughput was measured":     {func(s *analysis.Summary) { s.Throughput = math.NaN() }, false},
	} {
		doubtful := trial(2, 800)
		c.change(doubtful)
		a := Series{Name: "a", Trials: []*analysis.Summary{trial(1, 100), trial(2, 100)}}
		b := Series{Name: "b", Trials: []*analysis.Summary{trial(1, 200), doubtful}}
		rounds, throughput, ratio := 1, 200.0, 2.0
		if c.counts {
			rounds, throughput, ratio = 2, 500, 4
		}
		if y := Compare([]Series{a, b}).Systems[1]; y.Rounds != rounds || y.Throughput != throughput || !(math.Abs(y.Ratio.Value-ratio) < 1e-9) {
			t.Errorf("%s: got %+v, want %d rounds, a throughput of %v and a ratio of %v", name, y, rounds, throughput, ratio)
		}
		if y := Compare([]Series{b, a}).Systems[1]; !(math.Abs(y.Ratio.Value-1/ratio) < 1e-9) {
			t.Errorf("%s, in the reference: got %+v, want a ratio of %v", name, y, 1/ratio)
		}
	}
}
