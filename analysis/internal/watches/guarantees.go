package watches

import (
	"cmp"
	"slices"

	"nines/bench"
	"nines/results"
)

// Each function of this file checks one guarantee for one watcher. One wrong event breaches only one of them.

// A Breach is an event that contradicts a guarantee.
type Breach struct {
	Event bench.Sample // for a missed change, the event that shows the gap
	// Other is what the event contradicts: an earlier sample of its watcher, or a write. Its Kind is 0 if there is none.
	Other bench.Sample
	// Revision is that of Other, or 0 if it is unknown.
	Revision bench.Revision
}

// Breaches has the breaches of each guarantee by all watchers, in the order of their times.
type Breaches struct {
	Reordered, Repeated, Missed, Unwritten []Breach
}

// Check finds the breaches of what a level guarantees.
func (h *History) Check(level results.WatchLevel) (b Breaches) {
	for _, w := range h.Watchers {
		b.Unwritten = append(b.Unwritten, h.written(w)...)
		if level == results.LatestValue {
			b.Reordered = append(b.Reordered, w.orderedByKey()...)
			b.Missed = append(b.Missed, h.complete(w, func(x *write, by *entry) bool { return w.has[x.index] <= by.at })...)
			continue
		}
		first := h.firstEvents(w)
		b.Reordered = append(b.Reordered, w.ordered(first)...)
		b.Repeated = append(b.Repeated, w.unique(first)...)
		b.Missed = append(b.Missed, h.complete(w, func(x *write, _ *entry) bool { return first[x.index] != nil })...)
	}
	for _, list := range [][]Breach{b.Reordered, b.Repeated, b.Missed, b.Unwritten} {
		slices.SortStableFunc(list, func(a, b Breach) int { return cmp.Compare(a.Event.Done, b.Event.Done) })
	}
	return b
}

// firstEvents returns the watcher's first event for each change, or nil.
func (h *History) firstEvents(w *Watcher) []*entry {
	first := make([]*entry, len(h.changes))
	for i := range w.entries {
		if e := &w.entries[i]; e.write != nil && first[e.write.index] == nil {
			first[e.write.index] = e
		}
	}
	return first
}

// written checks that each event has the key, the value and the revision of a write that had been sent.
func (h *History) written(w *Watcher) (found []Breach) {
	for i := range w.entries {
		if e := &w.entries[i]; e.isEvent() && e.write == nil {
			b := Breach{Event: w.sample(e)}
			if x := h.byValue[e.value]; x != nil {
				b.Other, b.Revision = x.Sample, x.revision
			}
			found = append(found, b)
		}
	}
	return found
}

// unique checks that no change is delivered twice, even across a resumption.
func (w *Watcher) unique(first []*entry) (found []Breach) {
	for i := range w.entries {
		if e := &w.entries[i]; e.write != nil && first[e.write.index] != e {
			found = append(found, Breach{w.sample(e), w.sample(first[e.write.index]), e.revision})
		}
	}
	return found
}

// ordered checks that each new event follows all that the watcher has received or read.
func (w *Watcher) ordered(first []*entry) (found []Breach) {
	var newest *entry
	var revision bench.Revision
	for i := range w.entries {
		switch e := &w.entries[i]; {
		case e.isStart() && e.through > revision:
			newest, revision = e, e.through
		case e.write == nil || first[e.write.index] != e:
		case e.revision > revision:
			newest, revision = e, e.revision
		default:
			found = append(found, Breach{w.sample(e), w.sample(newest), revision})
		}
	}
	return found
}

// orderedByKey checks that no key goes back to an earlier value.
func (w *Watcher) orderedByKey() (found []Breach) {
	newest := make(map[uint64]*entry)
	for i := range w.entries {
		switch e, before := &w.entries[i], newest[w.entries[i].key]; {
		case e.write == nil:
		case before != nil && e.revision < before.revision:
			found = append(found, Breach{w.sample(e), w.sample(before), before.revision})
		default:
			newest[e.key] = e
		}
	}
	return found
}

// complete checks that the watcher has every change up to a revision, once an event has said that none is outstanding.
// It may skip changes only by reading the state: at its first start, and after the server has reported a compaction.
func (h *History) complete(w *Watcher, has func(x *write, by *entry) bool) (found []Breach) {
	next, maySkip := 0, true
	for i := range w.entries {
		e := &w.entries[i]
		skips := e.isStart() && maySkip
		for ; (skips || e.write != nil) && next < len(h.changes) && h.changes[next].revision <= e.through; next++ {
			if x := h.changes[next]; !skips && !has(x, e) {
				found = append(found, Breach{w.sample(e), x.Sample, x.revision})
			}
		}
		maySkip = e.isCompaction() || maySkip && !e.isStart()
	}
	return found
}

// Unfinished returns a watcher that lacked the last changes of the load after the markers that followed it, or nil. No
// server bounds the delay of an event, so that proves no loss. It prefers one whose stream was open, and so hid that.
func (h *History) Unfinished() (w *Watcher, open bool) {
	for _, candidate := range h.Watchers {
		if !h.lacksTheEnd(candidate) {
			continue
		}
		if !candidate.entries[len(candidate.entries)-1].isFailure() {
			return candidate, true
		}
		w = cmp.Or(w, candidate)
	}
	return w, false
}

func (h *History) lacksTheEnd(w *Watcher) bool {
	marker := slices.IndexFunc(h.changes, func(x *write) bool { return isMarker(&x.Sample) && x.Outcome == bench.OK })
	if marker >= 0 {
		return !slices.ContainsFunc(w.entries, func(e entry) bool { return e.through >= h.changes[marker].revision })
	}
	// No marker was acknowledged, but the watchers had all the time in which they were tried.
	return h.hasMarkers && slices.ContainsFunc(h.changes, func(x *write) bool { return !isMarker(&x.Sample) && w.has[x.index] == bench.Never })
}

func isMarker(s *bench.Sample) bool { return s.Kind == bench.Write && s.Class == bench.Delivery }
