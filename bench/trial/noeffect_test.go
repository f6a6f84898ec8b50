package trial_test

import (
	"regexp"
	"testing"
	"time"

	"nines/bench/trial"
	"nines/testbed/support/golden"
)

// A fault with nothing to affect still counts: a cut between followers, which exchange no messages, and
// a leadership transfer to the current leader.
func TestFaultsWithNothingToAffect(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	f := run(t, func(t *testing.T) trial.Config {
		return ready(t, "etcdraft", []string{"n1", "n2", "n3", "n4", "n5"}, nil,
			step(t, "partition(follower | without-leader(3))", 1500*time.Millisecond, time.Second),
			step(t, "transfer-leader(n1)", 4*time.Second, time.Second),
			step(t, "transfer-leader(n1)", 6*time.Second, time.Second),
			step(t, "kill(n1)", 8*time.Second, time.Second))
	})
	f.isSound(t)
	for _, v := range f.Result.Faults {
		if v.Evidence == "" || v.Error != "" || v.NA != "" {
			t.Errorf("%+v", v)
		}
	}
	// The library's random timeouts decide who leads at first, and so which nodes the cut separates.
	messages := golden.Open(t)
	messages.Check(t, "cut", regexp.MustCompile(`n\d`).ReplaceAllString(f.Result.Faults[0].Evidence, "NODE"))
	messages.Check(t, "second transfer", f.Result.Faults[2].Evidence)
	messages.Check(t, "kill", golden.Words(f.Result.Faults[3].Evidence))
	if !f.Valid {
		t.Errorf("not valid: %+v", f.Gates)
	}
}
