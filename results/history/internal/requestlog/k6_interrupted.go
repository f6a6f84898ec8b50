package requestlog

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// k6 does not log a request that it interrupts, but it logs how much data each interrupted iteration
// transferred, and how many iterations were running in each second.

// maxUnanswered limits the interrupted iterations of a scenario that are remembered.
const maxUnanswered = 100_000

// A k6Ending is the end of an iteration, with the amounts of data that it transferred.
type k6Ending struct {
	line               int
	at, sent, received time.Duration
}

// ended records an iteration that may have been waiting for a response when it ended. One that sent nothing, or
// that received as much as a completed one, was not. If the iteration completed, its next row takes that back.
func (k *k6Requests) ended(s *k6Scenario) {
	e := s.ending
	if e.sent == 0 || e.received > 0 && e.received >= s.received.lowest() || len(s.unanswered) == maxUnanswered {
		return
	}
	r := k6Request{request: k.unlogged(s, e.at, bench.Unknown), line: e.line}
	if due := max(s.iterationEnd, s.requestEnd+s.pauses.high()-s.last.latency); s.requestEnd > 0 && s.iterationEnd > 0 && k.isOverdue(s, due, e.at) {
		r.latency = e.at - cmp.Or(s.redirectedAt, due)
	}
	s.unanswered = append(s.unanswered, r)
}

// isOverdue reports whether a scenario's silence from one time to another is longer than its iterations explain.
func (k *k6Requests) isOverdue(s *k6Scenario, from, to time.Duration) bool {
	return to-from > max(2*s.durations.high(), time.Second+k.rounding(to))
}

// concurrency estimates how many iterations were making progress when the last ones completed, by Little's law.
func (k *k6Requests) concurrency(s *k6Scenario) float64 {
	span, rounding := s.iterationEnd-s.ends.lowest(), k.rounding(s.iterationEnd)
	if rounding == time.Second && span <= rounding && s.ends.n > s.ends.len() { // too short to measure in whole seconds
		return max(s.work[0], s.work[1]).Seconds()
	}
	if span += rounding / 2; span <= 0 {
		return 0
	}
	return float64(s.ends.len()-1) * s.durations.mean().Seconds() / span.Seconds()
}

// stalled reports whether a scenario fell silent because its requests hung. The alternative is that its load
// ended, and k6 waited for a few requests that had hung earlier, while the service responded to the others.
func (k *k6Requests) stalled(s *k6Scenario, overdue int) bool {
	hungEarlier := float64(s.activeAtResponse)
	for _, other := range k.scenarios {
		if !k.isOverdue(other, other.iterationEnd, s.iterationEnd) {
			hungEarlier -= k.concurrency(other)
		}
	}
	return overdue > 0 && (k.isOverdue(s, s.requestEnd, s.droppedAt) || float64(overdue)-max(0, hungEarlier) > max(1, k.concurrency(s))/2)
}

// finishRun adds the requests that have no row or were held back, and extends the run to the end of its test.
func (k *k6Requests) finishRun() error {
	stuck, waiting, silent, until := 0, 0, true, time.Duration(0)
	for _, s := range k.scenarios {
		if err := k.release(s, len(s.untimed)); err != nil {
			return err
		}
		overdue, end := 0, time.Duration(0)
		for _, r := range s.unanswered {
			if end = max(end, r.stamp, s.iterationEnd); r.latency > 0 {
				overdue++
			}
		}
		// A ramp-down interrupts iterations before the end, while the others go on.
		s.unanswered = slices.DeleteFunc(s.unanswered, func(r k6Request) bool { return r.latency == 0 && end-r.stamp > time.Second })
		stalled := k.stalled(s, overdue)
		surplus := overdue > 0 || float64(len(s.unanswered)) > 2*k.concurrency(s)+1 // more than any test interrupts
		for _, r := range s.unanswered {
			if surplus {
				until = max(until, r.stamp)
			}
			switch {
			case stalled && r.latency > 0:
				if _, err := k.add(r.line, r.request); err != nil {
					return err
				}
				stuck++
			case surplus && s.iterationEnd > 0:
				waiting++
			}
		}
		silent = silent && k.isOverdue(s, max(s.requestEnd, s.iterationEnd), k.activeUntil)
	}
	if k.activeUntil-k.iterationEnd > time.Second {
		until = max(until, k.activeUntil)
	}
	if silent && stuck+waiting == 0 {
		waiting = k.lastActive
	}
	if k.stuck, k.waiting, k.k6Run = k.stuck+stuck, k.waiting+waiting, newK6Run(); until > 0 {
		k.ends = append(k.ends, until)
	}
	return nil
}

func (k *k6Requests) noteIterations() {
	if k.timeouts > 0 {
		k.note("k6 logged %s that got no connection with a duration of 0: each is taken to have lasted as long as its iteration was late", humanize.Count(k.timeouts, "request"))
	}
	if k.stuck > 0 {
		k.note("k6 interrupted %s long after the last response, and logged no request for that time: each counts as one request that got no response", humanize.Count(k.stuck, "iteration"))
	}
	if k.Missing += k.waiting; k.waiting > 0 {
		k.note("k6 ended with %s that may have been waiting for a response: such a request has no row, so the error rate may be too low, and a label that hung shows no outage", humanize.Count(k.waiting, "unfinished iteration"))
	}
}
