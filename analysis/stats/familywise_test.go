package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// For one metric, or ten copies of it, the result is the plain Mann-Whitney p-value. For ten independent
// metrics it is about ten times as large.
func TestFamilyWise(t *testing.T) {
	a, b := []float64{1, 2, 3, 4, 5, 9}, []float64{6, 7, 8, 10, 11, 12}
	one := slices.Concat(a, b)
	alone := MannWhitney(a, b)
	near := func(what string, p, want float64) {
		t.Helper()
		if math.Abs(p-want) > 0.15*want {
			t.Errorf("%s: %v, want about %v", what, p, want)
		}
	}
	near("one", FamilyWise([]Family{{6, [][]float64{one}}}, 20_000, 1)[0][0], alone)
	same := Family{6, slices.Repeat([][]float64{one}, 10)}
	for _, p := range FamilyWise([]Family{same}, 20_000, 1)[0] {
		near("ten alike", p, alone)
	}
	var apart []Family
	for range 10 {
		apart = append(apart, Family{6, [][]float64{one}})
	}
	near("ten families", FamilyWise(apart, 20_000, 1)[3][0], 1-math.Pow(1-alone, 10))

	nan := math.NaN()
	odd := FamilyWise([]Family{{2, [][]float64{{1, 1, 1, 1}, {nan, nan, 1, 2}, {nan, 1, 2, 3}}}, {}}, 1000, 1)
	if p := odd[0]; p[0] != 1 || !math.IsNaN(p[1]) || !(p[2] > 0.3) || len(odd[1]) != 0 {
		t.Errorf("%v", odd)
	}
}

// Sixteen of seventeen metrics are correlated with the first. Without a real difference, about 5% of
// campaigns at most report one. A shift in the first is found nearly as often as if it were the only
// metric, and far more often than with Bonferroni's correction.
func TestFamilyWiseFinds(t *testing.T) {
	const campaigns, trials, figures = 300, 10, 17
	random := rand.New(rand.NewPCG(7, 0))
	campaign := func(shift float64) Family {
		f := Family{N: trials, Figures: make([][]float64, figures)}
		for i := range 2 * trials {
			base := random.NormFloat64()
			if i >= trials {
				base += shift
			}
			for k := range f.Figures {
				f.Figures[k] = append(f.Figures[k], base+0.3*float64(min(k, 1))*random.NormFloat64())
			}
		}
		return f
	}
	count := func(shift float64) (alone, family, bonferroni int) {
		for range campaigns {
			f := campaign(shift)
			var p []float64
			for _, x := range f.Figures {
				p = append(p, MannWhitney(x[:trials], x[trials:]))
			}
			adjusted := FamilyWise([]Family{f}, 500, 1)[0]
			alone += found(p[:1])
			bonferroni += found([]float64{p[0] * figures})
			if shift == 0 {
				family += found(adjusted)
			} else {
				family += found(adjusted[:1])
			}
		}
		return alone, family, bonferroni
	}
	if _, wrong, _ := count(0); wrong > campaigns*8/100 { // 8% is the nominal 5% plus two standard errors
		t.Errorf("something differs in %d of %d campaigns where nothing does", wrong, campaigns)
	}
	alone, family, bonferroni := count(1)
	if family*10 < alone*6 || family < 2*bonferroni {
		t.Errorf("a shift is found %d times alone, %d times among %d, %d times by Bonferroni", alone, family, figures, bonferroni)
	}
	t.Logf("found alone %d, in the family %d, by Bonferroni %d of %d", alone, family, bonferroni, campaigns)
}

// found returns 1 if any p-value is significant.
func found(p []float64) int {
	if slices.Min(p) <= 0.05 {
		return 1
	}
	return 0
}
