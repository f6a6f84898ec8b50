package record

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
)

// A stop is a period in which a node was not running.
type stop struct {
	node     string
	from, to time.Duration
	fault    int // the index in Input.Faults of the fault that stopped the node, or -1
	// begun is when the fault began to act on the node. A graceful shutdown hands over the leadership before from.
	begun time.Duration
}

// findStops combines the nodes that each fault kept down with the nodes' events. Only the events show the stops
// within a sequence or a restart, and those of a node that exited by itself.
func (t *Trial) findStops() (all []stop) {
	for _, f := range t.Spans {
		for _, node := range f.Down {
			all = append(all, stop{node: node, from: f.Start, to: f.HealFrom, fault: f.Index, begun: f.Start})
		}
	}
	ongoing := map[string]int{} // by node, an index in all
	byTime := func(a, b bench.Event) int { return cmp.Compare(a.At, b.At) }
	for _, e := range slices.SortedStableFunc(slices.Values(t.Events), byTime) {
		i, down := ongoing[e.Node]
		switch e.Kind {
		case bench.EventKilled, bench.EventFailed, bench.EventLeft:
			if !down {
				ongoing[e.Node] = len(all)
				all = append(all, t.stopAt(e))
			}
		case bench.EventRestarted, bench.EventJoined, bench.EventLeader, bench.EventFollows:
			if down {
				all[i].to = e.At
				delete(ongoing, e.Node)
			}
		}
	}
	return all
}

// stopAt returns the stop that an event begins. It belongs to the active fault that kept the node down or, without
// one, to the latest that targeted the node.
func (t *Trial) stopAt(e bench.Event) stop {
	from := e.At - e.Within
	s := stop{node: e.Node, from: from, to: bench.Never, fault: -1, begun: from}
	for i := range t.Spans {
		f := &t.Spans[i]
		active := f.Start <= e.At && from <= f.End
		if !active || !slices.Contains(f.Nodes, e.Node) {
			continue
		}
		s.fault = f.Index
		if e.Kind != bench.EventFailed { // a node that exits by itself hands nothing over
			s.begun = min(from, f.turnOf(e.Node))
		}
		if slices.Contains(f.Down, e.Node) && e.At < f.HealFrom {
			break
		}
	}
	return s
}

// turnOf returns when the fault began to act on one of its nodes.
func (f Span) turnOf(node string) time.Duration {
	for _, o := range f.Operations {
		for _, step := range o.Steps {
			if slices.Contains(step.Nodes, node) {
				return step.Start
			}
		}
	}
	return f.Start
}

// StoppedLeader reports whether a fault stopped a node that was a leader at the time. In a system without leaders,
// every node counts, as it does for the target leader.
func (t *Trial) StoppedLeader(f Span) bool {
	leaderless := !slices.ContainsFunc(t.Leaders, func(l *Leadership) bool { return len(l.Terms) > 0 })
	return slices.ContainsFunc(t.stops, func(s stop) bool {
		led := func(l *Leadership) bool {
			// In virtual time, a handover may be complete in the instant in which it begins.
			return l.LeaderAt(s.begun-1).Node == s.node || l.LeaderAt(s.from).Node == s.node
		}
		return s.fault == f.Index && (leaderless || slices.ContainsFunc(t.Leaders, led))
	})
}
