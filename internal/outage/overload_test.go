package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// overloaded returns a service that stalls all the time, each time for up to a second, and whose three nodes
// lag behind by different amounts. Some of its probes fail or are not sent.
func overloaded(r *rand.Rand) service {
	var ends []time.Duration
	for at := -5 * second; at < 2*length; ends = append(ends, at) {
		at += time.Duration(r.Float64() * r.Float64() * float64(second))
	}
	return func(sent time.Duration) (time.Duration, Outcome) {
		next, _ := slices.BinarySearch(ends, sent)
		latency := ends[next+r.IntN(3)] - sent + time.Duration(r.Int64N(int64(20*ms)))
		return latency, []Outcome{Failed, Unsent, Succeeded, Succeeded, Succeeded, Succeeded}[r.IntN(6)]
	}
}

// Few pauses of an overloaded service are outages, but a threshold must still see every one of them.
func TestUpperBoundsCoverEveryPause(t *testing.T) {
	for seed := range uint64(100) {
		probes := overloaded(rand.New(rand.NewPCG(seed, 0))).probe()
		gaps := NewMeter(every10ms, new(BlindSpots)).Replay(slices.Values(probes), length)
		var done []time.Duration
		for _, p := range probes {
			if p.Outcome == Succeeded && p.Done <= length {
				done = append(done, p.Done)
			}
		}
		slices.Sort(done)
		for i := 1; i < len(done); i++ {
			var bound time.Duration
			for _, g := range gaps {
				if g.From <= done[i] && g.From+g.Upper > done[i-1] {
					bound += g.Upper
				}
			}
			if pause := done[i] - done[i-1]; pause > every10ms.MinLength && bound < pause-every10ms.Period {
				t.Fatalf("seed %d: the responses paused for %v at %v, but the upper bounds there add up to %v", seed, pause, done[i-1], bound)
			}
		}
	}
}
