package bench_test

import (
	"testing"
	"time"

	"nines/bench"
)

// Warm-up operations are due before the base time and must not wait for it.
func TestPreciseBeforeItsBase(t *testing.T) {
	const ahead = 20 * time.Second // longer than any plausible machine stall
	p := bench.Precise(time.Now().Add(ahead))
	for _, until := range []time.Duration{-2 * ahead, -ahead + time.Millisecond, -ahead + 2*time.Millisecond} {
		if now := p.Wait(until); now < until || now >= 0 {
			t.Fatalf("a wait until %v ended at %v", until, now)
		}
	}
}
