package watch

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
		{5, 1, urlDemand(), 4},
		{0.5, 3, urlDemand(), 0.4},
		{200, 1, urlDemand(), 190},
		{12, 3, serverDemand(true, false), 8},
		{25, 3, serverDemand(true, true), 16},
		{2000, 3, serverDemand(true, true), 1850},
	} {
		b := divide(c.rate, c.nodes, c.demand)
		total := b.probes
		costs := []float64{c.demand.connections.cost, 1, 1}
		for i, interval := range []time.Duration{b.connections, b.status, b.quota} {
			if interval > 0 {
				total += costs[i] * float64(c.nodes) / interval.Seconds()
			}
		}
		if math.Abs(total-c.rate) > 1e-6 || math.Abs(b.probes-c.probes) > 1e-6 {
			t.Errorf("%+v: %+v makes %v requests per second", c, b, total)
		}
	}
}
