package loss

import (
	"testing"
	"time"

	"nines/results/measure/outage"
)

func TestNearestFailover(t *testing.T) {
	failovers := []outage.Outage{{From: 10, To: 20}, {From: 40, To: 40}}
	for at, want := range map[time.Duration]int{0: 0, 15: 0, 29: 0, 31: 1, 40: 1, 99: 1} {
		if got := nearest(failovers, at); got != want {
			t.Errorf("a write at %d belongs to failover %d, want %d", at, got, want)
		}
	}
}
