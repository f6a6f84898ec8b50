package bench_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// These tests run in real time, where the generator performs operations itself. They check the order of
// events and not their timing.

// runReal sends n operations at 2,000 op/s in real time.
func runReal(t *testing.T, n int, do bench.Func) (bench.History, error) {
	t.Helper()
	const rate = 2000
	var samples bench.History
	stats, err := bench.Run(t.Context(), bench.Config{
		Cluster: do, Base: time.Now(), Recorder: &samples,
		Open: []bench.Open{open(rate, time.Duration(n)*time.Second/rate, n)},
	})
	checkCounts(t, samples, stats)
	return samples, err
}

// The generator keeps sending while all earlier operations are blocked, even if they outnumber the
// goroutines that can take over from it.
func TestBlockedOperationsDoNotStopTheGenerator(t *testing.T) {
	const n = 300
	var sent atomic.Int64
	allSent := make(chan struct{})
	samples, err := runReal(t, n, func(ctx context.Context, _ *bench.Op) (bench.Reply, error) {
		if sent.Add(1) == n {
			close(allSent)
		}
		select {
		case <-allSent:
			return bench.Reply{}, nil
		case <-ctx.Done():
			return bench.Reply{}, ctx.Err()
		}
	})
	if err != nil || len(samples) != n {
		t.Fatalf("%d samples, error %v", len(samples), err)
	}
	for _, s := range samples {
		if s.Outcome != bench.OK || s.Sent < s.Due {
			t.Fatalf("sample %+v", s)
		}
	}
}

func TestPanicInRealTime(t *testing.T) {
	messages := golden.Open(t)
	samples, err := runReal(t, 100_000, func(_ context.Context, op *bench.Op) (bench.Reply, error) {
		if op.Key == 30 {
			panic("out of cheese")
		}
		return bench.Reply{}, nil
	})
	if err == nil || !strings.Contains(err.Error(), "out of cheese") {
		t.Errorf("error %v", err)
	}
	firstLine, _, _ := strings.Cut(fmt.Sprint(err), "\n") // a stack follows
	messages.Check(t, "error", firstLine)
	for _, s := range samples {
		if (s.Outcome == bench.Unknown) != (s.Key == 30) {
			t.Errorf("sample %+v", s)
		}
	}
}
