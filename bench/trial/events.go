package trial

import (
	"slices"
	"sync"
	"time"

	"nines/bench"
)

// events collects the events that nodes report, such as leader changes.
type events struct {
	mu    sync.Mutex
	list  []bench.Event
	at    []time.Time
	ended bool
}

func (e *events) add(at time.Time, ev bench.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ended {
		return
	}
	e.list = append(e.list, ev)
	e.at = append(e.at, at)
}

// end discards all further events.
func (e *events) end() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended = true
}

// forgetEarlierRoles keeps only the last of the events in which a node reported its leader.
func (e *events) forgetEarlierRoles() {
	e.mu.Lock()
	defer e.mu.Unlock()
	seen := map[string]bool{}
	for i, ev := range slices.Backward(e.list) {
		switch ev.Kind {
		case bench.EventLeader, bench.EventFollows, bench.EventNoLeader:
			if seen[ev.Node] {
				e.list = slices.Delete(e.list, i, i+1)
				e.at = slices.Delete(e.at, i, i+1)
			}
			seen[ev.Node] = true
		}
	}
}

// since returns the events with times relative to base.
func (e *events) since(base time.Time) []bench.Event {
	e.mu.Lock()
	defer e.mu.Unlock()
	for i := range e.list {
		e.list[i].At = e.at[i].Sub(base)
	}
	return e.list
}
