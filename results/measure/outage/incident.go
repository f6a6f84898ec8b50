package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"
)

// Take returns the gaps that are final, each once. All outcomes and blind spots up to now must have been
// recorded. The outages do not depend on when or how often Take is called.
func (m *Meter) Take(now time.Duration) (gaps []Gap) {
	m.undecided = m.undecided[:0]
	for _, v := range []*view{&m.responses, &m.sends} {
		for ; v.dated > 0 && (m.ended || v.pauses[0].span().To <= now && m.responses.enough()); v.dated-- {
			for _, g := range m.judge(v.pauses[0]) {
				if g.Verdict > Unobserved {
					gaps = append(gaps, g)
				} else if g.span.From >= m.taken {
					m.judged = append(m.judged, g)
				}
			}
			v.pauses = v.pauses[1:]
		}
		for _, p := range v.pauses {
			m.suspect(p)
		}
	}
	settled := min(m.suspectQueue(), m.responses.last)

	for incident := range incidents(slices.Concat(m.judged, m.undecided)) {
		end := endOf(incident)
		counted := m.longerView(incident)
		// A pause between send times can be undecided until its probes time out. Do not wait for that if
		// it cannot change the result.
		silent, _ := split(incident, isBySendTime)
		oneSilence := len(silent.gaps) == 1 && !counted[0].BySendTime
		waits := func(g Gap) bool { return slices.Contains(m.undecided, g) && !(g.BySendTime && oneSilence) }
		if !m.ended && (end > settled || slices.ContainsFunc(incident, waits)) {
			break
		}
		gaps = append(gaps, counted...)
		m.taken = end
	}
	wasTaken := func(g Gap) bool { return g.span.From < m.taken }
	m.judged = slices.DeleteFunc(m.judged, wasTaken)
	m.undecided = slices.DeleteFunc(m.undecided, wasTaken)
	return Clip(gaps, never)
}

// suspect records a pause that cannot be judged yet, if it is long enough to be an outage.
func (m *Meter) suspect(p pause) {
	g := Gap{Outage: p.span(), BySendTime: p.bySendTime, span: p.span()}
	if g.From += m.Step; g.Length() >= m.Shortest() && g.span.From >= m.taken {
		m.undecided = append(m.undecided, g)
	}
}

// suspectQueue records the pauses between send times that there are if all probes in flight fail. It returns the
// time before which no other such pause can start.
func (m *Meter) suspectQueue() time.Duration {
	p := pause{From: m.sends.last, bySendTime: true}
	latency := m.sends.latencies.median()
	for _, probe := range m.queue {
		if probe.Outcome == Succeeded {
			p.To = probe.Sent
			p.delay = min(latency, probe.latency())
			m.suspect(p)
			p.From = probe.Sent
		}
	}
	return p.From
}

// Unjudged returns the earliest pause that has ended, may be an outage, and was not final when [Meter.Take]
// was last called.
func (m *Meter) Unjudged() (Outage, bool) {
	all := slices.Concat(m.judged, m.undecided)
	for _, v := range []*view{&m.responses, &m.sends} { // those that have ended since
		if n := len(v.pauses); n > 0 && m.mayBeOutage(v.pauses[n-1]) {
			all = append(all, Gap{span: v.pauses[n-1].span()})
		}
	}
	if len(all) == 0 {
		return Outage{}, false
	}
	return slices.MinFunc(all, bySpan).span, true
}

// Open returns the silence that is in progress at now, if it is an outage so far.
func (m *Meter) Open(now time.Duration) (Gap, bool) {
	if m.ended || m.base+len(m.queue) == 0 || now-m.responses.last <= m.Shortest() {
		return Gap{}, false
	}
	p := m.silenceUntil(now)
	p.ordinary = m.ordinary(&m.responses)
	for _, g := range Clip(m.judge(p), never) {
		if g.Verdict == Down && g.To == now {
			return g, true
		}
	}
	return Gap{}, false
}

func isBySendTime(g Gap) bool { return g.BySendTime }

func bySpan(a, b Gap) int { return cmp.Compare(a.span.From, b.span.From) }

// incidents sorts gaps, and yields each group of them whose spans overlap.
func incidents(gaps []Gap) iter.Seq[[]Gap] {
	slices.SortStableFunc(gaps, bySpan)
	return func(yield func([]Gap) bool) {
		for len(gaps) > 0 {
			n := 1
			for end := gaps[0].span.To; n < len(gaps) && gaps[n].span.From < end; n++ {
				end = max(end, gaps[n].span.To)
			}
			if !yield(gaps[:n]) {
				return
			}
			gaps = gaps[n:]
		}
	}
}

func endOf(incident []Gap) time.Duration {
	return slices.MaxFunc(incident, func(a, b Gap) int { return cmp.Compare(a.span.To, b.span.To) }).span.To
}

// A tally is the gaps that one view has in an incident.
type tally struct {
	gaps      []Gap
	down, all time.Duration
}

func split(incident []Gap, isSecond func(Gap) bool) (first, second tally) {
	for _, g := range incident {
		t := &first
		if isSecond(g) {
			t = &second
		}
		t.gaps = append(t.gaps, g)
		t.all += g.Length()
		if g.Verdict == Down {
			t.down += g.Length()
		}
	}
	return first, second
}

func (t *tally) longest() *Gap {
	longest := &t.gaps[0]
	for i := range t.gaps {
		if t.gaps[i].Upper > longest.Upper {
			longest = &t.gaps[i]
		}
	}
	return longest
}

// longerView returns the gaps of the view in which an incident has more downtime. If the views agree to within
// the resolution, it is that of the responses. The bounds also cover what the other view shows.
func (m *Meter) longerView(incident []Gap) []Gap {
	chosen, other := split(incident, isBySendTime)
	if len(chosen.gaps) == 0 || other.down > chosen.down+m.Period || other.down > 0 && chosen.down == 0 {
		chosen, other = other, chosen
	}
	if len(other.gaps) == 0 {
		return chosen.gaps
	}
	chosen.gaps = m.join(chosen.gaps, other.gaps)
	longest := chosen.longest()
	if extra := max(other.all-chosen.all, other.longest().Upper-longest.Upper); extra > m.Period {
		longest.Upper += extra
	}
	last := &chosen.gaps[len(chosen.gaps)-1]
	end := other.gaps[len(other.gaps)-1]
	if early := min(last.To-end.To, last.delay); early > 0 && len(chosen.gaps) == 1 { // the service came back faster than it was
		last.From -= early
		last.To -= early
	}
	if m.ended && end.To == m.end && end.Censored && last.BySendTime && last.Verdict == Down {
		// Only probes that were still in flight at the end can have ended the pause.
		last.Upper += m.end - last.To
		last.To = m.end
		last.Censored = true
	}
	return chosen.gaps
}

// join joins the outages between which there are only a few successes, if the other view has an outage then.
// Those are late responses to earlier requests, while all new requests fail.
func (m *Meter) join(gaps, other []Gap) (joined []Gap) {
	for _, g := range gaps {
		if len(joined) == 0 || g.Verdict != Down {
			joined = append(joined, g)
			continue
		}
		previous := &joined[len(joined)-1]
		between := Outage{From: previous.To, To: g.From}
		covers := func(o Gap) bool { return o.Verdict == Down && o.From < between.From && between.To < o.To }
		if previous.Verdict != Down || between.Length() > max(previous.Length(), g.Length())/2 || !slices.ContainsFunc(other, covers) {
			joined = append(joined, g)
			continue
		}
		previous.Upper += g.To - previous.To
		previous.Lower += min(g.Length(), g.Lower+m.Period)
		previous.To = g.To
		previous.span.To = g.span.To
		previous.Censored = previous.Censored || g.Censored
		previous.PartlyUnobserved = previous.PartlyUnobserved || g.PartlyUnobserved
	}
	return joined
}

// Including returns the gaps of a part of a stream, such as its writes, completed by the outages of the whole
// stream. The whole has more probes, so it can show an outage that the part misses or sees as shorter.
func Including(part, whole []Gap) (all []Gap) {
	var outages []Gap
	for _, g := range part {
		if g.Verdict == Down {
			outages = append(outages, g)
		} else {
			all = append(all, g)
		}
	}
	for _, g := range whole {
		if g.Verdict == Down {
			g.implied = true
			outages = append(outages, g)
		}
	}
	for incident := range incidents(outages) {
		longer, implied := split(incident, func(g Gap) bool { return g.implied })
		if implied.down > longer.down {
			longer = implied
		}
		all = append(all, longer.gaps...)
	}
	return all
}

// Clip returns the parts of the gaps that lie in [0, end).
func Clip(gaps []Gap, end time.Duration) (out []Gap) {
	for _, g := range gaps {
		if g.To > 0 && g.From < end {
			out = append(out, g.Within(0, end))
		}
	}
	return out
}
