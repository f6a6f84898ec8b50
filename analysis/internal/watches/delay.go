package watches

import (
	"slices"
	"sort"
	"time"

	"nines/bench"
	"nines/internal/radixsort"
)

// Delays returns, for each watcher and each acknowledged write of the load that was due in [0, end), the time from then
// until the watcher had its value or a later one. It is [bench.Never] if the watcher never had, unless the history ends
// before the watchers were waited for.
func (h *History) Delays(end time.Duration) (all []time.Duration) {
	for _, w := range h.Watchers {
		for i, x := range h.changes {
			switch measured := x.Class == bench.Main && x.Outcome == bench.OK && x.Due >= 0 && x.Due < end; {
			case measured && w.has[i] != bench.Never:
				all = append(all, max(0, w.has[i]-x.Due))
			case measured && h.hasMarkers:
				all = append(all, bench.Never)
			}
		}
	}
	return all
}

// A Lag says until when a watcher was silently behind at any moment.
type Lag struct {
	acknowledged []time.Duration // when each write was, in order
	has          []time.Duration // when the watcher had that write and all before it
	states       []*entry        // its starts and failures
}

// Lags returns one for each watcher.
func (h *History) Lags() (all []Lag) {
	writes := slices.DeleteFunc(slices.Clone(h.changes), func(x *write) bool { return x.Outcome != bench.OK })
	radixsort.By(writes, func(x *write) time.Duration { return x.Done })
	acknowledged := make([]time.Duration, len(writes))
	for i, x := range writes {
		acknowledged[i] = x.Done
	}
	for _, w := range h.Watchers {
		lag := Lag{acknowledged: acknowledged, has: make([]time.Duration, len(writes))}
		latest := -bench.Never
		for i, x := range writes {
			latest = max(latest, w.has[x.index])
			lag.has[i] = latest
		}
		for i := range w.entries {
			if e := &w.entries[i]; !e.isEvent() {
				lag.states = append(lag.states, e)
			}
		}
		all = append(all, lag)
	}
	return all
}

// Until returns when the watcher had all writes that were acknowledged by a time, or got an error. It is that time
// itself if the watcher had them already, or knew that it had no stream.
func (l *Lag) Until(at time.Duration) time.Duration {
	writes := sort.Search(len(l.acknowledged), func(i int) bool { return l.acknowledged[i] > at })
	next := sort.Search(len(l.states), func(i int) bool { return l.states[i].at > at })
	if writes == 0 || next == 0 || l.states[next-1].isFailure() {
		return at
	}
	until := max(at, l.has[writes-1])
	if next < len(l.states) {
		return min(until, l.states[next].at)
	}
	return until
}
