package bench_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/null"
	"nines/bench"
	"nines/testbed/support/golden"
	"nines/workloads"
)

var workloadsConfig = workloads.Config{Keys: 10}

// A canceled load stops promptly, and operations in flight are unknown.
func TestCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(context.Background())
		start := time.Now()
		time.AfterFunc(505*ms, cancel)
		cfg := bench.Config{
			Cluster: &fake{do: hang}, Open: []bench.Open{open(100, time.Hour, 1000)},
			Closed: []bench.Closed{closed(7, time.Hour)},
		}
		samples, _, err := load(t, ctx, cfg)
		if !errors.Is(err, context.Canceled) {
			t.Errorf("error %v", err)
		}
		// The generator checks for cancellation every 50 ms.
		if took := time.Since(start); took < 505*ms || took > 560*ms {
			t.Errorf("took %v", took)
		}
		if len(samples) != 51+7 {
			t.Errorf("%d samples, want 51 and 7", len(samples))
		}
		for _, s := range samples {
			if s.Outcome != bench.Unknown || s.Done != 505*ms {
				t.Errorf("%+v, want unknown at 505 ms", s)
			}
		}
	})
}

func TestRecorderErrorStopsTheLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		full := errors.New("disk full")
		base := time.Now()
		var calls int
		_, err := bench.Run(context.Background(), bench.Config{
			Cluster: cluster(t, null.Config{Service: null.Constant(ms)}), Base: base, Pacer: bench.Sleeping(base),
			Open:   []bench.Open{open(1000, time.Hour, 1000)},
			Closed: []bench.Closed{closed(7, time.Hour)},
			Recorder: recorderFunc(func([]bench.Sample) error {
				calls++
				return full
			}),
		})
		if !errors.Is(err, full) || calls != 1 || time.Since(base) > time.Second {
			t.Errorf("error %v after %d calls and %v", err, calls, time.Since(base))
		}
	})
}

// A panic fails the load with its stack trace, and the operation in flight is unknown.
func TestPanic(t *testing.T) {
	boom := func(ctx context.Context, _ string, _ uint64, op *bench.Op) (bench.Reply, error) {
		if op.Key == 3 {
			panic("out of cheese")
		}
		return bench.Reply{}, nil
	}
	for name, cfg := range map[string]bench.Config{
		"open":   {Open: []bench.Open{open(100, time.Hour, 10)}},
		"closed": {Closed: []bench.Closed{closed(1, time.Hour)}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg.Cluster = &fake{do: boom}
				samples, _, err := load(t, context.Background(), cfg)
				if err == nil || !strings.Contains(err.Error(), "out of cheese") || !strings.Contains(err.Error(), "run_test.go") {
					t.Errorf("error %v", err)
				}
				if len(samples) < 4 || samples[3].Key != 3 || samples[3].Outcome != bench.Unknown || samples[3].Session != 1 {
					t.Errorf("samples %+v", samples)
				}
			})
		})
	}
}

func TestPickerOutOfRange(t *testing.T) {
	messages := golden.Open(t)
	for name, cfg := range map[string]bench.Config{
		"open":   {Open: []bench.Open{open(100, time.Hour, 10)}},
		"closed": {Closed: []bench.Closed{closed(1, time.Hour)}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for i := range cfg.Open {
					cfg.Open[i].Picker = bench.Pinned(1)
				}
				for i := range cfg.Closed {
					cfg.Closed[i].Picker = func(int) bench.Picker { return bench.Pinned(-1) }
				}
				cfg.Cluster = &fake{}
				_, _, err := load(t, context.Background(), cfg)
				if err == nil {
					t.Fatal("no error")
				}
				firstLine, _, _ := strings.Cut(err.Error(), "\n") // a stack follows
				messages.Check(t, name, firstLine)
			})
		})
	}
}

// observingSource records the replies that it observes.
type observingSource struct {
	*sequentialSource
	mu      sync.Mutex
	replies map[uint64]uint64
}

func (w *observingSource) Observe(op *bench.Op, reply bench.Reply) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.replies[op.Key] = reply.Value
}

func TestObserver(t *testing.T) {
	w := &observingSource{sequentialSource: &sequentialSource{n: 20}, replies: map[uint64]uint64{}}
	runVirtual(t, func() bench.Config {
		o := open(100, time.Second, 10)
		o.Source = w
		return bench.Config{
			Cluster: &fake{do: func(_ context.Context, _ string, _ uint64, op *bench.Op) (bench.Reply, error) {
				if op.Key%2 == 1 {
					return bench.Reply{}, bench.ErrRejected
				}
				return bench.Reply{Value: op.Key + 100}, nil
			}},
			Open: []bench.Open{o},
		}
	}, func(t *testing.T, samples []bench.Sample, st bench.Stats) {
		if len(w.replies) != 10 || w.replies[18] != 118 {
			t.Errorf("observed %v", w.replies)
		}
	})
}

// Consecutive loads of one trial never reuse a session ID.
func TestSessionIDsAreNotReused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var last atomic.Uint64
		for i := range uint64(3) {
			samples, _, err := load(t, context.Background(), bench.Config{
				Cluster: &fake{}, Sessions: &last, Open: []bench.Open{open(100, 50*ms, 10)},
			})
			if err != nil || samples[0].Session != i+1 {
				t.Errorf("load %d: session %d, %v", i, samples[0].Session, err)
			}
		}
	})
}

func TestBadConfig(t *testing.T) {
	messages := golden.Open(t)
	good := func() bench.Config {
		return bench.Config{
			Cluster: &fake{}, Base: time.Now(), Recorder: bench.Tee(),
			Open: []bench.Open{open(1, 0, 1)}, Closed: []bench.Closed{closed(1, 0)},
		}
	}
	if _, err := bench.Run(context.Background(), good()); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(*bench.Config){
		"no cluster":               func(c *bench.Config) { c.Cluster = nil },
		"no nodes":                 func(c *bench.Config) { c.Cluster = &fake{nodes: []string{}} },
		"no base":                  func(c *bench.Config) { c.Base = time.Time{} },
		"no recorder":              func(c *bench.Config) { c.Recorder = nil },
		"negative timeout":         func(c *bench.Config) { c.Abandon = -time.Second },
		"open: no class":           func(c *bench.Config) { c.Open[0].Class = 0 },
		"open: no source":          func(c *bench.Config) { c.Open[0].Source = nil },
		"open: nothing in flight":  func(c *bench.Config) { c.Open[0].MaxInFlight = 0 },
		"closed: no class":         func(c *bench.Config) { c.Closed[0].Class = 0 },
		"closed: no sessions":      func(c *bench.Config) { c.Closed[0].Sessions = 0 },
		"closed: no picker":        func(c *bench.Config) { c.Closed[0].Picker = nil },
		"closed: negative backoff": func(c *bench.Config) { c.Closed[0].Backoff = -1 },
	} {
		cfg := good()
		spoil(&cfg)
		_, err := bench.Run(context.Background(), cfg)
		messages.Error(t, name, err)
	}
}
