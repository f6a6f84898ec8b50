package validity

import (
	"fmt"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/humanize"
)

// backpressure reports the requests that waited in the load generator for their node. They would have waited
// at the node otherwise, so it affects no value. ok is false if none waited.
func (t *trial) backpressure() (g Gate, ok bool) {
	waited := 0
	var longest time.Duration
	for s := range t.Requests.All {
		if s.Queued > 0 {
			waited++
			longest = max(longest, s.Queued)
		}
	}
	percent := func(n int) string { return humanize.Digits(100 * float64(n) / float64(t.Requests.Len())) }
	if waited == 0 {
		return Gate{}, false
	}
	saw := fmt.Sprintf("%s%% of the requests waited up to %s to be sent, because their node had a backlog. Their latency includes the wait.",
		percent(waited), humanize.Millis(number.Millis(longest)))
	if n := countExpired(t.Requests); n > 0 {
		saw += fmt.Sprintf(" %s%% were dropped after half of their timeout.", percent(int(n)))
	}
	return warning("backpressure", longest <= t.Facts.Deadline, saw, "Lower "+rateToLower(&t.Facts)+", unless you want to measure overload."), true
}

// expired reports whether a request was dropped while it waited for its node.
func expired(s *bench.Sample) bool { return s.Outcome == bench.Dropped && s.Queued > 0 }

func countExpired(ops record.Ops) (n uint64) {
	for s := range ops.All {
		if expired(s) {
			n++
		}
	}
	return n
}

// offeredAt returns when the load generator sent a request, or queued it for its node.
func offeredAt(s *bench.Sample) time.Duration {
	if expired(s) {
		return s.Due
	}
	return s.Sent - s.Queued
}
