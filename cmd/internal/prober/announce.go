package prober

import (
	"slices"
	"time"

	"nines/results/measure/outage"
)

// minSilence is how long a stream without errors must be silent before that is announced.
const minSilence = 500 * time.Millisecond

// announce returns the outages that have begun since the last call. Reads, writes and nodes are
// announced only while the rest of their shard or of the service is up. The caller holds the lock.
func (t *tracker) announce() (begun []Outage) {
	// Look no further than the last probe and the last heartbeat: the time since then may turn out to be
	// a stall or a suspension of the prober.
	now := min(t.now(), t.lastDue+t.step, t.lastHeartbeat+heartbeatInterval)
	for _, s := range slices.Concat(t.shardStreams(), t.nodes) {
		if s.awaitsReport() {
			continue
		}
		gap, ok := s.openOutage(now)
		if !ok || s.sinceLast.cause == "" && gap.Length() < minSilence {
			continue
		}
		if s.whole != nil && (t.isDown(s.whole, now) || s.whole.last.Done < gap.From+s.Period) {
			continue
		}
		s.sinceLast.announced = true
		begun = append(begun, s.report(gap, t.describe(s, now)))
	}
	return begun
}

// isDown reports whether a stream is in an outage, or has only just recovered from one.
func (t *tracker) isDown(s *stream, now time.Duration) bool {
	_, open := s.Open(now)
	return open || s.awaitsReport() || len(s.counted) > 0 && now < s.counted[len(s.counted)-1].To+t.delay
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
