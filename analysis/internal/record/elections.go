package record

import (
	"slices"
	"time"
)

// UnnecessaryElections counts the leader changes of the measured period that a longer election timeout might have
// avoided: the leader and a quorum were running, and no fault asked for the change.
func (t *Trial) UnnecessaryElections() (n int) {
	for _, l := range t.Leaders {
		necessary := false
		for _, at := range l.Changes() {
			old := l.LeaderAt(at - 1)
			// Several candidates may win in turn before one prevails. No timeout can have expired on such a leader.
			sameFailover := necessary && at-old.From < t.Facts.Election
			necessary = sameFailover || t.stopped(old, at) || t.lostQuorum(l, old, at) || t.transferred(l, at)
			if !necessary && at >= 0 {
				n++
			}
		}
	}
	return n
}

// stopped reports whether a leader had stopped, or was being shut down, when it was replaced.
func (t *Trial) stopped(leader LeaderTerm, replaced time.Duration) bool {
	return slices.ContainsFunc(t.stops, func(s stop) bool {
		return s.node == leader.Node && s.begun <= replaced && s.to > leader.From
	})
}

// lostQuorum reports whether too few nodes were running during the election timeout before a leader stepped down.
func (t *Trial) lostQuorum(l *Leadership, leader LeaderTerm, replaced time.Duration) bool {
	steppedDown := replaced
	for _, c := range l.roles[leader.Node] {
		if c.at > leader.From && !c.Leads {
			steppedDown = min(steppedDown, c.at)
			break
		}
	}
	since := steppedDown - max(2*t.Facts.Election, t.Facts.ElectionMax) // timeouts are randomized up to this
	var recent []stop
	for _, s := range t.stops {
		if s.from <= steppedDown && s.to >= since && slices.Contains(l.Nodes, s.node) {
			recent = append(recent, s)
		}
	}
	return slices.ContainsFunc(recent, func(last stop) bool {
		running := slices.Clone(l.Nodes)
		for _, s := range recent {
			if s.from <= last.from && last.from < s.to {
				running = slices.DeleteFunc(running, func(node string) bool { return node == s.node })
			}
		}
		return !QuorumOf(&t.Facts).Serves(l.Nodes, running, true)
	})
}

// transferred reports whether a fault asked for a leader change. Each transfer accounts for one change.
func (t *Trial) transferred(l *Leadership, at time.Duration) bool {
	successor := l.LeaderAt(at).Node
	return slices.ContainsFunc(t.Spans, func(f Span) bool {
		during := f.Start <= at && at <= max(f.End, f.Limit)
		return during && slices.Contains(f.Nodes, successor) && CountBetween(l.Changes(), f.Start, at) < transfers(&f.Interval)
	})
}
