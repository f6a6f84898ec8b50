package trial_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/internal/redact"
	"nines/results"
	"nines/testbed/support/golden"
)

// crew simulates load agents within the test's process.
type crew struct {
	t       *testing.T
	cfg     trial.Config // each agent's configuration
	cluster bench.Cluster
	of      int
	lost    error // if set, Work fails with this error after a second, as if an agent were lost
	ends    chan time.Duration
	left    atomic.Int32

	mu     sync.Mutex
	errors map[string]int
}

func (c *crew) RequestErrors() map[string]int { return c.errors }

func (c *crew) End(length time.Duration) {
	for range c.of {
		c.ends <- length
	}
}

func (c *crew) Dismiss() { c.left.Add(1) }

func (c *crew) Work(ctx context.Context, base time.Time, to bench.Recorder, txns bench.TxnRecorder) ([]results.Agent, error) {
	if until := time.Until(base); until <= c.cfg.Facts.Warmup {
		c.t.Errorf("told %v before the measured period, which is too late for the warm-up", until)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if c.lost != nil {
		time.AfterFunc(time.Second, func() { cancel(c.lost) })
	}
	c.errors = map[string]int{}
	agents, errs := make([]results.Agent, c.of), make(chan error, c.of)
	for i := range c.of {
		go func() {
			cfg := c.cfg
			cfg.Recorder, cfg.Txns = to, txns
			share := trial.Share{Cluster: c.cluster, Base: base, Ends: c.ends, Sessions: uint64(i+1) * 1000}
			stats, f, err := share.Run(redact.NewContext(ctx, new(redact.Secrets)), cfg) // an agent knows no secrets
			c.mu.Lock()
			for text, n := range f.RequestErrors {
				c.errors[text] += n
			}
			c.mu.Unlock()
			agents[i] = results.Agent{Offered: stats.Open[0].Measured.Due, CPU: f.CPU}
			errs <- err
		}()
	}
	var all error
	for range c.of {
		all = errors.Join(all, <-errs)
	}
	if all != nil {
		return nil, context.Cause(ctx)
	}
	return agents, nil
}

// manned returns a small trial whose main load comes from two agents at 50 op/s each.
func manned(t *testing.T, got *samples, lost error) (trial.Config, *crew) {
	f := &fake{closed: new(atomic.Int32)}
	cfg := small(t, f, got)
	c := &crew{t: t, cfg: small(t, f, nil), cluster: f, of: 2, lost: lost, ends: make(chan time.Duration, 2)}
	c.cfg.Load.Arrivals = func(from, until time.Duration) bench.Arrivals { return bench.Constant(50, from, until) }
	began := time.Now()
	c.cfg.CPU = func() time.Duration { return time.Since(began) }
	cfg.Load.Crew = func(context.Context) (trial.Crew, error) { return c, nil }
	return cfg, c
}

// The agents generate all of the main load, and the trial's process the rest.
func TestCrew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got samples
		cfg, c := manned(t, &got, nil)
		r, err := trial.Run(t.Context(), cfg)
		if err != nil || r.Facts.Failure != "" {
			t.Fatalf("%v, failure %q", err, r.Facts.Failure)
		}
		sessions, measured := map[uint64]bool{}, uint64(0)
		for _, s := range got {
			if s.Class != bench.Main {
				continue
			}
			sessions[s.Session/1000] = true
			if s.Due >= 0 {
				measured++
			}
		}
		if measured != 200 || r.Facts.Offered != 200 || len(sessions) != 2 || sessions[0] {
			t.Errorf("%d operations of %d offered, by sessions of %v", measured, r.Facts.Offered, sessions)
		}
		if a := r.Facts.Agents; len(a) != 2 || a[0].Offered != 100 || a[1].Offered != 100 || r.Facts.CPU != 2*cfg.Facts.Duration || c.left.Load() != 1 {
			t.Errorf("%+v used %v, and were dismissed %d times", a, r.Facts.CPU, c.left.Load())
		}
		if got.count(bench.Probe) == 0 || got.count(bench.Final) == 0 {
			t.Error("no probes, or nothing read back")
		}
	})
}

// Losing an agent ends the trial, because the load would be wrong. The samples so far are kept.
func TestLostCrew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got samples
		cfg, c := manned(t, &got, errors.New("load agent 2 was lost"))
		began := time.Now()
		r, err := trial.Run(t.Context(), cfg)
		if err != nil || !strings.Contains(r.Facts.Failure, "load agent 2 was lost") || !r.Facts.Cut {
			t.Errorf("%v, failure %q, cut off: %t", err, r.Facts.Failure, r.Facts.Cut)
		}
		golden.Open(t).Check(t, "failure", r.Facts.Failure)
		if took := time.Since(began); took > 1500*time.Millisecond || got.count(bench.Main) == 0 || c.left.Load() != 1 {
			t.Errorf("it ended after %v with %d operations", took, got.count(bench.Main))
		}
	})
}
