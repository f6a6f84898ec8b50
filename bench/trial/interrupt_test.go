package trial_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// TestEnough interrupts a one-minute trial after four seconds, during its first fault. That fault counts
// and is healed after the measured period, and then all keys are read back. Every kind of load stops.
func TestEnough(t *testing.T) {
	messages := golden.Open(t)
	slow := func(context.Context, string, *bench.Op) (bench.Reply, error) {
		time.Sleep(10 * time.Millisecond)
		return bench.Reply{}, nil
	}
	for name, prepare := range map[string]func(t *testing.T, got *samples) trial.Config{
		"open loop": func(t *testing.T, got *samples) trial.Config {
			return small(t, &fake{closed: new(atomic.Int32)}, got)
		},
		"closed loop": func(t *testing.T, got *samples) trial.Config {
			cfg := small(t, &fake{closed: new(atomic.Int32), do: slow}, got)
			cfg.Load.Arrivals, cfg.Load.Sessions = nil, 3
			return cfg
		},
		"a crew": func(t *testing.T, got *samples) trial.Config {
			cfg, c := manned(t, got, nil)
			c.cfg.Facts.Duration = time.Minute
			return cfg
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got samples
				cfg := prepare(t, &got)
				cfg.Facts.Duration = time.Minute
				kill, err := chaos.Parse("kill(n2)")
				if err != nil {
					t.Fatal(err)
				}
				cfg.Faults = []chaos.Step{{At: 2 * time.Second, Every: 20 * time.Second, For: 10 * time.Second, Fault: kill}}
				enough := make(chan struct{})
				cfg.Enough = enough
				cfg.Began = func(_ bench.Cluster, base time.Time) {
					time.AfterFunc(time.Until(base)+4*time.Second, func() { close(enough) })
				}
				r, err := trial.Run(t.Context(), cfg)
				if err != nil || r.Facts.Failure != "" {
					t.Fatal(err, r.Facts.Failure)
				}
				d := r.Facts.Duration
				if d != 4200*time.Millisecond {
					t.Fatalf("measured for %v", d)
				}
				messages.Check(t, "interruption", analysis.Interrupted(&r.Facts, 1))
				if f := r.Faults; len(f) != 1 || f[0].HealFrom != d || f[0].End < d || f[0].End > d+100*time.Millisecond {
					t.Errorf("faults: %+v", f)
				}
				due := uint64(0)
				for _, s := range got {
					if s.Class == bench.Main && s.Due >= 0 {
						due++
					}
					if s.Due >= d && s.Class != bench.Final {
						t.Fatalf("a %v was due at %v, after %v", s.Class, s.Due, d)
					}
				}
				if least := uint64(d / time.Second * 100); due != r.Facts.Offered || due < least || got.count(bench.Final) == 0 {
					t.Errorf("%d operations due, %d offered; read back: %d", due, r.Facts.Offered, got.count(bench.Final))
				}
			})
		})
	}
}

// An interrupted trial leaves no episodes to run on a fresh cluster. An interruption during the pause
// after the last episode changes nothing.
func TestEnoughEpisodes(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		episodes int
		cut      bool
	}{{100, true}, {1, false}} {
		synctest.Test(t, func(t *testing.T) {
			var got samples
			cfg := episodic(t, &fake{closed: new(atomic.Int32)}, &got, c.episodes)
			enough := make(chan struct{})
			cfg.Enough, cfg.Episode = enough, func(n int) {
				if c.cut && n == 3 {
					close(enough)
				}
			}
			r, err := trial.Run(t.Context(), cfg)
			if err != nil || r.Facts.Failure != "" {
				t.Fatal(err, r.Facts.Failure)
			}
			says := analysis.Interrupted(&r.Facts, 1)
			if c.cut {
				messages.Check(t, "interruption", says)
			}
			if e := r.Facts.Episodes; (says != "") != c.cut || e.Left != 0 || len(r.Faults) != min(3, c.episodes) {
				t.Errorf("%d episodes of %+v, %s", len(r.Faults), e, says)
			}
		})
	}
}
