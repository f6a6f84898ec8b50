package calibrate

import (
	"math"
	"math/rand/v2"

	"nines/analysis/project"
)

// A syntheticSystem has a known response to faults. Times are in seconds.
type syntheticSystem struct {
	Name string
	// Stuck is the fraction of faults that cause an outage until the repair, and None the fraction that
	// cause none. The rest end in a failover, unless the repair comes first.
	Stuck, None float64
	Failover    func(*rand.Rand) float64
	// Back draws the recovery time after healing a fault whose outage was still going on.
	Back func(*rand.Rand) float64
	// Rate is the number of faults per year, and Repair their duration.
	Rate   float64
	Repair project.Repair
	// Lengths are the durations of the faults that a campaign injects, each equally often.
	Lengths []float64
	// Watch is how long after healing a campaign waits for service to return.
	Watch float64
	// LongTail means that much of the mean failover comes from failovers too rare for a campaign to see.
	LongTail bool
}

// outage draws the total outage of a fault of the given length, and the part of it after healing.
func (s *syntheticSystem) outage(rng *rand.Rand, length float64) (all, after float64, stuck bool) {
	kind := rng.Float64()
	if kind >= s.Stuck && kind < s.Stuck+s.None {
		return 0, 0, false
	}
	if kind >= s.Stuck {
		if failover := s.Failover(rng); failover < length {
			return failover, 0, false
		}
	}
	after = s.Back(rng)
	return length + after, after, kind < s.Stuck
}

// episode returns what a campaign observes of a fault, and whether its outage would have lasted until
// any repair.
func (s *syntheticSystem) episode(rng *rand.Rand, length float64) (project.Episode, bool) {
	all, after, stuck := s.outage(rng, length)
	e := project.Episode{Fault: fault, Duration: length, Outage: all}
	if after > s.Watch {
		e.Outage, e.Censored = length+s.Watch, true
	}
	return e, stuck
}

const fault = "kill(leader)"

// Downtime estimates the mean yearly downtime by simulating every fault in the given number of years. It
// uses the repair time, whose mean is known, as a control variate. Otherwise the longest repairs would
// dominate the error.
func (s *syntheticSystem) Downtime(rng *rand.Rand, years int) float64 {
	var faults, repairs, outages, squares, products float64
	for range years {
		for t := rng.ExpFloat64() / s.Rate; t < 1; t += rng.ExpFloat64() / s.Rate {
			r := s.Repair.Draw(rng)
			d, _, _ := s.outage(rng, r)
			faults++
			repairs += r
			outages += d
			squares += r * r
			products += r * d
		}
	}
	slope := 0.0
	if spread := squares - repairs*repairs/faults; spread > 1e-9*squares {
		slope = (products - repairs*outages/faults) / spread
	}
	return s.Rate * (outages + slope*(faults*s.Repair.Mean()-repairs)) / faults
}

// lognormal returns a lognormal sampler with the given median and σ.
func lognormal(median, sigma float64) func(*rand.Rand) float64 {
	return func(rng *rand.Rand) float64 { return median * math.Exp(sigma*rng.NormFloat64()) }
}

// either returns a mixture of two distributions. share is the probability of drawing from the first.
func either(share float64, one, other func(*rand.Rand) float64) func(*rand.Rand) float64 {
	return func(rng *rand.Rand) float64 {
		if rng.Float64() < share {
			return one(rng)
		}
		return other(rng)
	}
}
