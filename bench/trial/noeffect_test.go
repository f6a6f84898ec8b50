package trial_test

import (
	"strings"
	"testing"
	"time"

	"nines/bench/trial"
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
	for i, want := range []string{"cut: 6 links, on which no message was sent (", "", "n1 was already the leader, so there was nothing to transfer", "n1 was down"} {
		if got := f.Result.Faults[i]; !strings.HasPrefix(got.Evidence, want) || got.Evidence == "" {
			t.Errorf("%s: evidence %q, error %q, want %q", got.Fault, got.Evidence, got.Error, want)
		}
	}
	if !f.Valid {
		t.Errorf("not valid: %+v", f.Gates)
	}
}
