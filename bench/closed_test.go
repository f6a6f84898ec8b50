package bench_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/null"
	"nines/bench"
	"nines/testbed/support/golden"
)

// In a closed loop an operation is due when the one before it is done.
func TestClosedLoop(t *testing.T) {
	runVirtual(t, func() bench.Config {
		base := time.Now().Add(100 * ms)
		return bench.Config{
			Base: base, Cluster: cluster(t, null.Config{Service: null.Constant(10 * ms)}),
			Closed: []bench.Closed{closed(3, time.Second)},
		}
	}, func(t *testing.T, samples []bench.Sample, st bench.Stats) {
		last := map[uint64]time.Duration{}
		for _, s := range samples {
			if s.Sent != s.Due || s.Done != s.Due+10*ms {
				t.Errorf("not back to back: %+v", s)
			}
			if done, ok := last[s.Session]; ok && s.Due != done || !ok && s.Due != -100*ms {
				t.Errorf("due at %v, but the operation before was done at %v", s.Due, done)
			}
			last[s.Session] = s.Done
		}
		if c := st.Closed[0]; c.Warmup.Due != 30 || c.Measured.Due != 300 || c.Sessions != 3 {
			t.Errorf("%+v, want 30 + 300 operations of 3 sessions", c)
		}
	})
}

// A node that rejects immediately gets one request per backoff period.
func TestClosedLoopBacksOff(t *testing.T) {
	runVirtual(t, func() bench.Config {
		return bench.Config{
			Cluster: &fake{dial: func(context.Context, string, uint64) error { return errors.New("refused") }},
			Closed:  []bench.Closed{closed(2, 100*ms)},
		}
	}, func(t *testing.T, samples []bench.Sample, st bench.Stats) {
		if len(samples) != 20 {
			t.Errorf("%d operations in 100 ms by 2 sessions, want 20", len(samples))
		}
	})
}

// In virtual time, a closed loop with zero latency would run forever, so Run must fail.
func TestClosedLoopWithoutLatency(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		recorded := 0
		_, err := bench.Run(t.Context(), bench.Config{
			Cluster: cluster(t, null.Config{}), Base: time.Now(), Closed: []bench.Closed{closed(2, time.Second)},
			Recorder: recorderFunc(func(batch []bench.Sample) error {
				recorded += len(batch)
				return nil
			}),
		})
		messages.Error(t, "error", err)
		if recorded < 1_000_000 {
			t.Errorf("%d operations, then %v", recorded, err)
		}
	})
}

// One closed-loop user keeps a session with each node, and stops when its source ends.
func TestClosedLoopOverNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := closed(4, bench.Never)
		c.Source = func(int) bench.Source { return &sequentialSource{n: 30} }
		c.Picker = func(int) bench.Picker { return new(roundRobin) }
		samples, st, err := load(t, context.Background(), bench.Config{
			Cluster: cluster(t, null.Config{Service: null.Exponential(ms)}), Closed: []bench.Closed{c},
		})
		if err != nil {
			t.Fatal(err)
		}
		if len(samples) != 120 || st.Closed[0].Sessions != 12 {
			t.Errorf("%d operations, %d sessions; want 120 and 12", len(samples), st.Closed[0].Sessions)
		}
	})
}

// roundRobin picks three nodes in turn.
type roundRobin int

func (p *roundRobin) Pick(*bench.Op) int { *p++; return int(*p) % 3 }
