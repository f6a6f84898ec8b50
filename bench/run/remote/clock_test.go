package remote

import (
	"math/rand/v2"
	"testing"
	"time"
)

// A skew is a clock's offset and drift.
type skew struct {
	ahead time.Duration
	rate  float64 // 50e-6 gains 50 µs per second
}

// shows returns the clock's reading at true time t.
func (s skew) shows(t time.Duration) time.Duration {
	return t + s.ahead + time.Duration(s.rate*float64(t))
}

// anySkew returns a random skew, with drift up to that of a clock being slewed at the maximum rate.
func anySkew(r *rand.Rand) skew {
	return skew{ahead: time.Duration(r.Int64N(int64(time.Hour))) - time.Hour/2, rate: (r.Float64() - 0.5) * 1e-3}
}

// The offset's true error never exceeds the reported bound, and the bound is no larger than round trips
// and drift explain.
func TestClock(t *testing.T) {
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 1))
		s := anySkew(r)
		if seed%3 == 0 {
			s.rate = 0
		}
		trip := time.Duration(1+r.IntN(1000)) * time.Microsecond
		there := r.Float64() // outbound fraction of the round trip
		var c clock
		at := func(now time.Duration) { // one series of time requests
			for range probesPerSync {
				takes := trip + time.Duration(r.ExpFloat64()*float64(trip))
				c.read(now, s.shows(now+time.Duration(there*float64(takes))), now+takes)
				now += takes
			}
			c.commit(s.shows(now), false)
		}
		worst := time.Duration(0)
		at(0)
		for now := syncInterval; now < 20*time.Second; now += syncInterval {
			for range 10 { // check the offset at random times in the last sync interval
				op := now - time.Duration(r.Int64N(int64(syncInterval)))
				off := s.shows(op) + c.offsetAt(s.shows(op)) - op
				worst = max(worst, off, -off)
			}
			at(now)
		}
		c.discardBest()
		at(20 * time.Second)
		c.commit(s.shows(21*time.Second), true)
		if worst > c.maxError {
			t.Errorf("seed %d: %v off, and it says at most %v", seed, worst, c.maxError)
		}
		drift := time.Duration(max(s.rate, -s.rate) * float64(maxSyncDelay+2*syncInterval))
		if most := 4*trip + 2*drift + time.Microsecond; c.maxError > most {
			t.Errorf("seed %d: it says ±%v of round trips of %v and a drift of %v", seed, c.maxError, trip, drift)
		}
	}
}

// Without drift, a correct offset stays constant, so it does not change latencies.
func TestOffsetIsStable(t *testing.T) {
	var c clock
	for i := range 100 {
		now := time.Duration(i) * syncInterval
		takes := time.Duration(100+i%7*100) * time.Microsecond
		c.read(now, now+takes/2+time.Hour, now+takes)
		c.commit(now+takes+time.Hour, false)
	}
	if len(c.offsets) != 1 || c.offsetAt(0) != -time.Hour {
		t.Errorf("the line has %d turns, and adds %v", len(c.offsets), c.offsetAt(0))
	}
}

// Conversion preserves the order of an agent's timestamps, however the offset moves.
func TestOrderIsPreserved(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	s := skew{rate: 400e-6}
	var c clock
	last := -time.Hour
	for now := time.Duration(0); now < 10*time.Second; now += syncInterval {
		takes := time.Duration(1+r.IntN(5000)) * time.Microsecond
		c.read(now, s.shows(now+takes/3), now+takes)
		c.commit(s.shows(now+takes), false)
		for op := now + takes; op < now+syncInterval; op += 100 * time.Microsecond {
			at := s.shows(op)
			if here := at + c.offsetAt(at); here <= last {
				t.Fatalf("%v comes after %v", here, last)
			} else {
				last = here
			}
		}
	}
	if len(c.offsets) < 10 {
		t.Errorf("the line has %d turns only", len(c.offsets))
	}
}
