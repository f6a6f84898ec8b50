package inproc_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/protocol/raft"
	"nines/bench"
	"nines/chaos"
)

// A client of a crashed node is refused at once. A client of a silent node waits until its timeout or
// until the node is reachable again, and cannot know the outcome.
func TestSilentNodeDoesNotRespond(t *testing.T) {
	type silencer interface {
		bench.Cluster
		chaos.Silencer
	}
	open, err := raft.Open(raft.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	for name, start := range map[string]func(inproc.Config) (silencer, error){
		"goroutines": func(cfg inproc.Config) (silencer, error) { return inproc.Start(cfg, open) },
		"event loop": func(cfg inproc.Config) (silencer, error) { return inproc.Queue(cfg, open) },
	} {
		synctest.Test(t, func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatalf("%s: %v", name, err)
				}
			}
			c, err := start(config(t, "n1", "n2", "n3"))
			must(err)
			defer c.Close()
			heal, err := c.Silence("n1")
			must(err)
			must(c.Crash("n1"))
			client, err := c.Dial(t.Context(), "n1", 1)
			must(err)
			defer client.Close()
			defer time.AfterFunc(3*time.Second, heal).Stop()
			for _, want := range []time.Duration{2 * time.Second, time.Second, 0} {
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
				began := time.Now()
				_, err := client.Do(ctx, &bench.Op{Kind: bench.Read})
				cancel()
				if took := time.Since(began); (took-want).Abs() > 10*time.Millisecond || err == nil || errors.Is(err, bench.ErrRejected) != (want == 0) {
					t.Errorf("%s: after %v, want %v: %v", name, took, want, err)
				}
			}
		})
	}
}
