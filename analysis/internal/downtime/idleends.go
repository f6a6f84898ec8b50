package downtime

import (
	"time"

	"nines/bench"
	"nines/results/measure/outage"
)

// idleEnds are the times at the ends of the measured period in which a file has no request.
type idleEnds struct {
	head, tail outage.Outage
	skipped    int  // the rows that could not be read
	mayHang    bool // they include the last requests, which may have waited for any time
}

// missingAround returns the times before the first request of a stream, and after its last, that the requests which the
// file lacks may have filled. Between requests, they leave a pause.
func (e idleEnds) missingAround(stream outage.Traffic, maxIdle time.Duration) (before, after outage.Outage) {
	before, after = e.skippedAround(stream)
	if !stream.OmitsFailures {
		return before, after
	}
	head, tail := e.omittedAround(stream, maxIdle)
	return longer(before, head), longer(after, tail)
}

// skippedAround returns the times at the ends of a stream that the skipped rows may have filled.
func (e idleEnds) skippedAround(stream outage.Traffic) (before, after outage.Outage) {
	if e.skipped == 0 {
		return before, after
	}
	first, last, n := bench.Never, -bench.Never, 0
	for r := range stream.Requests {
		first = min(first, r.Sent)
		last = max(last, r.Sent)
		n++
	}
	most := time.Duration(min(float64(last-first)/float64(n)*float64(e.skipped), float64(e.tail.To)))
	return outage.Outage{From: max(0, first-most), To: first}, outage.Outage{From: last, To: min(last+most, e.tail.To)}
}

// omittedAround returns the long times at the ends of a file in which it has only requests of other streams. In a log
// that omits failures, the requests of this stream may have failed then, or not have been sent.
func (e idleEnds) omittedAround(stream outage.Traffic, maxIdle time.Duration) (before, after outage.Outage) {
	first, last := bench.Never, -bench.Never
	for r := range stream.Requests {
		first = min(first, r.Sent)
		last = max(last, r.Done)
	}
	if first-e.head.To > maxIdle {
		before = outage.Outage{To: first}
	}
	if min(e.tail.From, e.tail.To)-last > maxIdle {
		after = outage.Outage{From: last, To: e.tail.To}
	}
	return before, after
}

func longer(a, b outage.Outage) outage.Outage {
	if b.Length() > a.Length() {
		return b
	}
	return a
}

// hiddenIn returns the outages that the times of [idleEnds.missingAround] may hide. A long idle end is a gap already.
func (e idleEnds) hiddenIn(before, after outage.Outage, seen *outage.Observations, maxIdle time.Duration) (gaps []outage.Gap) {
	if e.head.Length() > maxIdle {
		before.From = max(before.From, e.head.To)
	}
	if e.tail.Length() > maxIdle {
		after.To = min(after.To, e.tail.From)
	}
	add := func(o outage.Outage) {
		gaps = append(gaps, outage.Gap{Outage: o, Upper: o.Length(), Verdict: outage.Unobserved})
	}
	if before.Length() > seen.Shortest {
		add(before)
	}
	if e.mayEndInOutage(after, seen) {
		add(after)
	}
	return gaps
}

// mayEndInOutage reports whether the missing requests can be an outage after the last request of a stream.
func (e idleEnds) mayEndInOutage(after outage.Outage, seen *outage.Observations) bool {
	return after.Length() > seen.Shortest || e.mayHang && after.Length() > 0
}
