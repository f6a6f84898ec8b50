package outage

import (
	"cmp"
	"slices"
	"time"
)

// Others returns the successes of the same kind in another stream, such as the workload, that were sent after one
// time and had completed before another. The caller may reorder them.
type Others func(sentAfter, doneBefore time.Duration) []Probe

// divide returns the parts of a pause between the successes of [Meter].Others, because an outage contains none.
//
// Those do not feed the views. They have no schedule, and so can disprove an outage but not show one.
func (m *Meter) divide(p pause) (parts []pause) {
	if m.Others == nil || p.Length() <= 2*m.Period { // no such pause is an outage
		return []pause{p}
	}
	rest := p
	start := p.From + m.Step // of the gap
	earliest := start        // to which it may be moved
	others := m.Others(p.sentFrom(), p.To+p.delay)
	// A time without probes stays unobserved, as the other metrics of that time assume.
	others = slices.DeleteFunc(others, func(o Probe) bool { return Intersects(m.blind.Unobserved, Outage{From: o.Sent, To: o.Done}) })
	slices.SortFunc(others, func(a, b Probe) int { return cmp.Compare(a.Done, b.Done) })
	for _, other := range others {
		at := other.Done - p.delay
		if at <= start {
			earliest = max(at, p.From)
			continue
		}
		part := rest
		part.To = at
		part.Censored = false
		part.idle = 0
		if earliest < start {
			// The probes notice both the start and the end of an outage late. If only its end were corrected, it would be
			// too short on average.
			shift := min(p.To-at, start-earliest)
			part.From -= shift
			part.first -= shift
		}
		parts = m.appendPart(parts, p, part)
		rest.From = at - m.Step // its gap starts at once
		rest.initial = false
		start, earliest = at, at
	}
	return m.appendPart(parts, p, rest)
}

// appendPart appends a part of a pause, with its share of the probes, unless it says nothing.
func (m *Meter) appendPart(parts []pause, whole, part pause) []pause {
	if part.Length() <= m.Noticeable() {
		return parts
	}
	part.sent = int(float64(whole.sent) * (float64(part.Length()) / float64(whole.Length())))
	return append(parts, part)
}
