package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"
)

// A Probe is one request.
type Probe struct {
	Sent, Done time.Duration
	Outcome    Outcome
}

// An Outcome is what became of a probe.
type Outcome uint8

// The outcomes.
const (
	inFlight Outcome = iota
	Succeeded
	Failed
	Unsent // the prober had no connection or session for it, so it says nothing about the service
)

func (p Probe) latency() time.Duration { return p.Done - p.Sent }

// A Meter finds the gaps of one stream of probes. Its memory depends only on the probes in flight.
//
// A success counts only if no probe that was sent later has succeeded already. Otherwise it was overtaken,
// and is a late response that says nothing new. The time between two successes that count is a step, and
// a long step is a gap.
type Meter struct {
	Rule
	blind *BlindSpots

	last      Probe   // the latest success that counts; before the first, only its Sent is set
	missed    missed  // the probes that were sent after last, up to the first of probes
	probes    []Probe // the other probes that were sent after last
	base      int     // the ID of probes[0]
	overtaken int     // the probes in flight that were sent before last
	usual     noise
	// latencies leaves out the probes that were sent before delayedUntil, the end of an unusual gap.
	latencies    recentRange
	delayedUntil time.Duration

	pending []*candidate // the gaps that have ended and were not judged yet, oldest first
	held    *Gap         // the latest judged gap, while a later one may turn out to continue it
	ended   bool
}

// NewMeter returns a meter. The caller may add to blind at any time: see [Meter.Take].
func NewMeter(r Rule, blind *BlindSpots) *Meter { return &Meter{Rule: r, blind: blind} }

// Sent records that a probe is sent, and returns its ID. Calls must be in the order of their times. The
// service is assumed to have been up until the first probe.
func (m *Meter) Sent(at time.Duration) (id int) {
	if id = m.base + len(m.probes); id == 0 {
		m.last, m.delayedUntil = Probe{Sent: at - m.Step, Done: at - m.Step}, at
	}
	m.probes = append(m.probes, Probe{Sent: at})
	return id
}

// Done records the outcome of a probe, and reports whether it is a success that counts. Calls must be in
// the order of their times.
func (m *Meter) Done(id int, p Probe) (counts bool) {
	if m.ended {
		return false
	}
	if id < m.base {
		m.overtaken--
	} else if m.probes[id-m.base], counts = p, p.Outcome == Succeeded; counts {
		m.step(id - m.base)
	}
	if p.Outcome == Succeeded {
		for _, c := range m.pending {
			c.answered(p, m.Rule)
		}
		if p.Sent >= m.delayedUntil {
			m.latencies.add(p.latency())
		}
	}
	for len(m.probes) > 0 && m.probes[0].Outcome != inFlight {
		m.missed.add(m.probes[0])
		m.forget(1)
	}
	return counts
}

// step advances to the success probes[i].
func (m *Meter) step(i int) {
	c := m.candidate(i, m.probes[i])
	for _, earlier := range m.pending {
		earlier.follow(&c, m.Rule)
	}
	if max(c.next.Done-c.last.Done, c.next.Sent-c.last.Sent) > m.Threshold {
		if c.paused(m.Rule) && c.next.Done-c.first > c.slowest {
			m.delayedUntil = c.next.Done
		}
		gap := c
		for _, p := range m.probes[i+1:] {
			if p.Sent >= c.next.Done {
				break
			} else if p.Outcome != Unsent {
				gap.later++
			}
		}
		m.pending = append(m.pending, &gap)
	}
	m.usual.add(&c, m.Rule)
	m.last, m.overtaken, m.missed = c.next, m.overtaken+c.inFlight, missed{}
	m.forget(i + 1)
}

// forget drops the first n of m.probes.
func (m *Meter) forget(n int) {
	if m.base += n; n == len(m.probes) {
		m.probes = m.probes[:0] // keep the capacity
	} else {
		m.probes = m.probes[n:]
	}
}

// candidate returns the step from the last success to next, which follows the first n of m.probes.
func (m *Meter) candidate(n int, next Probe) candidate {
	c := candidate{last: m.last, next: next, missed: m.missed, overtaken: m.overtaken, before: m.usual, held: next.latency(), latencyAfter: next.latency()}
	c.fastest, c.slowest = m.latencies.extremes()
	for _, p := range m.probes[:n] {
		c.add(p)
	}
	if c.sent+c.unsent == 0 {
		c.first, c.latest = next.Sent, next.Sent
	}
	return c
}

// open returns the step that is in progress at now. ok is false unless it is a gap.
func (m *Meter) open(now time.Duration) (c candidate, ok bool) {
	if m.ended || m.base+len(m.probes) == 0 || now-m.last.Done <= m.Threshold {
		return c, false
	}
	n, _ := slices.BinarySearchFunc(m.probes, now, func(p Probe, at time.Duration) int { return cmp.Compare(p.Sent, at) })
	c = m.candidate(n, Probe{Sent: now, Done: now})
	c.latencyAfter = m.last.latency()
	return c, true
}

// Open returns the outage that is in progress at now, if any. It may still turn out to be a slowdown.
func (m *Meter) Open(now time.Duration) (Gap, bool) {
	if c, ok := m.open(now); ok {
		for _, g := range c.judge(m.Rule, m.blind) {
			if g.Verdict == Down && g.To == now {
				return g, true
			}
		}
	}
	return Gap{}, false
}

// End ends the measured period. Later outcomes are ignored, and [Meter.Take] returns all remaining gaps.
func (m *Meter) End(at time.Duration) {
	if c, ok := m.open(at); ok {
		m.pending = append(m.pending, &c)
	}
	m.ended = true
}

// Unjudged returns the earliest gap that has ended and that [Meter.Take] has not returned. Its start is
// that of its earliest probe.
func (m *Meter) Unjudged() (Outage, bool) {
	switch {
	case m.held != nil:
		return Outage{From: m.held.To - m.held.Upper - m.held.latency, To: m.held.To}, true
	case len(m.pending) > 0:
		return Outage{From: m.pending[0].last.Sent, To: m.pending[0].next.Done}, true
	}
	return Outage{}, false
}

// Take returns the gaps that can be judged, each once. All outcomes and blind spots up to now must have
// been recorded. The gaps do not depend on when or how often Take is called.
func (m *Meter) Take(now time.Duration) (gaps []Gap) {
	release := func() {
		if m.held != nil {
			gaps, m.held = append(gaps, *m.held), nil
		}
	}
	for ; len(m.pending) > 0 && (m.ended || m.pending[0].ready(now, m.Rule)); m.pending = m.pending[1:] {
		c := m.pending[0]
		judged := c.judge(m.Rule, m.blind)
		for _, g := range judged {
			split := len(judged) > 1
			if m.held != nil && (!split || g.Verdict == Down) && m.held.absorb(&g) {
				continue
			}
			if g.Verdict != Down && !c.paused(m.Rule) { // it mattered only as a continuation
				continue
			}
			if release(); !split && g.Verdict != Noise && g.Verdict != Short {
				m.held = &g
			} else {
				gaps = append(gaps, g)
			}
		}
	}
	next := m.last.Sent + m.Step // the earliest probe of a future gap
	if len(m.pending) > 0 {
		next = m.pending[0].first
	}
	if m.held != nil && (m.ended || next >= m.held.To-m.held.latency) {
		release()
	}
	return gaps
}

// absorb reports whether the next gap is a continuation of g, and then extends g. That happens if a late
// response ended g, while the probes after it went unanswered.
func (g *Gap) absorb(next *Gap) bool {
	overlap := (g.To - g.latency) - (next.From - next.latency)
	if overlap <= 0 {
		return false
	}
	// Two outages that overlap only a little are separate: the service was briefly back.
	separate := next.Verdict == Down && overlap <= min(g.Length(), next.Length())/2
	if g.Verdict == Down && next.Verdict == Unobserved { // the probes that waited for g's end held all connections
		g.Upper = max(g.Upper, g.Length()+next.Upper-overlap)
	} else if !separate || g.Verdict != Down {
		g.Upper = max(g.Upper, next.To-g.From+g.margin)
	}
	if separate {
		*next = next.Within(min(g.To, next.From+overlap), next.To)
		return false
	}
	if next.Verdict == Down {
		g.Lower = max(g.Lower, next.Lower, g.Lower+next.Lower-overlap)
		g.To, g.Censored, g.Verdict = max(g.To, next.To), next.Censored, Down
	}
	return true
}

// Replay feeds recorded probes, in the order of their send times, and returns the gaps until end.
func (m *Meter) Replay(probes iter.Seq[Probe], end time.Duration) (gaps []Gap) {
	type completion struct {
		Probe
		id int
	}
	// Completions are sorted in batches. One that precedes the sending of some probe also precedes the
	// completions of all later probes.
	batch := make([]completion, 0, 256)
	flush := func(until time.Duration) {
		slices.SortFunc(batch, func(a, b completion) int {
			if a.Done != b.Done {
				return cmp.Compare(a.Done, b.Done)
			}
			return a.id - b.id
		})
		n := 0
		for ; n < len(batch) && batch[n].Done < until; n++ {
			if c := batch[n]; m.Done(c.id, c.Probe) && (len(m.pending) > 0 || m.held != nil) {
				gaps = append(gaps, m.Take(c.Done)...)
			}
		}
		batch = slices.Delete(batch, 0, n)
		batch = slices.Grow(batch, len(batch))
	}
	for p := range probes {
		if p.Sent > end {
			break
		}
		if len(batch) == cap(batch) {
			flush(p.Sent)
		}
		batch = append(batch, completion{p, m.Sent(p.Sent)})
	}
	flush(end + 1)
	m.End(end)
	return append(gaps, m.Take(end)...)
}
