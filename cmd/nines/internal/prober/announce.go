package prober

import (
	"slices"
	"time"

	"nines/internal/outage"
)

// minSilence is how long a stream without errors must be silent before that is announced.
const minSilence = 500 * time.Millisecond

// announce returns the outages that have begun since the last call. Reads, writes and nodes are
// announced only while the rest of the service is up. The caller holds the lock.
func (t *tracker) announce() (begun []Outage) {
	// Look no further than the last probe and the last heartbeat: the time since then may turn out to be
	// a stall or a suspension of the prober.
	now := min(t.now(), t.lastDue+t.cluster.Step, t.lastHeartbeat+heartbeatInterval)
	_, allDown := t.cluster.Open(now)
	allDown = allDown || t.cluster.awaitsReport() || len(t.full) > 0 && now < t.full[len(t.full)-1].To+t.delay
	for _, s := range t.streams() {
		if s.awaitsReport() {
			continue
		}
		gap, ok := s.openOutage(now)
		if !ok || s.sinceLast.cause == "" && gap.Length() < minSilence {
			continue
		}
		if s != t.cluster && (allDown || t.cluster.last.Done < gap.From+s.Period) {
			continue
		}
		s.sinceLast.announced = true
		begun = append(begun, s.report(gap, t.describe(s, now)))
	}
	return begun
}

// awaitsReport reports whether an outage of the stream was announced, and its end was not.
func (s *stream) awaitsReport() bool {
	return s.sinceLast.announced || slices.ContainsFunc(s.described, func(d description) bool { return d.announced })
}

// openOutage returns the outage that the stream is in. The meter does not know the usual latency until a service
// has responded, so the wait for a slow service's first response must not look like one.
func (s *stream) openOutage(now time.Duration) (outage.Gap, bool) {
	gap, ok := s.Open(now)
	starting := s.last.Outcome != outage.Succeeded && s.sinceLast.cause == "" && gap.Length() < 2*(s.last.Done-s.last.Sent)
	return gap, ok && !starting
}
