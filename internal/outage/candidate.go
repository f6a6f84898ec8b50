package outage

import (
	"math"
	"time"
)

// missed summarizes consecutive probes of which none has succeeded.
type missed struct {
	first, latest          time.Duration // when the first and the last of them were due to be sent
	sent, unsent, inFlight int
	firstWait, longestWait time.Duration // of the first probe, and of those that failed
	run, longestRun        failures
}

// failures are consecutive failed probes.
type failures struct {
	n        int
	from, to time.Duration // the send times of the first and the last
	wait     time.Duration // of the first
}

func (m *missed) add(p Probe) {
	if m.latest = p.Sent; m.sent+m.unsent == 0 {
		if m.first, m.firstWait = p.Sent, p.latency(); p.Outcome == inFlight {
			m.firstWait = math.MaxInt64
		}
	}
	switch p.Outcome {
	case Unsent:
		m.unsent++
	case inFlight:
		m.sent, m.inFlight, m.run = m.sent+1, m.inFlight+1, failures{}
	default:
		if m.run.n == 0 {
			m.run.from, m.run.wait = p.Sent, p.latency()
		}
		m.sent, m.run.n, m.run.to, m.longestWait = m.sent+1, m.run.n+1, p.Sent, max(m.longestWait, p.latency())
		if m.run.n > m.longestRun.n {
			m.longestRun = m.run
		}
	}
}

// A candidate is a step between two successes, with what is needed to judge it.
type candidate struct {
	last, next Probe // next has no outcome if the step has not ended
	missed           // the probes in between
	later      int   // the probes that were sent after next, and before it completed
	overtaken  int   // the probes before last that were still in flight when next completed

	held             time.Duration // the highest latency of the probes of the gap that have succeeded
	plateau          plateau
	before, after    noise
	fastest, slowest time.Duration // the extremes of the recent latencies before the gap
	latencyAfter     time.Duration // the lowest latency from next until the first probe that was sent after the gap
	resumed          bool          // that probe has succeeded
	highestAfter     time.Duration // the highest latency since then
	complete         bool          // enough steps have followed
}

// answered records the success of a probe, which may have been sent during the gap.
func (c *candidate) answered(p Probe, r Rule) {
	if p.Sent < c.first || p.Sent >= c.next.Done || !c.listening(p.Done, r) {
		return
	}
	if c.plateau.add(p); p.Sent < c.next.Sent {
		c.held = max(c.held, p.latency())
	}
}

// A plateau tells whether the probes of a gap took equally long, as when each of them opens a connection over
// a slow network. Probes that wait for the end of an outage take less time the later they were sent.
type plateau struct {
	earliest     Probe
	later, equal int
}

func (l *plateau) add(p Probe) {
	if l.earliest.Outcome != Succeeded || p.Sent < l.earliest.Sent {
		*l = plateau{earliest: p}
	} else if l.later++; (p.latency() - l.earliest.latency()).Abs() < (p.Sent-l.earliest.Sent)/20 {
		l.equal++
	}
}

// latency returns the latency that over a third of the probes had, or 0.
func (l *plateau) latency() time.Duration {
	if l.equal < 2 || 3*l.equal <= l.later {
		return 0
	}
	return l.earliest.latency()
}

// deadline is when the candidate is judged even if too few successes have followed it.
func (c *candidate) deadline(r Rule) time.Duration {
	return c.next.Done + (c.next.Done - c.last.Sent) + maxFloor*r.Period
}

// listening reports whether what happens at a time still counts for the candidate.
func (c *candidate) listening(at time.Duration, r Rule) bool {
	return !c.complete && at <= c.deadline(r)
}

func (c *candidate) ready(now time.Duration, r Rule) bool {
	return c.complete && now >= c.next.Done || now > c.deadline(r)
}

// follow records a later step. A short gap needs more of them than a long one, because fewer errors or
// less jitter, which may have begun with it, can account for it.
func (c *candidate) follow(step *candidate, r Rule) {
	switch {
	case !c.listening(step.next.Done, r):
		return
	case c.resumed:
		if c.after.add(step, r); step.next.latency() < 2*c.latencyAfter { // a slower one belongs to another gap
			c.highestAfter = max(c.highestAfter, step.next.latency())
		}
	default:
		sent := step.next.Sent
		if c.resumed = sent >= c.next.Done; c.resumed && step.inFlight > 0 { // the probes that it overtook waited longer
			sent = max(c.next.Done, step.first)
		}
		c.latencyAfter = min(c.latencyAfter, step.next.Done-sent)
	}
	rounds := (c.next.Done - c.first - max(c.last.latency(), c.latencyAfter)) / r.Period
	c.complete = c.resumed && c.after.steps >= int(maxFloor/max(rounds, minRounds))
}

// paused reports whether the responses paused. They do not if a quick probe merely overtakes slow ones.
func (c *candidate) paused(r Rule) bool { return c.next.Done-c.last.Done > r.Threshold }
