package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"
)

// Traffic is a stream of requests that were not sent to measure outages. Unlike probes they have no
// schedule, so the [Rule] is derived from their spacing, and their long pauses are blind spots.
type Traffic struct {
	Requests iter.Seq[Probe] // in the order of Sent; it is iterated several times
	Deadline time.Duration   // no outage is shorter
	// Precision is the unit to which the timestamps were rounded, or 0.
	Precision time.Duration
	// OmitsFailures means that failed requests are missing, so that every long gap is an outage.
	OmitsFailures bool
	// OwnZero means that the load began with Head, and EndsEarly that the requests of Tail are missing whatever their result.
	OwnZero, EndsEarly bool
	// Head is the time from the start of the measured period until the first request, and Tail is the time from
	// the last response until its end.
	Head, Tail Outage
	Faults     []Outage // see [Rule]
	// Spacing, if not 0, replaces the ordinary pause between send times. Idle are the periods, sorted and disjoint, that
	// are no part of any pause, because the clients had nothing to ask for. Both keep bursts from raising the floor.
	Spacing time.Duration
	Idle    []Outage
}

// Observations are the gaps of a [Traffic].
type Observations struct {
	Gaps []Gap
	// Unobserved are the unusually long periods in which no request was in flight.
	Unobserved []Outage
	Resolution time.Duration // the spacing of the requests
	Shortest   time.Duration // see [Rule.Shortest]
	Floor      time.Duration // see [Meter.Floor]
}

const (
	// minRequests is the number of requests that are needed to estimate their spacing.
	minRequests = 3
	// retryPause is how long a client may wait after an error and still be observing the service.
	retryPause = time.Second
)

// MaxIdle is how long a stream with the given spacing may have no request in flight and still be observing
// the service.
func MaxIdle(spacing time.Duration) time.Duration { return max(5*spacing, spacing+retryPause) }

// MaxIdleAtEnd is [MaxIdle] for the ends of the measured period. The rounding of timestamps widens the spacing, but
// cannot lengthen an end by more than its unit.
func MaxIdleAtEnd(spacing, precision time.Duration) time.Duration {
	return MaxIdle(max(0, spacing-precision)) + precision
}

// Observe finds the gaps. ok is false if there are too few requests.
func (t Traffic) Observe() (o Observations, ok bool) {
	var sends sendPauses
	var last Probe
	n := 0
	for r := range t.Requests {
		if n++; n > 1 {
			sends.addBetween(last, r)
		}
		last = r
	}
	if n < minRequests {
		return o, false
	}
	spacing := max(cmp.Or(t.Spacing, sends.spacing()), t.Precision, 1)
	rule := Rule{Period: spacing, MinLength: t.Deadline, Precision: t.Precision, Faults: t.Faults}
	blind := BlindSpots{Stalls: t.Idle}
	m := NewMeter(rule, &blind)
	end := t.end(last.Sent)
	o.Gaps = m.Replay(t.withPauses(rule, &blind), end)
	o.Gaps = append(o.Gaps, drainOf(t.Requests, rule, end).gaps(m.Floor())...)
	o.Unobserved = blind.Unobserved
	o.Resolution = spacing
	o.Shortest = rule.Shortest()
	o.Floor = m.Floor()
	if t.Tail.Length() > MaxIdleAtEnd(spacing, t.Precision) {
		tail := Gap{Outage: t.Tail, Upper: t.Tail.Length() + spacing, span: t.Tail}
		if t.OmitsFailures && !t.EndsEarly {
			tail.Lower = max(0, tail.Length()-spacing)
			tail.Censored = true
		} else {
			tail.Verdict = Unobserved
			o.Unobserved = append(o.Unobserved, t.Tail)
		}
		o.Gaps = append(o.Gaps, tail)
	}
	return o, true
}

// sendPauses collects the pauses between send times.
type sendPauses struct {
	stretches
	served     []time.Duration // the longest pause of each complete stretch that has a success
	hasSuccess bool            // of the current stretch
}

func (s *sendPauses) addBetween(previous, next Probe) {
	s.hasSuccess = s.hasSuccess || previous.Outcome == Succeeded
	if complete := s.add(next.Sent - previous.Sent); complete && s.hasSuccess {
		s.served = append(s.served, s.longest[len(s.longest)-1])
		s.hasSuccess = false
	}
}

// spacing returns the ordinary pause. A closed loop sends nothing while it hangs, which must not make the resolution
// coarser even if that is in most of a few stretches. It sends faster while it is refused, which must not make it finer.
func (s *sendPauses) spacing() time.Duration {
	switch {
	case !s.enough() || len(s.longest) >= fewStretches:
		return cmp.Or(s.ordinary(fewStretches), Median(s.first))
	case len(s.served) == 0:
		return slices.Min(s.longest)
	}
	return min(slices.Min(s.served), Median(s.longest)) // the only stretch with a success may also have a hang
}

// withPauses returns the requests, and adds their pauses to blind. If the log omits failures, a failed request
// fills each pause instead.
func (t Traffic) withPauses(rule Rule, blind *BlindSpots) iter.Seq[Probe] {
	spacing := rule.Period
	maxHead := MaxIdleAtEnd(spacing, t.Precision)
	if t.OwnZero && t.OmitsFailures { // the start is exact, so the head is a pause like any other
		maxHead = min(maxHead, rule.Shortest())
	}
	return func(yield func(Probe) bool) {
		if t.Head.Length() > maxHead {
			first := Probe{Sent: t.Head.From, Done: t.Head.To, Outcome: Failed}
			if !t.OmitsFailures {
				first = Probe{Sent: t.Head.From, Done: t.Head.From, Outcome: Unsent}
				blind.Unobserved = append(blind.Unobserved, t.Head)
			}
			if !yield(first) {
				return
			}
		}
		due, busyUntil := never, -never
		for r := range t.Requests {
			idle := Outage{From: busyUntil, To: r.Sent}
			switch omitted := (Probe{Sent: max(due, busyUntil), Done: r.Sent, Outcome: Failed}); {
			case r.Sent <= omitted.Sent:
			case t.OmitsFailures:
				if !yield(omitted) {
					return
				}
			case idle.Length() > MaxIdle(spacing):
				blind.Unobserved = append(blind.Unobserved, idle)
			}
			due = r.Sent + spacing
			busyUntil = max(busyUntil, r.Done)
			if !yield(r) {
				return
			}
		}
	}
}

// end returns when the [drain] begins. That is when the last request is sent, unless the clients were stuck then:
// a request failed, or several got no response.
func (t Traffic) end(lastSent time.Duration) time.Duration {
	answered := -never // the last response before lastSent
	next := never      // the first one after it
	var stuck struct { // the requests that were sent since answered
		n      int
		failed bool
		until  time.Duration
	}
	for r := range t.Requests {
		switch {
		case r.Outcome == Succeeded && r.Done <= lastSent && r.Done >= answered:
			answered = r.Done
			stuck.n, stuck.failed, stuck.until = 0, false, lastSent
		case r.Sent >= answered:
			stuck.n++
			stuck.failed = stuck.failed || r.Outcome == Failed
			stuck.until = max(stuck.until, r.Done)
		}
		if r.Outcome == Succeeded && r.Done > lastSent {
			next = min(next, r.Done)
		}
	}
	if stuck.failed || stuck.n > 1 {
		return min(next, stuck.until)
	}
	return lastSent
}
