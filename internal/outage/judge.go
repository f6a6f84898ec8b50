package outage

import "time"

// roundTrips is how many times the usual latency a request may take if it must connect and log in first.
const roundTrips = 10

// evidence is what a candidate shows about the service.
type evidence struct {
	*candidate
	Rule

	latencyBefore, low, high time.Duration // low and high are the extremes of the latencies before and after
	waitFloor, failureFloor  float64       // the noise floors, in rounds

	widest   Outage        // from the last success, whether or not probes followed it at once
	reported Outage        // from the first missed probe
	back     time.Duration // the earliest time at which the service may have been back, given its response
	stalled  time.Duration // for how long the prober was late after the first missed probe was due
	late     time.Duration // the same since the last success
}

func newEvidence(c *candidate, r Rule, blind *BlindSpots) evidence {
	e := evidence{candidate: c, Rule: r, latencyBefore: c.last.latency()}
	if c.last.Outcome != Succeeded {
		e.latencyBefore = c.latencyAfter
	}
	e.low, e.high = min(e.latencyBefore, c.latencyAfter), max(e.latencyBefore, c.latencyAfter, c.highestAfter)
	if login := c.plateau.latency(); login < roundTrips*c.latencyAfter {
		e.high = max(e.high, login)
	}
	e.waitFloor, e.failureFloor = c.before.floors(c.after)

	end := c.next.Done
	e.widest = Outage{From: c.last.Sent + e.low + r.Step, To: end, Censored: c.next.Outcome != Succeeded}
	from := max(e.widest.From, c.first+e.low)
	if pause := c.last.Done + r.Step; r.Step > 0 && (from-pause).Abs() < r.Period {
		from = pause // the pause in the responses says the same, within the resolution
	}
	e.reported = Outage{From: min(from, end), To: end, Censored: e.widest.Censored}
	e.back = end - e.high
	e.stalled, e.late = Overlap(blind.Stalls, Outage{From: c.first, To: end}), Overlap(blind.Stalls, Outage{From: c.last.Sent, To: end})
	return e
}

// judge returns the gap, or, if a part of it was not observed, the outages in the other parts and the gap.
func (c *candidate) judge(r Rule, blind *BlindSpots) (gaps []Gap) {
	e := newEvidence(c, r, blind)
	add := func(g Gap) {
		if g.latency, g.margin = e.low, g.Upper-g.Length(); g.To > 0 {
			gaps = append(gaps, g.Within(0, g.To))
		}
	}
	g := Gap{Outage: e.reported, Upper: e.upper(), Verdict: e.verdict()}
	if blind.Hides(e.widest) {
		g.Verdict = Unobserved
		for _, part := range blind.Remove(e.widest, 0) { // the service may have recovered between the parts
			part.From = max(part.From, g.From)
			if observed := part.Length() - Overlap(blind.Stalls, part); r.isLong(observed) && observed > e.rounds(e.waitFloor) {
				add(Gap{Outage: part, Lower: max(0, observed-(e.high-e.low)-e.margin()-r.Period), Upper: part.Length() + r.Period})
			}
		}
	}
	switch g.Verdict {
	case Down:
		g.Lower = e.lower()
	case Unobserved:
		g.Outage = e.widest
	}
	add(g)
	return gaps
}

func (e *evidence) rounds(n float64) time.Duration { return time.Duration(n * float64(e.Period)) }

func (e *evidence) margin() time.Duration { return e.rounds(e.waitFloor / 2) }

// nextWaited reports whether the probe that ended the gap was sent while the service was still down.
func (e *evidence) nextWaited() bool { return e.back-e.next.Sent > e.Period }

// wait is the lower estimate of the gap's length: the part that neither latency nor our own lag explains.
func (e *evidence) wait() time.Duration {
	return min(e.reported.Length(), e.back-e.first+e.Period) - e.stalled
}

// failing is the span of the longest run of failures.
func (e *evidence) failing() time.Duration { return e.longestRun.to - e.longestRun.from - e.stalled }

func (e *evidence) upper() time.Duration {
	upper := e.widest.Length() + e.Step + e.margin()
	if e.nextWaited() { // its latency after the wait is not known
		upper += max(0, e.slowest-e.low, e.low-e.fastest)
	}
	return max(e.reported.Length(), min(upper, e.next.Done-e.last.Sent))
}

// lower allows for an outage that began while the first probe was in flight.
func (e *evidence) lower() time.Duration {
	until := e.back
	if !e.nextWaited() { // the service may have been back since the probe before it
		until = min(until, e.latest)
	}
	byWait := until - e.first - min(e.firstWait, e.latencyBefore) - e.stalled - e.margin()
	byFailures := e.failing() - min(e.longestRun.wait, e.latencyBefore) - e.rounds(e.failureFloor/2)
	return max(0, min(max(byWait, byFailures), e.reported.Length()-e.Period))
}

// variation is the factor by which a latency may differ from an earlier one without meaning anything.
const variation = 1.25

func exceeds(d, latency time.Duration) bool { return float64(d) > variation*float64(latency) }

func (e *evidence) verdict() Verdict {
	// A pool that opens connections to a slow service leaves gaps of a round trip or two.
	slow := !e.isLong(e.wait()) || !exceeds(e.wait(), e.latencyBefore) || e.wait() <= 2*e.low
	failed := e.longestRun.n > 1 && e.isLong(min(e.reported.Length()-e.stalled, e.failing()+e.Period))
	usual := e.widest.Length() <= e.margin()
	switch {
	case !slow && e.waitIsSignificant(), failed && float64(e.longestRun.n) > e.failureFloor*float64(e.Probes):
		return Down
	case !e.isLong(e.widest.Length()) && e.isGap(e.wait()):
		return Short
	case !e.isLong(e.widest.Length()), usual && !failed && !exceeds(e.held, e.slowest) && e.unsent == 0 && !e.isLong(e.late):
		return Noise
	case (e.unsent > 0 || e.late > 0) && e.isLong(e.back-e.last.Sent):
		return Unobserved
	case !e.isLong(min(e.reported.Length(), e.next.Done-e.last.Done)): // no probe was due, or the service became faster
		return Noise
	case slow && !failed && !usual:
		return Slowdown
	}
	return Chance
}

// waitIsSignificant reports whether the wait is above the noise floor, and is backed by probes: one that
// waited for most of it and for ten latencies, or more unanswered ones than chance explains.
func (e *evidence) waitIsSignificant() bool {
	floor := e.waitFloor
	if e.held-e.high-e.stalled > e.slowest { // no jitter before the gap delayed a response that much
		floor, _ = e.after.floors(noise{})
	}
	unanswered, byChance := e.sent, floor*float64(e.Probes)
	if e.unsent > 0 { // the connections ran out, which the gap caused unless earlier probes held many of them
		unanswered, byChance = e.inFlight, 3*float64(e.overtaken)
	}
	if e.nextWaited() {
		unanswered += e.later
	}
	longWait := max(e.held, e.longestWait)-e.high-e.stalled > max(e.wait()/2, (roundTrips-1)*e.low)
	return e.wait() > e.rounds(floor) && (longWait || unanswered > 1 && float64(unanswered) > byChance && e.lower() > 0)
}
