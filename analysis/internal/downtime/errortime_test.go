package downtime

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
)

// failing returns a trial of 60 s with random arrivals, and a fault from 10 s to 40 s. errorRate gives the probability that a
// request fails, or NaN while the clients are idle.
func failing(seed uint64, interval time.Duration, errorRate func(second float64) float64) record.Input {
	const end = time.Minute
	in := recordtest.Probed(3, end, 100*msec)
	in.Faults = []bench.Interval{{Fault: "f", Start: 10 * time.Second, HealFrom: 40 * time.Second, End: 40 * time.Second, For: 30 * time.Second}}
	r := rand.New(rand.NewPCG(seed, 1))
	for due := time.Duration(0); due < end; due += time.Duration(r.ExpFloat64() * float64(interval)) {
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, Kind: bench.Write, Outcome: bench.OK, Class: bench.Main}
		rate := errorRate(due.Seconds())
		if r.Float64() < rate {
			s.Outcome = bench.Rejected
		}
		if !math.IsNaN(rate) {
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

func between(from, to, rate float64) func(float64) float64 {
	return func(second float64) float64 {
		if from <= second && second < to {
			return rate
		}
		return 0
	}
}

func TestErrorTime(t *testing.T) {
	for _, c := range []struct {
		name                string
		interval            time.Duration
		errorRate           func(float64) float64
		least, most         float64 // seconds
		atHealing, censored bool
	}{
		{name: "no errors", interval: 10 * msec, errorRate: between(0, 0, 0)},
		{name: "all fail", interval: 10 * msec, errorRate: between(10, 18, 1), least: 7.85, most: 8.15},
		{name: "few requests", interval: 100 * msec, errorRate: between(10, 30, 1), least: 18.5, most: 21.5},
		{name: "a third fail", interval: 10 * msec, errorRate: between(10, 18, 0.33), least: 7.2, most: 8.15},
		{name: "rare errors", interval: msec, errorRate: between(10, 30, 0.001), least: 0.001, most: 0.3},
		{name: "two outages", interval: 10 * msec, errorRate: func(s float64) float64 { return between(10, 12, 1)(s) + between(13, 15, 1)(s) }, least: 3.75, most: 4.25},
		{name: "idle clients", interval: 10 * msec, errorRate: func(s float64) float64 { return between(10, 12, 1)(s) + between(12, 30, math.NaN())(s) }, least: 1.85, most: 2.25},
		{name: "until healing", interval: 10 * msec, errorRate: between(10, 41, 1), least: 30.8, most: 31.2, atHealing: true},
		{name: "to the end", interval: 10 * msec, errorRate: between(10, 61, 1), least: 49.8, most: 50, atHealing: true, censored: true},
	} {
		for seed := range testenv.Seeds[uint64](3, 50) {
			r := analyze(failing(seed, c.interval, c.errorRate))
			got := *r.Episodes[0].Errors
			if s := float64(got.Total) / 1000; s < c.least || s > c.most || got.AtHealing != c.atHealing || got.Censored != c.censored ||
				got.Lower > got.Total || got.Upper < got.Total {
				t.Errorf("%s, seed %d: got %+v, want %v to %v s", c.name, seed, got, c.least, c.most)
			}
			if r.Errors.Total != got.Total {
				t.Errorf("%s, seed %d: the trial has %v ms, and its only fault %v ms", c.name, seed, r.Errors.Total, got.Total)
			}
		}
	}
}

// If all requests fail, the bounds contain the true length.
func TestErrorTimeBounds(t *testing.T) {
	for seed := range testenv.Seeds[uint64](20, 100) {
		if got := analyze(failing(seed, 100*msec, between(11, 19, 1))).Errors; got.Lower > 8000 || got.Upper < 8000 {
			t.Errorf("seed %d: got %+v, want bounds around 8 s", seed, got)
		}
	}
}
