package sweep

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

func TestStability(t *testing.T) {
	for name, c := range map[string]struct {
		timeouts  []time.Duration
		elections []float64
		want      Stability
		at        int
	}{
		"none":                     {[]time.Duration{1, 2}, []float64{0, 0}, NeverUnstable, -1},
		"a lucky short timeout":    {[]time.Duration{1, 2, 3}, []float64{0, 5, 0}, StableFromPoint, 2},
		"at the longest":           {[]time.Duration{1, 2}, []float64{0, 5}, NeverStable, -1},
		"one of two heartbeats":    {[]time.Duration{1, 1, 2, 2}, []float64{5, 0, 0, 0}, StableFromPoint, 2},
		"the timeout never varied": {[]time.Duration{1, 1}, []float64{5, 0}, StabilityUnknown, -1},
		"no leader was seen":       {[]time.Duration{1, 2}, []float64{5, math.NaN()}, StabilityUnknown, -1},
	} {
		var w Series
		for i, timeout := range c.timeouts {
			w.Points = append(w.Points, Point{X: float64(timeout), Values: []view.Value{unnecessaryElections: view.Exact(metric.Plain, c.elections[i])}})
		}
		if got, at := w.Stability(); got != c.want || at != c.at {
			t.Errorf("%s: got %d at %d, want %d at %d", name, got, at, c.want, c.at)
		}
	}
}
