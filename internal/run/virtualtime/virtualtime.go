// Package virtualtime runs a trial on the simulated clock of a synctest bubble, and detects from outside
// the bubble when that clock is stuck.
package virtualtime

import (
	"context"
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/internal/run/assembly"
)

// DefaultTimeout is a [Bubble.Timeout] that no healthy trial reaches.
const DefaultTimeout = time.Minute

// A Bubble runs trials in virtual time.
type Bubble struct {
	// T is the test that package synctest requires.
	T *testing.T
	// Timeout is how long a trial may make no progress, in real time.
	Timeout time.Duration
	// Stuck is called when a trial has made no progress for Timeout. It must end the process, because a
	// stuck bubble cannot be cancelled.
	Stuck func(error)
	// Follow, if set, is given a function that reads the trial's clock from outside the bubble.
	Follow func(now func() time.Duration)
}

// Run runs one trial. It sets GOMAXPROCS to 1 meanwhile, because the goroutines of a bubble take turns,
// which is faster on one CPU.
func (b *Bubble) Run(cfg trial.Config) (result trial.Result, err error) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	began := time.Now()
	clock := &bubbleClock{to: cfg.Recorder}
	cfg.Recorder = clock
	cfg.Pacer = bench.Sleeping
	cfg.CPU, cfg.Usage = nil, nil
	cfg.Alive = clock.beat
	if b.Follow != nil {
		b.Follow(clock.now)
	}
	defer b.watch(clock)()
	synctest.Test(b.T, func(t *testing.T) {
		cfg.Began = func(c bench.Cluster, base time.Time) {
			assembly.TellBase(c, base)
			go clock.pass(t.Context(), cfg.Facts.Duration+cfg.Settle)
		}
		result, err = trial.Run(t.Context(), cfg)
	})
	result.Facts.Started = began
	return result, err
}

// watch calls Stuck if the bubble makes no progress for too long.
func (b *Bubble) watch(c *bubbleClock) (stop func()) {
	ended := make(chan struct{})
	go func() {
		began, spent := time.Now(), assembly.CPU()
		for last := c.beats.Load(); ; {
			select {
			case <-ended:
				return
			case <-time.After(b.Timeout):
			}
			if now := c.beats.Load(); now != last {
				last, began, spent = now, time.Now(), assembly.CPU()
				continue
			}
			if (idleCheck{time.Since(began), assembly.CPU() - spent}).hangs(b.Timeout) {
				b.Stuck(fmt.Errorf("virtual time is stuck: no progress for %v of real time, at %v", b.Timeout, c.now()))
				return
			}
		}
	}()
	return func() { close(ended) }
}

// An idleCheck is a period without progress in the bubble, and the CPU time used during it.
type idleCheck struct{ lasted, computed time.Duration }

// hangs reports whether the bubble is stuck. Either its goroutines are blocked on something outside it
// and use almost no CPU time, or one of them spins and has used the whole timeout. Anything in between
// is a long computation on a busy machine.
func (l idleCheck) hangs(timeout time.Duration) bool {
	return l.lasted >= timeout && (l.computed < l.lasted/100 || l.computed >= timeout)
}

// A bubbleClock is a recorder that makes the progress of the bubble visible outside it.
type bubbleClock struct {
	to    bench.Recorder
	at    atomic.Int64 // nanoseconds into the measured period, as of the latest sample
	beats atomic.Uint64
}

// Record implements [bench.Recorder].
func (c *bubbleClock) Record(batch []bench.Sample) error {
	for i := range batch {
		if done := batch[i].Done; done != bench.Never {
			c.at.Store(int64(max(done, c.now())))
		}
	}
	c.beat()
	return c.to.Record(batch)
}

func (c *bubbleClock) beat() { c.beats.Add(1) }

// pass signals progress once per virtual second, for the trial's expected duration. Samples alone are
// not enough: a trial may have no operation due for a long time, and nodes that catch up use much CPU
// time and little virtual time. After that duration, only samples count as progress.
func (c *bubbleClock) pass(ctx context.Context, lasts time.Duration) {
	second := time.NewTicker(time.Second)
	defer second.Stop()
	for ; lasts > 0; lasts -= time.Second {
		select {
		case <-second.C:
			c.beat()
		case <-ctx.Done():
			return
		}
	}
}

func (c *bubbleClock) now() time.Duration { return time.Duration(c.at.Load()) }
