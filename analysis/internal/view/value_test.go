package view

import (
	"math"
	"testing"

	"nines/analysis/internal/metric"
)

func TestIntervalOfMeanIsNotNegative(t *testing.T) {
	var valid Validity
	for _, c := range []struct {
		samples      []float64
		mean, lo, hi float64
	}{
		// Student's t for one degree of freedom is 12.706.
		{[]float64{100, 300}, 200, 0, 1470.6},
		{[]float64{199, 201}, 200, 187.3, 212.7},
	} {
		got := MedianOf(metric.Milliseconds, c.samples, valid).Mean()
		if !(got.Estimate == c.mean && math.Abs(got.Lo-c.lo) < 0.1 && math.Abs(got.Hi-c.hi) < 0.1) {
			t.Errorf("%v: %v (%v to %v), want %v (%v to %v)", c.samples, got.Estimate, got.Lo, got.Hi, c.mean, c.lo, c.hi)
		}
	}
	if MedianOf(metric.Milliseconds, []float64{100}, valid).Mean().HasInterval() {
		t.Error("one sample has an interval")
	}
}
