package inproc_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host/inproc"
	"nines/bench"
	"nines/results"
)

// withQueued runs a test on a cluster of the system primary, with a node that serves and one that forwards.
func withQueued(t *testing.T, costs results.CPUCosts, test func(*testing.T, *inproc.Queued)) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config(t, "n1", "n2")
		cfg.CPUCosts, cfg.Idle = costs, synctest.Wait
		q, err := inproc.Queue(cfg, primary)
		succeed(t, err)
		test(t, q)
		succeed(t, q.Close())
	})
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// within performs an operation on key 1 in a new session.
func within(q *inproc.Queued, timeout time.Duration, node string, session uint64, kind bench.Kind) (bench.Reply, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	client, err := q.Dial(ctx, node, session)
	if err != nil {
		return bench.Reply{}, err
	}
	defer client.Close()
	return client.Do(ctx, &bench.Op{Kind: kind, Key: 1, Arg: session, Size: bench.MinValueSize})
}

// A forwarded request and its response cost n1 as much as a request of its own client.
func TestAbandonedRequestIsStillServed(t *testing.T) {
	for _, node := range []string{"n1", "n2"} {
		withQueued(t, results.CPUCosts{PerRequest: time.Second, PerMessage: time.Second / 2}, func(t *testing.T, q *inproc.Queued) {
			if _, err := within(q, time.Millisecond, node, 7, bench.Write); bench.OutcomeOf(err) != bench.Unknown {
				t.Errorf("a write to %s that waited in its queue ended with %v, want an unknown outcome", node, err)
			}
			time.Sleep(time.Minute)
			if used := q.ModeledCPU()[0].Used; used != time.Second {
				t.Errorf("the write to %s cost n1 %v", node, used)
			}
			if r, err := within(q, time.Minute, "n1", 8, bench.Read); err != nil || r.Value != 7 {
				t.Errorf("after the write to %s, read %d, %v", node, r.Value, err)
			}
		})
	}
}

// The forwarding node repeats its request before the paused one gets to it.
func TestResentForwardedRequestCostsNothing(t *testing.T) {
	withQueued(t, results.CPUCosts{PerMessage: time.Millisecond}, func(t *testing.T, q *inproc.Queued) {
		succeed(t, q.Pause("n1"))
		time.AfterFunc(time.Second, func() { _ = q.Resume("n1") }) // otherwise the write times out
		_, err := within(q, time.Minute, "n2", 1, bench.Write)
		succeed(t, err)
		if messages, used := q.Cost().Messages, q.ModeledCPU()[0].Used; messages < 3 || used != 2*time.Millisecond {
			t.Errorf("n1 used %v, with %d messages: want one request and one response", used, messages)
		}
	})
}

func TestPausedNodeServesNothingUntilEveryPauseHasEnded(t *testing.T) {
	withQueued(t, results.CPUCosts{}, func(t *testing.T, q *inproc.Queued) {
		go func() { // during the fsync
			time.Sleep(time.Millisecond / 2)
			if err := errors.Join(q.Pause("n1"), q.Pause("n1")); err != nil {
				t.Error(err)
			}
			for range 2 {
				time.Sleep(time.Second)
				if q.Status("n1").Up {
					t.Error("the paused node reports its status")
				}
				if err := q.Resume("n1"); err != nil {
					t.Error(err)
				}
			}
		}()
		began := time.Now()
		_, err := within(q, time.Minute, "n1", 1, bench.Write)
		if took := time.Since(began); err != nil || took != 2*time.Second+time.Millisecond/2 {
			t.Errorf("the write took %v, and ended with %v", took, err)
		}
	})
}

func TestPausedNodeCanEndAndThenRuns(t *testing.T) {
	for name, end := range map[string]func(*inproc.Queued, string) error{
		"kill":  (*inproc.Queued).Kill,
		"crash": (*inproc.Queued).Crash,
		"stop":  func(q *inproc.Queued, node string) error { return q.Stop(context.Background(), node) },
	} {
		withQueued(t, results.CPUCosts{}, func(t *testing.T, q *inproc.Queued) {
			ended := make(chan error, 2)
			write := func(session uint64) {
				_, err := within(q, time.Minute, "n1", session, bench.Write)
				ended <- err
			}
			go write(1)
			time.Sleep(time.Millisecond / 2) // it is in its fsync
			succeed(t, q.Pause("n1"))
			go write(2)
			time.Sleep(time.Second)
			succeed(t, end(q, "n1"))
			time.Sleep(time.Second)
			if len(ended) != 2 {
				t.Fatalf("%s: only %d of the clients have noticed", name, len(ended))
			}
			if err := q.Pause("n1"); err == nil {
				t.Errorf("%s: a node that is down was paused", name)
			}
			succeed(t, q.Restart(t.Context(), "n1"))
			if r, err := within(q, time.Second, "n1", 3, bench.Read); err != nil || r.Value == 2 {
				t.Errorf("%s: read %d, %v: want a response without the write that was never received", name, r.Value, err)
			}
			succeed(t, q.Resume("n1"))
		})
	}
}
