package outage

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"
)

// A Probe is one request.
type Probe struct {
	Sent, Done time.Duration
	Outcome    Outcome
	Series     Series
}

// An Outcome is what became of a probe.
type Outcome uint8

// The outcomes.
const (
	InFlight Outcome = iota
	Succeeded
	Failed
	Unsent   // the prober had no connection or session for it, so it says nothing about the service
	Canceled // the prober ended it early: it shows that no response came until then, but not that it would have failed
)

const never = time.Duration(math.MaxInt64)

func (p Probe) latency() time.Duration { return p.Done - p.Sent }

// A Meter finds the gaps of one stream of probes. In a watch, its memory depends only on the probes in flight.
type Meter struct {
	Rule
	Others Others // optional
	blind  *BlindSpots

	responses, sends view

	queue    []Probe  // the probes from the oldest one in flight, in the order of their send times
	base     int      // the ID of queue[0]
	failures attempts // the probes between the last success in sends and the queue
	latest   Probe    // the success that was sent last
	latestID int
	history  History // the probes before the queue

	start        time.Duration // when the first probe was sent
	latencies    latencies
	delayedUntil time.Duration // the end of the span of the latest long pause between send times
	lastSilence  pause         // the latest long pause between responses
	judged       []Gap         // those that may still turn out to be part of a larger incident
	undecided    []Gap         // the pauses that the last call of Take could not judge
	taken        time.Duration // the end of the last incident that Take returned
	floor        time.Duration
	excused      time.Duration
	end          time.Duration
	ended        bool
}

// A view is a series of times of successes.
type view struct {
	stretches
	faultFree faultFree
	latencies recent
	usual     time.Duration // the ordinary pause of a watch
	last      time.Duration
	started   bool    // last is the time of a success, and not the start of the stream
	pauses    []pause // those that were not judged yet
	dated     int     // how many of them know their ordinary pause
}

// NewMeter returns a meter. The caller may add to blind at any time: see [Meter.Take].
func NewMeter(r Rule, blind *BlindSpots) *Meter {
	return &Meter{Rule: r, blind: blind, latestID: -1, taken: -never}
}

// Sent records that a probe is sent, and returns its ID. Calls must be in the order of their times.
func (m *Meter) Sent(at time.Duration, series Series) (id int) {
	id = m.base + len(m.queue)
	if id == 0 {
		m.start = at
		m.delayedUntil = at - m.Step
		m.responses.last = at - m.Step
		m.sends.last = at - m.Step
	}
	m.queue = append(m.queue, Probe{Sent: at, Series: series})
	return id
}

// Done records the outcome of a probe. Calls must be in the order of their times.
func (m *Meter) Done(id int, p Probe) {
	if m.ended {
		return
	}
	m.queue[id-m.base] = p
	if p.Outcome == Succeeded {
		m.responded(id, p)
	}
	m.dequeue()
}

// responded adds a success to the view of the responses.
func (m *Meter) responded(id int, p Probe) {
	if p.Done-m.responses.last > m.Noticeable() {
		silence := m.silence(id, p)
		m.responses.pauses = append(m.responses.pauses, silence)
		m.markScheduled()
		if m.mayBeOutage(silence) {
			m.lastSilence = silence
		}
	}
	m.latencies.add(p.latency())
	if m.lastSilence.initial && p.Sent >= m.lastSilence.To {
		m.latencies.resumed.add(p.latency())
	}
	settling := !m.responses.enough()
	latency := p.latency()
	if m.Watch && m.lastSilence.latency > 0 { // a watch may end just after an outage
		latency = m.usualLatency(p)
	}
	m.advance(&m.responses, p.Done, latency)
	if settling && m.responses.enough() {
		m.latencies.settled = m.responses.latencies.median()
	}
	if id > m.latestID {
		m.latest = p
		m.latestID = id
	}
}

// dequeue adds the oldest probes that have an outcome to the view of the send times.
func (m *Meter) dequeue() {
	n := 0
	for ; n < len(m.queue) && m.queue[n].Outcome != InFlight; n++ {
		p := m.queue[n]
		m.history.Add(p)
		if p.Outcome != Succeeded {
			m.failures.add(p)
			continue
		}
		m.endFailures(p)
		m.advance(&m.sends, p.Sent, p.latency())
	}
	if m.Watch {
		m.history.forgetOld()
	}
	m.base += n
	if n == len(m.queue) {
		m.queue = m.queue[:0] // keep the capacity
	} else {
		m.queue = m.queue[n:]
	}
}

// advance moves a view to its next success.
func (m *Meter) advance(v *view, to, latency time.Duration) {
	v.latencies.add(latency)
	pause := to - v.last
	if pause > m.Noticeable() { // the stalls of nines are not the service's pauses
		pause -= Overlap(m.blind.Stalls, Outage{From: v.last, To: to})
	}
	if v.started && v.add(pause) && m.Watch && v.enough() {
		v.usual = v.recent()
	}
	if v.started {
		v.faultFree.add(m.Faults, Outage{From: v.last, To: to}, pause)
	}
	v.last = to
	v.started = true
	if m.Watch && v.enough() {
		m.date(v)
	}
}

// ordinary returns the ordinary pause of a view, as far as it is known.
func (m *Meter) ordinary(v *view) time.Duration {
	if m.Watch && v.enough() {
		return v.usual
	}
	if ordinary, ok := v.faultFree.ordinary(); ok {
		return ordinary
	}
	return v.ordinary(fewStretches)
}

// date gives the view's pauses that have no ordinary pause yet the current one.
//
// One slow spell can be in all of a few stretches, so those cannot show that a pause is ordinary. Such a pause
// waits, with those after it, until it exceeds the floor, there are more stretches, or the stream ends.
func (m *Meter) date(v *view) {
	ordinary := m.ordinary(v)
	floor := m.Rule.floor(ordinary)
	provisional := !m.ended && len(v.longest) < fewStretches
	for v.dated < len(v.pauses) {
		p := &v.pauses[v.dated]
		excused := m.mayBeOutage(*p) && p.Length()-m.Step <= floor
		if excused && provisional {
			return
		}
		p.ordinary = ordinary
		if m.Watch && p.Length() < min(floor, m.MinLength) { // it can give no gap, and a day of jitter has millions
			v.pauses = slices.Delete(v.pauses, v.dated, v.dated+1)
		} else {
			v.dated++
		}
	}
	m.floor = max(m.floor, floor)
}

// Floor returns the highest length that a gap had to exceed, given the ordinary pause.
func (m *Meter) Floor() time.Duration { return m.floor }

// LongestExcused returns the longest silence of the measured period that was taken for latency, because it was
// shorter than MinSilence. The service may have been down for that long.
func (m *Meter) LongestExcused() time.Duration { return m.excused }

// End ends the measured period. Later outcomes are ignored, and [Meter.Take] returns all remaining gaps.
func (m *Meter) End(at time.Duration) {
	if m.ended || m.base+len(m.queue) == 0 {
		return
	}
	if at-m.responses.last > m.Noticeable() {
		m.responses.pauses = append(m.responses.pauses, m.silenceUntil(at))
	}
	hopeless := m.hopeless()
	for i := range m.queue {
		if p := &m.queue[i]; p.Outcome == InFlight {
			*p = Probe{Sent: p.Sent, Done: max(at, p.Sent), Outcome: Succeeded, Series: p.Series}
			if p.latency() > hopeless {
				p.Outcome = Failed
			}
		}
	}
	m.dequeue()
	m.endFailures(Probe{Sent: at, Done: at})
	if !m.responses.enough() {
		m.latencies.settled = m.unsettledLatency()
	}
	m.end = at
	m.ended = true
	m.date(&m.responses)
	m.date(&m.sends)
}

// Replay feeds recorded probes, in the order of their send times, and returns the gaps until end. A probe that
// completes after end gives no response, but its outcome counts.
func (m *Meter) Replay(probes iter.Seq[Probe], end time.Duration) []Gap {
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
			m.Done(batch[n].id, batch[n].Probe)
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
		batch = append(batch, completion{p, m.Sent(p.Sent, p.Series)})
	}
	flush(end + 1)
	for _, c := range batch {
		m.queue[c.id-m.base] = c.Probe
	}
	m.End(end)
	return m.Take(end)
}
