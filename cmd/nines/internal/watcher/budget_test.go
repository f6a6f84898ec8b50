package watcher

import (
	"math"
	"testing"
	"time"
)

func TestBudgetAddsUpToTheRate(t *testing.T) {
	for _, c := range []struct {
		rate   float64
		nodes  int
		demand demand
		probes float64
	}{
		{5, 2, demand{}, 5},
		{5, 1, demand{connections: true}, 4},
		{0.5, 3, demand{connections: true}, 0.4},
		{200, 1, demand{connections: true}, 190},
		{11, 3, demand{connections: true, status: true}, 8},
		{23, 3, demand{true, true, true}, 16},
		{2000, 3, demand{true, true, true}, 1910},
	} {
		b := divide(c.rate, c.nodes, c.demand)
		total := b.probes
		for _, interval := range []time.Duration{b.connections, b.status, b.quota} {
			if interval > 0 {
				total += float64(c.nodes) / interval.Seconds()
			}
		}
		if math.Abs(total-c.rate) > 1e-6 || math.Abs(b.probes-c.probes) > 1e-6 {
			t.Errorf("%+v: %+v makes %v requests per second", c, b, total)
		}
	}
}
