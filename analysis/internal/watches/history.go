// Package watches compares the events that watchers received with the writes of a history. It finds the breaches of
// each guarantee, and when each watcher had each write. Time and memory are linear in the events, and in the writes
// for each watcher.
//
// If a stream fails for good, the check of completeness covers it up to that error. A write with an unknown outcome
// must reach all watchers once one has seen it.
package watches

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/radixsort"
)

// A History has the writes to the watched keys, and what each watcher received.
type History struct {
	Watchers []*Watcher // in the order of their nodes

	writes     []write
	byValue    map[uint64]*write
	changes    []*write // the writes that are known to have taken effect, by revision
	hasMarkers bool     // some were sent, whatever became of them, so the watchers were waited for
}

// A write is one that took effect, or may have.
type write struct {
	bench.Sample
	revision bench.Revision // from its response, or else from its first event; 0 if unknown
	index    int            // in changes
	same     *write         // another write of the same value, such as a repeated one of the preload
}

// A Watcher is what one watcher received.
type Watcher struct {
	Session uint64
	Node    uint16

	Events      int
	Errors      int // how often an established stream failed, other than by a compaction
	Compactions int

	entries []entry
	// has says for each of the history's changes when the watcher first had its value or a later one, or [bench.Never].
	has []time.Duration
}

// An entry is the part of a watcher's sample that differs from the others.
type entry struct {
	at                time.Duration
	key, value        uint64
	revision, through bench.Revision
	write             *write // of an event, if it was really written
	kind              bench.Kind
	outcome           bench.Outcome
}

func (e *entry) isEvent() bool      { return e.kind == bench.Receive }
func (e *entry) isStart() bool      { return e.kind == bench.Watch && e.outcome == bench.OK }
func (e *entry) isFailure() bool    { return e.kind == bench.Watch && e.outcome != bench.OK }
func (e *entry) isCompaction() bool { return e.kind == bench.Watch && e.outcome == bench.Rejected }

func (w *Watcher) sample(e *entry) bench.Sample {
	s := bench.Sample{
		Due: e.at, Sent: e.at, Done: e.at, Session: w.Session, Node: w.Node, Class: bench.Delivery, Tries: 1,
		Kind: e.kind, Outcome: e.outcome, Key: e.key, Result: e.value,
	}
	s.SetRevision(e.revision)
	s.SetThrough(e.through)
	return s
}

// Read indexes a history, which it iterates twice. The samples may be in any order.
func Read(samples iter.Seq[*bench.Sample]) *History {
	h := new(History)
	keys := h.readWatchers(samples)
	h.readWrites(samples, keys)
	for _, w := range h.Watchers {
		radixsort.By(w.entries, func(e entry) time.Duration { return e.at })
		w.count()
		for i := range w.entries {
			if e := &w.entries[i]; e.isEvent() {
				e.write = h.match(e)
			}
		}
	}
	h.orderChanges()
	for _, w := range h.Watchers {
		w.has = h.arrivals(w)
	}
	return h
}

// readWatchers returns the number of keys that they watch.
func (h *History) readWatchers(samples iter.Seq[*bench.Sample]) (keys uint64) {
	bySession := make(map[uint64]*Watcher)
	for s := range samples {
		if s.Kind == bench.Watch {
			keys = max(keys, s.WatchedKeys())
		} else if s.Kind != bench.Receive || s.Outcome != bench.OK {
			continue
		}
		w := bySession[s.Session]
		if w == nil {
			w = &Watcher{Session: s.Session, Node: s.Node}
			bySession[s.Session] = w
		}
		w.entries = append(w.entries, entry{at: s.Done, key: s.Key, value: s.Result, revision: s.Revision(), through: s.Through(), kind: s.Kind, outcome: s.Outcome})
	}
	h.Watchers = slices.SortedFunc(maps.Values(bySession), func(a, b *Watcher) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Session, b.Session))
	})
	return keys
}

func (h *History) readWrites(samples iter.Seq[*bench.Sample], keys uint64) {
	for s := range samples {
		h.hasMarkers = h.hasMarkers || isMarker(s)
		switch {
		case s.Kind != bench.Write || s.Key >= keys:
		case s.Outcome == bench.OK:
			h.writes = append(h.writes, write{Sample: *s, revision: s.Revision()})
		case s.Outcome == bench.Unknown:
			h.writes = append(h.writes, write{Sample: *s})
		}
	}
	h.byValue = make(map[uint64]*write, len(h.writes))
	for i := range h.writes {
		x := &h.writes[i]
		x.same, h.byValue[x.Arg] = h.byValue[x.Arg], x
	}
}

func (w *Watcher) count() {
	open := false
	for i := range w.entries {
		switch e := &w.entries[i]; {
		case e.isEvent():
			w.Events++
			continue
		case e.isCompaction():
			w.Compactions++
		case e.isFailure() && open:
			w.Errors++
		}
		open = w.entries[i].isStart()
	}
}

// match returns the write that an event reports, or nil. A write whose revision is unknown gets that of the event.
func (h *History) match(e *entry) *write {
	var unplaced *write
	for x := h.byValue[e.value]; x != nil && e.revision != 0; x = x.same {
		switch {
		case x.Key != e.key || x.Sent > e.at:
		case x.revision == e.revision:
			return x
		case x.revision == 0:
			unplaced = x
		}
	}
	if unplaced != nil {
		unplaced.revision = e.revision
	}
	return unplaced
}

func (h *History) orderChanges() {
	for i := range h.writes {
		if x := &h.writes[i]; x.revision != 0 {
			h.changes = append(h.changes, x)
		}
	}
	radixsort.By(h.changes, func(x *write) time.Duration { return time.Duration(x.revision) })
	for i, x := range h.changes {
		x.index = i
	}
}

// arrivals computes [Watcher].has.
func (h *History) arrivals(w *Watcher) []time.Duration {
	has := slices.Repeat([]time.Duration{bench.Never}, len(h.changes))
	listed := 0
	for i := range w.entries {
		e := &w.entries[i]
		if e.write != nil {
			has[e.write.index] = min(has[e.write.index], e.at)
		}
		for ; e.isStart() && listed < len(has) && h.changes[listed].revision <= e.through; listed++ {
			has[listed] = min(has[listed], e.at)
		}
	}
	later := make(map[uint64]time.Duration) // by key, when it first had a later value
	for i, x := range slices.Backward(h.changes) {
		if at, ok := later[x.Key]; ok {
			has[i] = min(has[i], at)
		}
		later[x.Key] = has[i]
	}
	return has
}
