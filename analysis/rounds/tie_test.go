package rounds

import (
	"slices"
	"testing"

	"nines/internal/testenv"
)

// ranksEquals reports whether a system is called slower than one with the same true throughput.
func ranksEquals(c *Comparison, truth []float64) bool {
	for i, y := range c.Systems {
		if slices.ContainsFunc(y.SlowerThan, func(other string) bool { return truth[other[0]-'a'] == truth[i] }) {
			return true
		}
	}
	return false
}

func TestEqualSystemsTie(t *testing.T) {
	equal := func(n int) []float64 { return slices.Repeat([]float64{1}, n) }
	machines := []machine{
		{noise: 0.03},
		{noise: 0.1},
		{noise: 0.2},
		{noise: 0.1, wander: 0.02, trend: 0.01, first: 0.03, stalls: 0.05},
	}
	const comparisons = 600
	// In the last two, the pairs that differ lower the confidence that the equal ones need.
	for _, truth := range [][]float64{equal(2), equal(3), equal(6), equal(12), {1, 1, 9}, {1, 1, 1, 9, 9, 9}} {
		for _, most := range []int{4, 5, 10, 12} {
			if len(truth)*most > 30 && !testenv.ManySeeds() {
				continue
			}
			wrong := 0
			for seed := range comparisons {
				if ranksEquals(machines[seed%len(machines)].compare(uint64(seed), most, truth...), truth) {
					wrong++
				}
			}
			t.Logf("%v in up to %d rounds: %d of %d", truth, most, wrong, comparisons)
			if wrong > comparisons/20 {
				t.Errorf("%v in up to %d rounds: over 5%% of the comparisons rank equal systems", truth, most)
			}
		}
	}
}

// Five minutes are 16 rounds of six systems.
func TestHandicapLosesAmongSix(t *testing.T) {
	const comparisons = 100
	lost := 0
	for seed := range uint64(comparisons) {
		if c := (machine{noise: 0.08}).compare(seed, 16, 1, 0.8, 1, 1, 1, 1); c.Systems[1].Result == Slower {
			lost++
		}
	}
	if lost < 0.9*comparisons {
		t.Errorf("a handicap of 20%% lost only %d of %d comparisons", lost, comparisons)
	}
}

func TestClearDifferencesLeaveTheirRiskToOtherPairs(t *testing.T) {
	for factor, want := range map[float64]Result{1: Tie, 100: Slower} {
		all := []Series{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}, {Name: "e"}, {Name: "f"}}
		for round, slow := range []float64{0.45, 0.51, 0.57, 0.63} {
			for i, x := range []float64{1, slow, factor, factor * factor, 1 / factor, 1 / factor / factor} {
				all[i].Trials = append(all[i].Trials, trial(round+1, x))
			}
		}
		if got := Compare(all).Systems[1].Result; got != want {
			t.Errorf("among systems that differ by a factor of %v: got %s, want %s", factor, got, want)
		}
	}
}

func TestNeedsRound(t *testing.T) {
	wideTie := System{Ratio: Ratio{0.8, 0.6, 1.1}, TiesWith: []string{"a"}}
	narrowTie := System{Ratio: Ratio{1, 0.97, 1.03}, TiesWith: []string{"a"}}
	slower := System{Ratio: Ratio{0.5, 0.4, 0.6}, SlowerThan: []string{"a"}}
	for _, c := range []struct {
		system System
		rounds int
		share  float64
		want   bool
	}{
		{slower, 2, 9, true},
		{slower, 5, 9, true},
		{slower, 6, 0.5, true},
		{slower, 6, 0.6, false},
		{narrowTie, 6, 0.5, true},
		{narrowTie, 6, 0.6, false},
		{narrowTie, Usual, 0.1, false},
		{wideTie, Usual, 0.6, true},
		{wideTie, Usual, 0.8, false},
		{wideTie, mostRounds, 0.1, false},
	} {
		if got := (&Comparison{Rounds: c.rounds, Systems: []System{c.system}}).NeedsRound(c.share); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
