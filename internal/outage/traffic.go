package outage

import (
	"iter"
	"time"
)

// Traffic is a stream of requests that were not sent to measure outages. Unlike probes they have no
// schedule, so the [Rule] is derived from their spacing, and their pauses are blind spots.
type Traffic struct {
	Requests iter.Seq[Probe] // in the order of Sent; it is iterated twice
	Deadline time.Duration   // no outage is shorter
	// Precision is the unit to which the timestamps were rounded, or 0.
	Precision time.Duration
	// OmitsFailures means that failed requests are missing, so that every long gap is an outage.
	OmitsFailures bool
	// Tail is the time from the last response until the end of the measured period.
	Tail Outage
}

// Observations are the gaps of a [Traffic].
type Observations struct {
	// A gap lasts from the first request that failed or stalled until the service responds again.
	Gaps []Gap
	// Unobserved are the unusually long periods in which no request was in flight.
	Unobserved []Outage
	Resolution time.Duration // the largest error in the length of an outage
	Shortest   time.Duration // shorter outages may have been missed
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

// Observe finds the gaps. ok is false if there are too few requests.
func (t Traffic) Observe() (o Observations, ok bool) {
	p, ok := t.profile()
	if !ok {
		return o, false
	}
	o.Resolution, o.Shortest = max(p.spacing, t.Precision+p.mean), max(t.Deadline, 3*max(p.spacing, t.Precision)/2)
	maxIdle := MaxIdle(o.Resolution)
	// The rounding of timestamps widens the spacing, but cannot lengthen the tail by more than its unit.
	silentTail := t.Tail.Length() > min(maxIdle, 5*max(p.spacing-t.Precision, p.mean)+t.Precision+max(retryPause, p.spacing))
	if t.OmitsFailures {
		o.Shortest *= 2
		maxIdle = o.Shortest + p.mean
	}
	var (
		blind      BlindSpots
		unanswered [2]time.Duration // until when the last two of the requests since the last success waited
	)
	requests := func(yield func(Probe) bool) {
		busyUntil := p.first
		for r := range t.Requests {
			if idle := (Outage{From: busyUntil, To: r.Sent}); idle.Length() > maxIdle && !t.OmitsFailures {
				blind.Unobserved = append(blind.Unobserved, idle)
			} else if idle.Length() > maxIdle { // stand in for the first and the last request that the log omits
				from, to := idle.From+p.mean-min(p.mean, p.latency), idle.To-p.mean
				if !yield(Probe{from, from, Failed}) || !yield(Probe{to, idle.To, Failed}) {
					return
				}
			}
			if r.Outcome == Succeeded {
				clear(unanswered[:])
			} else {
				unanswered = [2]time.Duration{max(unanswered[0], min(unanswered[1], r.Done)), max(unanswered[1], r.Done)}
			}
			if busyUntil = max(busyUntil, r.Done); !yield(r) {
				return
			}
		}
	}
	rule := Rule{Cadence: Cadence{Period: o.Resolution, Probes: 1}, Threshold: o.Shortest}
	o.Gaps, o.Unobserved = NewMeter(rule, &blind).Replay(requests, p.last+1), blind.Unobserved
	for i := range o.Gaps {
		g := &o.Gaps[i]
		if g.Verdict == Down && g.Censored && g.To >= p.last { // the service never responded again, and one lost request does not explain it
			g.Lower = max(g.Lower, min(g.To, unanswered[0])-g.From-o.Resolution)
		}
		g.Censored = g.Censored || g.Verdict == Down && blind.Hides(Outage{From: g.From - g.latency - 1, To: g.From})
		g.From, g.To, g.Upper = g.From-g.latency, g.To-g.latency, max(g.Upper, g.Length()+t.Precision)
		if g.Verdict == Down && !g.Censored {
			o.Resolution = max(o.Resolution, g.ErrorBound())
		}
	}
	if silentTail {
		o.Gaps = append(o.Gaps, Gap{Outage: t.Tail, Upper: t.Tail.Length() + o.Resolution, Verdict: Unobserved})
		o.Unobserved = append(o.Unobserved, t.Tail)
	}
	return o, true
}
