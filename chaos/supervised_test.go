package chaos

import (
	"context"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// supervised is a fake whose supervisor restarts nodes after a second.
type supervised struct{ *fake }

func (k supervised) Revived(string) time.Time {
	if at := k.base.Add(2 * s); !time.Now().Before(at) {
		return at
	}
	return time.Time{}
}

func (k supervised) Status(node string) bench.Status {
	st := k.fake.Status(node)
	st.Up = st.Up || !k.Revived(node).IsZero()
	return st
}

// Restart waits until the node is back.
func (k supervised) Restart(ctx context.Context, node string) error {
	time.Sleep(time.Until(k.base.Add(2 * s)))
	return k.fake.Restart(ctx, node)
}

// The downtime of a supervised node ends at its restart, not when the fault is healed.
func TestRevived(t *testing.T) {
	messages := golden.Open(t)
	for _, lasts := range []time.Duration{4 * s, s / 2} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			list, err := Run(t.Context(), Config{Cluster: supervised{f}, Base: f.base, Duration: 9 * s, Seed: 1, Steps: []Step{{At: s, For: lasts, Fault: must(t, "crash(n1)")}}})
			if err != nil {
				t.Fatal(err)
			}
			golden.Check(t, messages, "evidence", list[0].Evidence, "n1 1.00")
		})
	}
}
