package outage

import (
	"slices"
	"time"
)

// recent holds the last latencies of a view.
type recent struct {
	ring [21]time.Duration
	n    int
}

func (r *recent) add(d time.Duration) {
	r.ring[r.n%len(r.ring)] = d
	r.n++
}

func (r *recent) median() time.Duration { return Median(r.ring[:min(r.n, len(r.ring))]) }

func (r *recent) longest() time.Duration { return slices.Max(r.ring[:]) }

// latencies are what a meter knows about the latencies of all successes.
type latencies struct {
	first   []time.Duration // of the first successes, which may have had to connect
	settled time.Duration   // the usual latency after the first stretches
	highest time.Duration
	resumed recent // of the requests that were sent after the first response, which cannot have waited for it
}

func (l *latencies) add(d time.Duration) {
	const firstSuccesses = 50
	if len(l.first) < firstSuccesses {
		l.first = append(l.first, d)
	}
	l.highest = max(l.highest, d)
}

// unsettledLatency returns the usual latency of a stream that has ended after only a few successes.
func (m *Meter) unsettledLatency() time.Duration {
	usual := m.responses.latencies.median()
	beganInOutage := m.lastSilence.initial && m.lastSilence.failed > 0
	if beganInOutage { // most successes may have waited for its end, and the latest has waited least
		return min(usual, m.latest.latency())
	}
	if m.lastSilence.initial && m.latencies.resumed.n > 0 {
		return min(usual, m.latencies.resumed.median())
	}
	return usual
}

// hopeless returns the time after which a probe in flight is taken for lost.
func (m *Meter) hopeless() time.Duration {
	return min(m.latencies.highest, Factor*m.sends.latencies.median()+time.Second)
}

// untilResponses returns how long after the start of a stream its responses reach their usual rate, as far as a
// pause is concerned. The first requests are also slow if the stream begins in an outage, which must not excuse
// that outage.
func (m *Meter) untilResponses(p pause) time.Duration {
	first := Median(m.latencies.first)
	switch {
	case p.initial:
		return m.latencies.settled
	case m.Watch: // it has connected before, so only the service can have made the first requests slower
		return min(first, m.latencies.settled)
	}
	return first
}

// Median returns the middle value, the lower of the two middle values, or 0 if there is none.
func Median(values []time.Duration) time.Duration {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[(len(values)-1)/2]
}
