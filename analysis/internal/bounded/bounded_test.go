package bounded

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/analysis/stats"
	"nines/internal/testenv"
)

func values(censored bool, all ...float64) (out []Value) {
	for _, x := range all {
		out = append(out, Observed(x, censored))
	}
	return out
}

func TestCensoringDoesNotLowerAMedian(t *testing.T) {
	got := Median(append(values(false, 1, 1, 1), values(true, 70, 70, 70)...))
	if want := Observed(35.5, true); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	got = Median(append(values(false, 1, 2, 3, 4), values(true, 70)...))
	if want := Exact(3); got != want {
		t.Errorf("with one censored value above the median: got %+v, want %+v", got, want)
	}
}

func TestInfinitiesHaveNoDifference(t *testing.T) {
	infinite := values(false, math.Inf(1), math.Inf(1), math.Inf(1), math.Inf(1))
	for _, scale := range []Scale{Absolute, Percent} {
		shift, i := scale.Shift(infinite, infinite, 0.95)
		if shift.Present() || i.Lo > -100 || !math.IsInf(i.Hi, 1) {
			t.Errorf("scale %d: got %+v in %+v", scale, shift, i)
		}
		if d := scale.Difference(Exact(0), Exact(0)); d != Exact(0) {
			t.Errorf("scale %d: 0 against 0 is %+v", scale, d)
		}
	}
}

// measure returns true values, and measurements of them that are exact, imprecise or censored.
func measure(r *rand.Rand) (truth []float64, measured []Value) {
	for range 4 + r.IntN(8) {
		x := 1 + 100*r.Float64()
		truth = append(truth, x)
		measured = append(measured, []Value{Exact(x), Exact(x+r.Float64()).Widened(1, 1), Observed(x*r.Float64(), true)}[r.IntN(3)])
	}
	return truth, measured
}

func TestBoundsContainTheStatisticOfTheTrueValues(t *testing.T) {
	for seed := range testenv.SeedRange(200, 5000) {
		r := rand.New(rand.NewPCG(seed, 1))
		trueA, a := measure(r)
		trueB, b := measure(r)
		check := func(name string, lower, x, upper float64) {
			if x < lower-1e-9 || x > upper+1e-9 {
				t.Errorf("seed %d: the true %s %v is outside %v to %v", seed, name, x, lower, upper)
			}
		}
		median := Median(a)
		check("median", median.Lower, stats.Median(trueA), median.Upper)
		shift, i := Absolute.Shift(a, b, 0.95)
		trueShift, trueInterval, _ := stats.Shift(trueA, trueB, 0.95)
		check("shift", shift.Lower, trueShift, shift.Upper)
		check("start of the shift's interval", i.Lo, trueInterval.Lo, i.Hi)
		check("end of the shift's interval", i.Lo, trueInterval.Hi, i.Hi)
		i = QuantileInterval(a, 0.5, 0.95)
		trueInterval, _ = stats.QuantileInterval(sorted(trueA), 0.5, 0.95)
		check("start of the median's interval", i.Lo, trueInterval.Lo, i.Hi)
		check("end of the median's interval", i.Lo, trueInterval.Hi, i.Hi)
	}
}

func TestWidenedMovesBothBounds(t *testing.T) {
	for _, c := range []struct{ from, want Value }{
		{Exact(10), Value{Estimate: 10, Lower: 8, Upper: 13}},
		{Exact(1), Value{Estimate: 1, Lower: 0, Upper: 4}},
		{Value{Estimate: 10, Lower: 9, Upper: 11}, Value{Estimate: 10, Lower: 7, Upper: 14}},
		{Observed(10, true), Value{Estimate: 10, Lower: 8, Upper: math.Inf(1), Censored: true}},
	} {
		if got := c.from.Widened(2, 3); got != c.want {
			t.Errorf("%+v, widened by 2 and 3: got %+v, want %+v", c.from, got, c.want)
		}
	}
}
