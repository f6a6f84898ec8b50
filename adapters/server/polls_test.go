package server

import (
	"testing"
	"time"

	"nines/bench"
)

func TestPollWindowSpansUnansweredPolls(t *testing.T) {
	var w pollWindow
	start := time.Now()
	for i, c := range []struct {
		hung       bool
		within     time.Duration
		unanswered bool
	}{
		{false, 0, false},
		{false, time.Second, false},
		{true, time.Second, true},
		{true, 2 * time.Second, true},
		{false, 3 * time.Second, true},
		{false, time.Second, false},
	} {
		now := start.Add(time.Duration(i) * time.Second)
		within, unanswered := w.advance(statusReply{asked: now, Up: true, LeaderUnanswered: c.hung}, now)
		if within != c.within || unanswered != c.unanswered {
			t.Errorf("poll %d: within %v, unanswered %t; want %+v", i, within, unanswered, c)
		}
	}
}

func TestFailedPollThatStillNamesTheLeader(t *testing.T) {
	start, role := time.Unix(0, 0), bench.Role{Leader: "n1", Term: 1}
	for leader, want := range map[string]time.Duration{"n1": time.Second, "n2": 2 * time.Second, "": 2 * time.Second} {
		w := pollWindow{since: start}
		w.fail(role, statusReply{asked: start.Add(time.Second), Leader: leader, Term: 1})
		now := start.Add(2 * time.Second)
		if within, unanswered := w.advance(statusReply{asked: now}, now); within != want || unanswered != (leader != "n1") {
			t.Errorf("leader %q: within %v, unanswered %t", leader, within, unanswered)
		}
	}
}
