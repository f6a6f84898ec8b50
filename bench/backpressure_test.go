package bench_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/internal/sleep"
)

// sharedCPU is a node that takes 20 µs for a request, and 100 µs more for the first of each session.
func sharedCPU() *fake {
	var mu sync.Mutex
	var free time.Time
	seen := map[uint64]bool{}
	return &fake{do: func(ctx context.Context, _ string, session uint64, _ *bench.Op) (bench.Reply, error) {
		mu.Lock()
		wait := max(0, time.Until(free)) + 20*time.Microsecond
		if !seen[session] {
			seen[session] = true
			wait += 100 * time.Microsecond
		}
		free = time.Now().Add(wait)
		mu.Unlock()
		sleep.For(ctx, wait)
		return bench.Reply{}, ctx.Err()
	}}
}

func withBackpressure(rate float64, until time.Duration) bench.Open {
	s := open(rate, until, 1<<30)
	s.Backpressure = true
	return s
}

func TestOverloadKeepsThePeak(t *testing.T) {
	const peak = 50_000
	runVirtual(t, func() bench.Config {
		return bench.Config{Cluster: sharedCPU(), Abandon: time.Second, Open: []bench.Open{withBackpressure(1.25*peak, 3*time.Second)}}
	}, func(t *testing.T, samples []bench.Sample, st bench.Stats) {
		inLastSecond := 0
		for _, s := range samples {
			if s.Outcome == bench.OK && s.Done/time.Second == 2 {
				inLastSecond++
			}
			if s.Outcome == bench.OK && (s.Lag() != 0 || s.Service() != s.Done-s.Due) {
				t.Fatalf("the wait must count as latency, and not as lag: %+v", s)
			}
		}
		if inLastSecond < 0.9*peak || st.Open[0].Measured.Dropped == 0 {
			t.Errorf("%d operations per second with %+v, want 90%% of %d and the excess dropped", inLastSecond, st.Open[0], peak)
		}
	})
}

type byKey int

func (n byKey) Pick(op *bench.Op) int { return int(op.Key) % int(n) }

func TestBacklogOfOneNodeDelaysNoOther(t *testing.T) {
	runVirtual(t, func() bench.Config {
		c := &fake{nodes: []string{"hangs", "responds"}}
		c.do = func(ctx context.Context, node string, session uint64, op *bench.Op) (bench.Reply, error) {
			if node == "hangs" {
				return hang(ctx, node, session, op)
			}
			return bench.Reply{}, nil
		}
		s := withBackpressure(200_000, 100*ms)
		s.Picker = byKey(2)
		return bench.Config{Cluster: c, Abandon: 200 * ms, Open: []bench.Open{s}}
	}, func(t *testing.T, samples []bench.Sample, _ bench.Stats) {
		queued := 0
		for _, s := range samples {
			if s.Node == 1 && s.Response() != 0 || s.Outcome == bench.Unknown && s.Done-s.Due > 202*ms {
				t.Fatalf("a request was delayed, or timed out late: %+v", s)
			}
			if s.Queued > 0 {
				queued++
			}
		}
		if len(samples) != 20_000 || queued < 5000 {
			t.Errorf("%d of %d requests waited, want over 5000 of 20000", queued, len(samples))
		}
	})
}

func TestCancelEmptiesTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 40*ms)
		defer cancel()
		began := time.Now()
		_, st, err := load(t, ctx, bench.Config{Cluster: &fake{do: hang}, Open: []bench.Open{withBackpressure(100_000, time.Hour)}})
		if took := time.Since(began); err == nil || took > 45*ms || st.Open[0].Measured.Dropped < 2000 {
			t.Errorf("got %v after %v with %+v, want a prompt error and the backlog dropped", err, took, st.Open[0])
		}
	})
}
