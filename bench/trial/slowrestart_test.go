package trial_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/bench"
	"nines/bench/trial"
	"nines/testbed/support/golden"
)

// slowServers stands for real servers that take 150 s to restart.
type slowServers struct{ *inproc.Cluster }

func (c slowServers) Restart(ctx context.Context, node string) error {
	select {
	case <-time.After(150 * time.Second):
		return c.Cluster.Restart(ctx, node)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (slowServers) ScanReplica(context.Context, string, func(string, []byte)) error {
	return errors.ErrUnsupported
}

func (c slowServers) DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return c.Dial(ctx, node, session)
}

func TestSettleBoundsRestartOfServer(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	messages := golden.Open(t)
	for settle, fails := range map[time.Duration]bool{time.Second: true, 2 * time.Minute: true, 3 * time.Minute: false} {
		f := run(t, func(t *testing.T) trial.Config {
			c := ready(t, "single", []string{"n1"}, nil, step(t, "crash(n1)", time.Second, time.Second))
			c.Facts.Duration, c.Settle = 3*time.Second, settle
			start := c.Start
			c.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
				cluster, err := start(ctx, report)
				if err != nil {
					return nil, err
				}
				return slowServers{cluster.(*inproc.Cluster)}, nil
			}
			return c
		})
		failure := f.Result.Facts.Failure
		if (failure != "") != fails {
			t.Errorf("settle %v: the failure is %q", settle, failure)
		}
		if !fails {
			continue
		}
		if timeout := max(settle, time.Minute); !strings.Contains(failure, timeout.String()) {
			t.Errorf("settle %v: %q does not name the timeout of %v", settle, failure, timeout)
		}
		messages.Check(t, "settle "+settle.String(), failure)
	}
}
