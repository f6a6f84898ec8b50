package outage

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/internal/testenv"
)

// In this file, times are in seconds. A negative latency is a failure.
const failure = -1

// healthyServices returns the kinds of healthy service.
func healthyServices(r *rand.Rand) map[string]func(sent float64) float64 {
	between := func(low, high float64) float64 { return low + r.Float64()*(high-low) }
	either := func(chance, rare, usual float64) float64 {
		if r.Float64() < chance {
			return rare
		}
		return usual
	}
	return map[string]func(float64) float64{
		"fast":       func(float64) float64 { return 0.005 },
		"slow":       func(float64) float64 { return 0.8 },
		"jitter":     func(float64) float64 { return between(0.05, 0.6) },
		"cache hits": func(float64) float64 { return either(0.04, 0.003, between(0.38, 0.42)) },
		"long tail":  func(float64) float64 { return either(0.05, between(0, 3), 0.01) },
		"lognormal":  func(float64) float64 { return math.Exp(r.NormFloat64() - 2.5) },
		"20% errors": func(float64) float64 { return either(0.2, failure, 0.02) },
		"batches":    func(sent float64) float64 { return 0.202 - math.Mod(sent, 0.2) },
	}
}

// An incidentShape changes the latency of a request.
type incidentShape struct {
	name     string
	downtime float64
	apply    func(sent, latency float64) float64
}

// refusing fails the requests in some periods, of which one starts every interval.
func refusing(from, length, interval float64, times int) func(sent, latency float64) float64 {
	return func(sent, latency float64) float64 {
		if since := sent - from; since >= 0 && since < interval*float64(times) && math.Mod(since, interval) < length {
			return failure
		}
		return latency
	}
}

// freezing is like refusing, but stops all work in those periods.
func freezing(from, length, interval float64, times int) func(sent, latency float64) float64 {
	return func(sent, latency float64) float64 {
		for i := range times {
			if start := from + interval*float64(i); sent < start+length && sent+latency > start {
				latency += start + length - max(start, sent)
			}
		}
		return latency
	}
}

// backlog is a freeze of 4 s, after which the extra latency falls at a rate.
func backlog(rate float64) func(sent, latency float64) float64 {
	return func(sent, latency float64) float64 {
		if sent < 20 {
			return freezing(20, 4, 60, 1)(sent, latency)
		}
		return latency + max(0, 4-rate*(sent-20))
	}
}

// requestsOf returns a minute of requests, which time out after 10 s.
func requestsOf(rate int, healthy func(float64) float64, shape incidentShape) (all []Probe) {
	duration := func(seconds float64) time.Duration { return time.Duration(math.Round(seconds*1e6)) * time.Microsecond }
	for i := range 60 * rate {
		sent := float64(i) / float64(rate)
		latency := healthy(sent)
		if latency != failure {
			latency = shape.apply(sent, latency)
		}
		took := min(latency, 10)
		if latency == failure {
			took = 0.002
		}
		all = append(all, request(duration(sent), duration(sent+took), took != latency))
	}
	return all
}

// TestEveryLatencyWithEveryIncident requires the true downtime, to within 25%, of a log, a watch and a run.
func TestEveryLatencyWithEveryIncident(t *testing.T) {
	shapes := []incidentShape{
		{"none", 0, refusing(0, 0, 60, 0)},
		{"refuses", 4, refusing(20, 4, 60, 1)},
		{"refuses at the start", 4, refusing(0, 4, 60, 1)},
		{"refuses to the end", 6, refusing(54, 6, 60, 1)},
		{"flaps", 10, refusing(20, 1, 2, 10)},
		{"mostly down", 50, refusing(5, 50, 60, 1)},
		{"freezes", 4, freezing(20, 4, 60, 1)},
		{"freezes past the timeout", 14, freezing(20, 14, 60, 1)},
		{"freezes five times", 5, freezing(20, 1, 3, 5)},
		{"freezes, drains", 4, backlog(0.2)},
		{"freezes, never catches up", 4, backlog(0)},
	}
	replay := func(r Rule) func([]Probe) []Gap {
		return func(all []Probe) []Gap { return NewMeter(r, new(BlindSpots)).Replay(slices.Values(all), time.Minute) }
	}
	meters := map[string]func([]Probe) []Gap{
		"log":   func(all []Probe) []Gap { return observe(t, all).Gaps },
		"watch": replay(every10ms),
		"run":   replay(RuleOfRun(every10ms.Cadence)),
	}
	for seed := range testenv.Seeds[uint64](1, 5) {
		for name := range healthyServices(nil) {
			for _, shape := range shapes {
				all := requestsOf(100, healthyServices(rand.New(rand.NewPCG(seed, 0)))[name], shape)
				for kind, measure := range meters {
					gaps := outagesIn(measure(all))
					var total, until time.Duration
					for _, g := range gaps {
						if g.From < until {
							t.Errorf("seed %d, %s, %s, %s: the outages overlap at %v", seed, kind, name, shape.name, until)
						}
						total += g.Length()
						until = g.To
					}
					if math.Abs(total.Seconds()-shape.downtime) > shape.downtime/4 {
						t.Errorf("seed %d, %s, %s, %s: %v, want %g s: %s", seed, kind, name, shape.name, total, shape.downtime, describe(gaps))
					}
				}
			}
		}
	}
}

// TestHealthyLogs has services whose latency varies in ways that the test above lacks.
func TestHealthyLogs(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	for name, latency := range map[string]func(float64) float64{
		"a fast endpoint beside a slow one": func(sent float64) float64 {
			if sent == math.Trunc(sent) {
				return 0.003
			}
			return 1.2
		},
		"a growing backlog": func(sent float64) float64 {
			if r.IntN(50) == 0 {
				return r.Float64() * sent / 2.4
			}
			return sent / 8
		},
		"a slow last request": func(sent float64) float64 {
			if sent > 59.985 {
				return 3
			}
			return 0.005
		},
	} {
		all := requestsOf(100, latency, incidentShape{apply: refusing(0, 0, 60, 0)})
		if o := observe(t, all); len(o.Outages) > 0 {
			t.Errorf("%s: %s", name, describe(o.Gaps))
		}
	}
}

// TestUpperBoundsCoverEveryPause: a service that pauses all the time has a high floor, but a threshold must
// still see every pause.
func TestUpperBoundsCoverEveryPause(t *testing.T) {
	for seed := range testenv.SeedRange(20, 100) {
		probes := overloaded(rand.New(rand.NewPCG(seed, 0))).probe()
		gaps := NewMeter(every10ms, new(BlindSpots)).Replay(slices.Values(probes), length)
		var done []time.Duration
		for _, p := range probes {
			if p.Outcome == Succeeded && p.Done <= length && p.Done > 5*second {
				done = append(done, p.Done)
			}
		}
		slices.Sort(done)
		for i := 1; i < len(done); i++ {
			var bound time.Duration
			for _, g := range gaps {
				if g.span.From <= done[i] && g.span.To > done[i-1] {
					bound += g.Upper
				}
			}
			if pause := done[i] - done[i-1] - every10ms.Step; pause >= every10ms.MinLength && bound < pause {
				t.Fatalf("seed %d: the responses paused for %v at %v, but the upper bounds there add up to %v", seed, pause, done[i-1], bound)
			}
		}
	}
}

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
