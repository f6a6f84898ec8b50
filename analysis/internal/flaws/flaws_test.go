package flaws

import (
	"math"
	"slices"
	"testing"

	"nines/analysis/internal/number"
)

// A value is affected if its error has no bound, or exceeds a tenth of it.
func TestChanges(t *testing.T) {
	for _, c := range []struct {
		name   string
		impact Impact
		value  float64
		want   bool
	}{
		{"no bound", Impact{}, 0, true},
		{"20 ms of a short outage", Impact{Error: 20}, 40, true},
		{"20 ms of a long outage", Impact{Error: 20}, 30_000, false},
		{"20 ms of no outage", Impact{Error: 20}, 0, false},
		{"20 ms that may hide an outage", Impact{Error: 20, Hides: true}, 0, true},
		{"half", Impact{Fraction: 0.5}, 1000, true},
		{"a twentieth", Impact{Fraction: 0.05}, 1000, false},
	} {
		if got := Changes(&c.impact, c.value); got != c.want {
			t.Errorf("%s: %t, want %t", c.name, got, c.want)
		}
	}
}

// An error of 0 must make no impact, because an impact without an error has no bound.
func TestNegligibleErrorsMakeNoImpact(t *testing.T) {
	got := slices.Concat(ByTime(0, P99), ByTime(number.NaN(), P99), ByFraction(Tolerance, P99), ByFraction(math.NaN(), P99))
	if len(got) > 0 {
		t.Errorf("%+v", got)
	}
}
