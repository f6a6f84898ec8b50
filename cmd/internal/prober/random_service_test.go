package prober

import (
	"math/rand/v2"
	"time"

	"nines/bench"
	"nines/results/measure/outage"
)

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// randomService returns a service with the given number of outages, or more if it flaps. A clean service has
// a constant latency, no errors, and recovers at once.
func randomService(random *rand.Rand, outages int, clean bool) *service {
	span := func(from, to time.Duration) time.Duration { return from + time.Duration(random.Int64N(int64(to-from))) }
	sometimes := func(oneIn int) bool { return !clean && random.IntN(oneIn) == 0 }
	s := &service{
		nodes: pick(random, 1, 1, 2, 3), connections: pick(random, 20, 64), rate: pick(random, 10., 25, 50, 100, 100, 200),
		latency: pick(random, ms, 5*ms, 20*ms, 60*ms),
	}
	s.readOnly = s.nodes == 1 && random.IntN(2) == 0
	if sometimes(8) {
		s.latency = span(200*ms, 1500*ms)
	}
	if sometimes(3) {
		s.jitter = pick(random, 20*ms, 100*ms, 300*ms)
	}
	if sometimes(5) {
		s.stragglers = 1. / 70
	}
	switch {
	case sometimes(10):
		s.latency, s.cacheHits = max(s.latency, 400*ms), 0.04
	case sometimes(10):
		s.latency, s.spread = 80*ms, 1
	case sometimes(10):
		s.batch = 200 * ms
	}
	s.rate = SustainableRate(s, s.rate, s.latency+(s.jitter+s.batch)/2) // as a watch does

	// No outage is so short that the probes of one kind could miss it.
	shortest := max(300*ms, time.Duration(10*float64(s.nodes)/s.rate*float64(time.Second)))
	now := span(2*time.Second, 3*time.Second) + 2*s.latency + shortest
	add := func(i incident, length, rest time.Duration) {
		i.Outage = outage.Outage{From: now, To: now + length}
		s.incidents, now = append(s.incidents, i), now+length+rest
	}
	if outages > 0 && sometimes(20) { // the watch begins during an incident
		now = 0
		add(incident{shape: refuse}, shortest+span(0, 3*time.Second), 3*time.Second+2*s.latency+shortest)
	}
	if outages > 0 && sometimes(3) {
		length := span(5*time.Second, 7*time.Second)
		add(incident{shape: slowdown, extra: span(150*ms, 1500*ms), slowFor: length}, length, 2*time.Second)
		if i := &s.incidents[0]; i.extra < 700*ms {
			i.logins = length % 4
		}
	}
	for range outages {
		i, length := incident{shape: pick(random, refuse, refuse, hang, freeze)}, shortest+span(0, 3*time.Second)
		switch scope := random.IntN(5); {
		case scope == 0 && !s.readOnly:
			i.kind = bench.Write
		case scope == 1 && s.nodes > 1:
			i.node = "n2"
		case sometimes(5):
			i.shape = silence
		}
		switch {
		case sometimes(12):
			length = 12 * time.Second // probes time out
		case sometimes(5): // a cold cache
			i.extra, i.slowFor = span(200*ms, 1500*ms), span(3*time.Second, 5*time.Second)
		case i.shape == freeze && sometimes(8): // it takes long to catch up
			i.extra, i.slowFor, i.backlog = length*9/10, 9*length, true
		case i.shape == hang && sometimes(2):
			load := pick(random, 0.3, 0.5, 0.7)
			i.backlog, i.extra, i.slowFor = true, time.Duration(load*float64(length)), time.Duration(load/(1-load)*float64(length))
		case i.shape != silence && sometimes(5): // flapping
			length = shortest + span(0, 500*ms)
			for range 3 {
				add(i, length, shortest+2*(s.latency+s.jitter))
			}
		}
		add(i, length, i.slowFor+i.extra+2*(s.latency+shortest)+time.Second)
	}
	s.length = max(now, 12*time.Second)
	if outages > 0 && sometimes(20) { // the service never recovers
		now = s.length
		add(incident{shape: pick(random, refuse, freeze)}, time.Hour, 0)
		s.length += shortest + s.latency + span(0, 3*time.Second)
	}
	if sometimes(3) {
		s.errors, s.errorsHang = pick(random, 0.02, 0.1, 0.3, 0.5), random.IntN(3) == 0
		s.errorsIn = outage.Outage{To: s.length}
		if outages > 0 { // a healthy service does not change
			s.errorsIn.From = pick(random, 0, span(0, s.length/2))
		} else if s.errorsHang { // nor does it hold so many connections that its clients get no response at all
			s.errors = 0.02
		}
	}
	for at := span(0, s.length); at < s.length-3*time.Second && sometimes(4); at += span(3*time.Second, s.length) {
		s.pauses = append(s.pauses, outage.Outage{From: at, To: at + span(100*ms, 2500*ms)})
	}
	return s
}
