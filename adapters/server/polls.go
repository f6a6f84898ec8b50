package server

import (
	"time"

	"nines/bench"
)

// A pollWindow is the time since a node last said who its leader is. A change that a poll finds happened in it.
type pollWindow struct {
	since      time.Time // when that request was sent; zero if there was none
	unanswered bool      // a later request failed
}

// advance takes the reply to a poll. It returns the uncertainty of a change that the reply shows: see
// [bench.Event].
func (w *pollWindow) advance(a statusReply, now time.Time) (within time.Duration, unanswered bool) {
	w.unanswered = w.unanswered || a.LeaderUnanswered
	if !w.since.IsZero() {
		within = now.Sub(w.since)
		unanswered = w.unanswered
	}
	if !a.LeaderUnanswered || w.since.IsZero() {
		*w = pollWindow{since: a.asked, unanswered: a.LeaderUnanswered}
	}
	return within, unanswered
}

// fail notes a request that failed. If its status still names the leader of the given role, as one that is
// read from a log can, nothing has changed so far.
func (w *pollWindow) fail(role bench.Role, a statusReply) {
	if _, changed := leaderEvent("", role, a.Status); a.Leader != "" && !changed {
		*w = pollWindow{since: a.asked}
	} else {
		w.unanswered = true
	}
}

// change returns the event for a reply, and whether the leader or term has changed since the given role.
func (w *pollWindow) change(node string, role bench.Role, a statusReply) (bench.Event, bool) {
	e, changed := leaderEvent(node, role, a.Status)
	e.Within, e.Unanswered = w.advance(a, time.Now())
	return e, changed
}

// leaderEvent returns the event for a node's status, and whether the leader or term has changed since
// the given role.
func leaderEvent(node string, role bench.Role, s bench.Status) (e bench.Event, ok bool) {
	e = bench.Event{Node: node, Term: s.Term, Inferred: s.LeaderInferred}
	switch s.Leader {
	case "":
		e.Kind = bench.EventNoLeader
	case node:
		e.Kind = bench.EventLeader
	default:
		e.Kind, e.Detail = bench.EventFollows, s.Leader
	}
	return e, role.Leader != s.Leader || role.Term != s.Term
}
