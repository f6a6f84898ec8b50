package outage

import "time"

// A pause is the time between two consecutive successes in one view.
type pause struct {
	Outage
	attempts
	bySendTime bool
	initial    bool          // no success precedes it
	ordinary   time.Duration // of its view
	latency    time.Duration // the usual latency before it
	delay      time.Duration // see [pause.span]
	resumed    time.Duration // when the success that ended it was sent
	idle       time.Duration // the time at its end in which no request was observing the service
	// failureRate is how likely each of its probes was to fail by chance.
	failureRate float64

	// For a pause between responses:
	latest    Outage        // when the success that was sent last before it was in flight
	expected  time.Duration // the latency of the successes around it
	scheduled bool          // see [Meter.markScheduled]
}

// span returns when the pause shows in the responses. Send times are delayed by the usual latency, so that
// both views, and all streams, show one incident at the same time.
func (p pause) span() Outage { return Outage{From: p.From + p.delay, To: p.To + p.delay} }

// sentFrom returns when the last success before the pause was sent.
func (p pause) sentFrom() time.Duration {
	if p.bySendTime || p.initial {
		return p.From
	}
	return p.latest.From
}

// mayBeOutage reports whether a pause is long enough to be an outage of a service that has no ordinary pauses.
func (m *Meter) mayBeOutage(p pause) bool { return p.Length()-m.Step >= m.Shortest() }

// attempts summarizes consecutive probes of which none has succeeded.
type attempts struct {
	sent, failed, unsent int
	canceled             int           // part of failed
	first, last          time.Duration // their send times
	until                time.Duration // the last completion
}

func (a *attempts) add(p Probe) {
	if p.Outcome == Unsent {
		a.unsent++
		return
	}
	if a.sent == 0 {
		a.first = p.Sent
		a.until = p.Sent
	}
	a.sent++
	a.last = p.Sent
	if p.Outcome == Canceled {
		a.canceled++
	}
	if p.Outcome == Failed || p.Outcome == Canceled {
		a.failed++
		a.until = max(a.until, p.Done)
	} else {
		a.until = never
	}
}

// pauseOf returns the pause of a view until a time. The attempts were made in it, before next was sent.
func (m *Meter) pauseOf(v *view, to time.Duration, a attempts, next Probe) pause {
	p := pause{
		From: v.last, To: to, Censored: next.Outcome != Succeeded,
		attempts:   a,
		bySendTime: v == &m.sends,
		initial:    !v.started,
		resumed:    next.Sent,
		latency:    m.sends.latencies.median(),
	}
	if p.bySendTime {
		p.until = p.last
	}
	if a.sent == 0 {
		p.first = next.Sent
	} else {
		p.idle = max(0, next.Sent-m.Period-min(p.until, next.Sent))
	}
	return p
}

// endFailures ends the current pause between send times with a success, or with the end of the stream.
func (m *Meter) endFailures(next Probe) {
	if next.Sent-m.sends.last > m.Noticeable() {
		p := m.pauseOf(&m.sends, next.Sent, m.failures, next)
		if unknown := p.unsent + p.canceled; unknown > 0 {
			p.idle = max(p.idle, p.Length()/time.Duration(p.sent+p.unsent)*time.Duration(unknown))
		}
		p.delay = min(p.latency, m.usualLatency(next))
		p.delay = max(p.delay, m.delayedUntil-p.From)
		if m.mayBeOutage(p) { // outages must not overlap
			m.delayedUntil = p.To + p.delay
		}
		p.failureRate = m.pastFailureRate(p)
		m.sends.pauses = append(m.sends.pauses, p)
	}
	m.failures = attempts{}
}

// usualLatency returns the latency of a success, or the usual one before the silence that it had to wait for. A wait
// for the end of an outage must not move a part of that outage into the time after it.
func (m *Meter) usualLatency(p Probe) time.Duration {
	if end := m.lastSilence.To; p.Sent < end && end <= p.Done {
		return min(p.latency(), m.lastSilence.latency)
	}
	return p.latency()
}

// silence returns the pause in the responses that next ends. Only probes that were sent after the latest
// success observe it: the service has passed over the earlier ones.
func (m *Meter) silence(id int, next Probe) pause {
	latency := m.latest.latency()
	if next.Outcome == Succeeded {
		latency = min(latency, next.latency())
	}
	sent := next.Sent
	if id < m.latestID { // a late response ends the pause, and all later probes are in it
		id = m.base + len(m.queue)
		next.Sent = next.Done
	}
	var a attempts
	if m.latestID < m.base {
		a = m.failures
	}
	for _, p := range m.queue[max(0, m.latestID+1-m.base) : id-m.base] {
		if p.Sent < next.Done {
			a.add(p)
		}
	}
	p := m.pauseOf(&m.responses, next.Done, a, next)
	p.latest = Outage{From: m.latest.Sent, To: m.latest.Done}
	p.expected = latency
	p.resumed = sent
	p.failureRate = m.pastFailureRate(p)
	if a.unsent > Factor*a.sent && m.lostBefore(p.From) > 2*a.sent { // those hold our connections
		p.idle = p.Length()
	}
	return p
}

// lostBefore counts the probes in flight that the service had passed over several latencies before a time.
func (m *Meter) lostBefore(at time.Duration) (n int) {
	sentBy := min(m.latest.Sent, at-Factor*m.sends.latencies.median())
	for _, p := range m.queue {
		if p.Sent < sentBy && p.Outcome == InFlight {
			n++
		}
	}
	return n
}

// silenceUntil returns the pause in the responses that is in progress at a time.
func (m *Meter) silenceUntil(now time.Duration) pause {
	return m.silence(m.base+len(m.queue), Probe{Sent: now, Done: now})
}

// minSilence returns the length below which a pause is only latency.
func (m *Meter) minSilence(p pause) time.Duration {
	if p.bySendTime || p.failed > 0 || Intersects(m.Elections, p.Outage) {
		return 0
	}
	return m.MinSilence
}

// longEnough reports whether the observed length of a pause exceeds the floor.
//
// The floor is at least three periods, because while only one node serves, two failed probes make such a pause.
// A silence without failures needs only two periods, in which every node has held a probe for a whole period. A trial
// that knows its faults counts those too, so that the downtime of a slow system depends less on the probe rate.
// A silence that the schedule of the probes explains still needs three.
func (m *Meter) longEnough(p pause, length time.Duration) bool {
	if m.minSilence(p) > 0 && len(m.Faults) > 0 && !p.scheduled {
		return length+m.Step > max(Factor*max(p.ordinary, m.Step), 2*m.Period)
	}
	return length > m.Rule.floor(p.ordinary) && length >= m.MinLength
}

// markScheduled marks the latest two silences if the schedule of the probes explains them. A node's probes alternate
// between reads and writes. While one node serves one kind and all other probes hang, a success therefore follows
// every two periods. A single such silence is no evidence of that.
func (m *Meter) markScheduled() {
	n := len(m.responses.pauses)
	if n < 2 {
		return
	}
	earlier, later := &m.responses.pauses[n-2], &m.responses.pauses[n-1]
	if earlier.To == later.From && m.endsOnSchedule(earlier) && m.endsOnSchedule(later) {
		earlier.scheduled = true
		later.scheduled = true
	}
}

// endsOnSchedule reports whether a silence ends with a probe that was sent two periods after the last success, and did
// not wait.
func (m *Meter) endsOnSchedule(p *pause) bool {
	spacing := p.resumed - p.latest.From
	waited := p.To-p.resumed >= m.Period
	return (spacing-2*m.Period).Abs() < m.Step/2 && !waited
}

// judge returns the gaps of a pause.
func (m *Meter) judge(p pause) (gaps []Gap) {
	if !m.Watch && p.sent > 0 && p.Length() > 2*m.Period { // no shorter one is an outage
		p.failureRate = m.history.failureRateAround(Outage{From: p.sentFrom() + 1, To: p.resumed}, p.sent)
	}
	for _, part := range m.divide(p) {
		gaps = append(gaps, m.judgePart(part)...)
	}
	return gaps
}

// judgePart returns the gap of a pause in which no stream had a success. If a blind spot hides a part of it, it also
// returns the outages in the other parts.
func (m *Meter) judgePart(p pause) (gaps []Gap) {
	minSilence := m.minSilence(p)
	if p.Length() < minSilence {
		if !p.initial && p.To > 0 { // the wait for the first response is no pause of the service
			m.excused = max(m.excused, p.Length())
		}
		return nil
	}
	if p.initial && p.bySendTime {
		p.delay = m.latencies.settled
	}
	if Overlap(m.blind.Stalls, p.latest) > 0 { // the stall has prolonged the recent latencies
		p.expected = min(p.expected, m.latencies.settled)
		p.latency = min(p.latency, m.latencies.settled)
	}
	if m.ended {
		p.delay = min(p.delay, m.end-p.To)
	}
	whole := Gap{Outage: p.Outage, BySendTime: p.bySendTime, span: p.span(), delay: p.delay}
	whole.From += m.Step
	if !p.bySendTime {
		whole.From = max(whole.From, m.start+m.untilResponses(p))
	}
	margin := max(m.Period, 2*p.ordinary-m.Period) // an ordinary pause may adjoin each end
	floor := m.Rule.floor(p.ordinary)

	seen := whole.Outage
	seen.From = max(seen.From, p.first+p.expected)
	seen.Censored = seen.Censored || p.initial && m.Watch
	if p.initial && !m.Watch && p.failed == 0 { // the clients may still have been connecting
		seen.From = seen.To
	}
	hidden := m.blind.Hides(whole.Outage)
	byChance := m.byChance(p)
	var waited time.Duration
	for _, part := range m.blind.Remove(seen, 0) {
		unobserved := m.unobserved(p, part)
		reconnect, reconnects := m.blind.reconnecting(part, p.resumed+m.Period)
		length := part.Length() - max(unobserved, reconnect)
		waited = max(waited, length)
		if !byChance && m.longEnough(p, length) && p.Length()-unobserved >= minSilence {
			g := whole
			g.Outage = part
			g.From += p.delay
			g.To += p.delay
			g.Censored = part.Censored || hidden
			g.Lower = max(0, part.Length()-max(unobserved, reconnects)-margin)
			g.Upper = part.Length() + margin
			gaps = append(gaps, g)
		}
	}

	whole.Upper = whole.Length() + margin
	if m.Step == 0 { // no spacing was subtracted
		whole.Upper += m.Precision - m.Period
	}
	switch {
	case len(gaps) > 0 && !hidden:
		gaps[0].PartlyUnobserved = whole.Length()-gaps[0].Length() > margin // as when nines sent its requests late
		gaps[0].Upper = whole.Upper
		return gaps
	case whole.Length() < m.MinLength && waited > floor && !p.bySendTime:
		whole.Verdict = Short
	case whole.Length() < m.MinLength:
		return nil
	case whole.Length() > floor && !byChance || hidden:
		whole.Verdict = Unobserved
	case byChance || p.failed+p.unsent > 0 || waited >= m.MinLength || Overlap(m.blind.Stalls, whole.Outage) > 0:
		whole.Verdict = Ordinary
		whole.Upper = whole.Length() + m.Step
	default:
		whole.Verdict = Idle
		whole.Upper = whole.Length() + m.Step
	}
	if !hidden {
		whole.From += p.delay
		whole.To += p.delay
	}
	return append(gaps, whole)
}

// unobserved returns for how long nines was stalled or sent nothing in a part of a pause. The responses to what
// it did not send are missing one latency later.
func (m *Meter) unobserved(p pause, part Outage) time.Duration {
	stalled := Overlap(m.blind.Stalls, part)
	if !p.bySendTime {
		stalled = max(stalled, Overlap(m.blind.Stalls, Outage{From: part.From - p.latency, To: part.To - p.latency}))
	}
	if part.To == p.To {
		return max(stalled, p.idle)
	}
	return stalled
}
