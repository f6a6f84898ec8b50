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
		within, unanswered := w.advance(statusReply{asked: now, Status: bench.Status{Up: true, LeaderUnanswered: c.hung}}, now)
		if within != c.within || unanswered != c.unanswered {
			t.Errorf("poll %d: within %v, unanswered %t; want %+v", i, within, unanswered, c)
		}
	}
}
