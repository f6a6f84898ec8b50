package trial_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
)

// polledFake is a fake whose statuses are as old as the latest poll.
type polledFake struct {
	*fake
	polled func() time.Time
}

func (f polledFake) StatusTime(string) time.Time { return f.polled() }

// The last poll of the measured period finds all nodes at the same position. A follower then falls behind by
// the last writes. It must not serve final reads until it has applied them, or they would look lost.
func TestFinalReadsWaitForCurrentStatuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const (
			pollInterval = 400 * time.Millisecond
			lastWrite    = 2900 * time.Millisecond // the load ends at 3 s
			caughtUp     = 3500 * time.Millisecond
		)
		began := time.Now()
		lastPoll := func() time.Duration { return time.Since(began).Truncate(pollInterval) }
		f := polledFake{
			fake: &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
				applied := uint64(7)
				if lastPoll() >= caughtUp || node != "n3" && lastPoll() >= lastWrite {
					applied++
				}
				return bench.Status{Up: true, Leader: "n1", Term: 1, Applied: applied, Committed: applied}
			}},
			polled: func() time.Time { return began.Add(lastPoll()) },
		}
		var got samples
		cfg := small(t, f.fake, &got)
		cfg.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return f, nil }
		r, err := trial.Run(t.Context(), cfg)
		if err != nil || r.Facts.Failure != "" || r.Facts.MayLag || got.count(bench.Final) == 0 {
			t.Fatalf("%v, failure %q, may lag: %t, %d final reads", err, r.Facts.Failure, r.Facts.MayLag, got.count(bench.Final))
		}
		for _, s := range got {
			sent := r.Facts.Started.Add(s.Sent).Sub(began)
			if s.Class == bench.Final && r.Facts.Nodes[s.Node] == "n3" && sent < caughtUp {
				t.Fatalf("n3 got a final read at %v, but was behind until %v", sent, caughtUp)
			}
		}
	})
}

// A replica is behind for the whole settle time, and reaches the leader's position just after its second scan.
// Only data that was read at that position can show divergence.
func TestReplicaCatchesUpDuringScan(t *testing.T) {
	for name, c := range map[string]struct {
		final   string // the replica's value once it has caught up
		differs bool
	}{
		"same data":  {"new", false},
		"other data": {"wrong", true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var scans atomic.Int32 // of n3
				began := time.Now()
				f := &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
					applied := uint64(7)
					if node == "n3" && time.Since(began) > 2*time.Second && scans.Load() < 2 {
						applied = 5
					}
					return bench.Status{Up: true, Leader: "n1", Term: 1, Applied: applied, Committed: applied}
				}}
				facts := runServers(t, fakeServers{f, func(_ context.Context, node string) (map[uint64]string, error) {
					switch {
					case node != "n3":
						return map[uint64]string{1: "new"}, nil
					case scans.Add(1) <= 2:
						return map[uint64]string{1: "old"}, nil
					}
					return map[uint64]string{1: c.final}, nil
				}}, new(samples))
				n3 := facts.Replicas.Nodes[2]
				if n3.Differs() != c.differs || facts.Statuses[2].Applied != 7 || scans.Load() != 3 {
					t.Errorf("%+v at position %d after %d scans; want differs = %t at position 7 after 3 scans",
						n3, facts.Statuses[2].Applied, scans.Load(), c.differs)
				}
			})
		})
	}
}

// After the start, n2 loses only a sidecar, and n3 does not respond at all.
func TestPositionsOfServersThatAreNotUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		f := polledFake{polled: time.Now, fake: &fake{closed: new(atomic.Int32), status: func(node string) bench.Status {
			if node == "n1" || time.Since(began) < time.Second {
				return bench.Status{Up: true, Leader: "n1", Term: 1, Applied: 9}
			}
			return map[string]bench.Status{"n2": {Applied: 8}}[node]
		}}}
		mark, err := chaos.Parse(`mark("only a trial with faults records positions")`)
		if err != nil {
			t.Fatal(err)
		}
		cfg := small(t, f.fake, new(samples))
		cfg.Facts.Guarantees.Replicated = true
		cfg.Faults = []chaos.Step{{At: time.Second, For: 100 * time.Millisecond, Fault: mark}}
		cfg.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return f, nil }
		r, err := trial.Run(t.Context(), cfg)
		if err != nil || len(r.Positions) == 0 {
			t.Fatalf("no positions: %v", err)
		}
		if p := r.Positions[len(r.Positions)-1]; !slices.Equal(p.Applied, []uint64{9, 8, 0}) || !slices.Equal(p.Silent, []string{"n3"}) {
			t.Errorf("got %+v", p)
		}
	})
}
