package loss

import (
	"nines/analysis/internal/number"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/watches"
)

// EventHistory is the comparison of a trial's writes with the events of its watchers.
type EventHistory struct {
	*watches.History
	watches.Breaches
	Unreadable error // the samples could not be read again
}

// compareEvents sets WatchEvents, unless the trial has another workload.
func (t *Fates) compareEvents() {
	if !t.Kind().HasWatchers() {
		return
	}
	h := new(EventHistory)
	samples := t.Each
	if _, long := t.File(); long {
		samples = t.messageSamples(&h.Unreadable)
	}
	h.History = watches.Read(samples)
	h.Breaches = h.Check(t.Facts.Guarantees.Watches)
	t.WatchEvents = h
}

// EventDeliveries is [Fates.Deliveries] for watchers.
func (t *Fates) EventDeliveries() (all *Messages, byFault []Messages) {
	h, faults := t.WatchEvents, t.MeasuredSpans()
	delays := speed.QuantilesOf(h.Delays(t.End))
	delays.Curve = nil
	all = &Messages{EndToEnd: &delays, Backlog: number.NaN()}
	for range faults {
		byFault = append(byFault, Messages{Backlog: number.NaN()})
	}
	count := func(breaches []watches.Breach, field func(*Messages) *int) {
		*field(all) = len(breaches)
		for i := 0; i < len(breaches) && len(faults) > 0; i++ {
			*field(&byFault[episodeAt(faults, breaches[i].Event.Done)])++
		}
	}
	count(h.Repeated, func(m *Messages) *int { return &m.Duplicated })
	count(h.Reordered, func(m *Messages) *int { return &m.Reordered })
	count(h.Unwritten, func(m *Messages) *int { return &m.Unexpected })
	count(h.Missed, func(m *Messages) *int { return &m.Missed })
	return all, byFault
}
