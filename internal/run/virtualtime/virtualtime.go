// Package virtualtime runs a trial on the simulated clock of a synctest bubble, and detects from outside
// the bubble when that clock is stuck.
package virtualtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/internal/run/setup"
	"nines/internal/run/usage"
	"nines/results"
)

// DefaultTimeout is a [Bubble.Timeout] that no healthy trial reaches.
const DefaultTimeout = time.Minute

// ErrStuck is wrapped by the error of a trial whose clock has stopped.
var ErrStuck = errors.New("virtual time is stuck")

// A Bubble runs trials in virtual time.
type Bubble struct {
	// T is the test that package synctest requires. It may be nil, as it must be in a benchmark.
	T *testing.T
	// Timeout is how long a trial may make no progress, in real time.
	Timeout time.Duration
	// FullTimeout waits for Timeout even if every goroutine is blocked. One may wait for work outside the bubble.
	FullTimeout bool
	// Stuck is called when a trial has made no progress for Timeout. It must end the process, because a
	// stuck bubble cannot be cancelled.
	//
	// If it is nil, the process must go on, as in a Go test. Run then abandons a stuck bubble, and returns an
	// error with the stacks. It also abandons the goroutines that outlive a trial.
	Stuck func(error)
	// Follow, if set, is given a function that reads the trial's clock from outside the bubble.
	Follow func(now func() time.Duration)
}

// Run runs one trial. It sets GOMAXPROCS to 1 meanwhile, because the goroutines of a bubble take turns,
// which is faster on one CPU.
func (b *Bubble) Run(cfg trial.Config) (trial.Result, error) {
	began := time.Now()
	clock := &bubbleClock{to: cfg.Recorder}
	cfg.Recorder = clock
	cfg.Pacer = bench.Sleeping
	cfg.CPU, cfg.Usage = nil, nil
	cfg.Alive = clock.beat
	if b.Follow != nil {
		b.Follow(clock.now)
	}
	var result trial.Result
	var err error
	stuck := b.enter(clock, &result.Facts, func(ctx context.Context) {
		cfg.Began = func(c bench.Cluster, base time.Time) {
			setup.TellBase(c, base)
			go clock.pass(ctx, cfg.Facts.Duration+cfg.Settle)
		}
		result, err = trial.Run(ctx, cfg)
	})
	if stuck != nil {
		return trial.Result{}, stuck
	}
	result.Facts.Started = began
	return result, err
}

// Do is like Run for a task that is not a trial. The whole task must end within Timeout.
func (b *Bubble) Do(task func() error) error {
	var err error
	if stuck := b.enter(new(bubbleClock), new(results.Facts), func(context.Context) { err = task() }); stuck != nil {
		return stuck
	}
	return err
}

// enter runs a task in a new bubble, and returns an error if that gets stuck. It notes leaked goroutines in facts.
func (b *Bubble) enter(clock *bubbleClock, facts *results.Facts, task func(context.Context)) error {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if b.Stuck == nil {
			defer tolerateLeak(facts)
		}
		// Package synctest uses only the name and the output of a test, which may be empty.
		synctest.Test(cmp.Or(b.T, new(testing.T)), func(t *testing.T) {
			clock.bubble.Store(new(currentBubble()))
			task(t.Context())
		})
	}()
	return b.await(clock, ended)
}

// tolerateLeak recovers from the panic with which package synctest reports goroutines that remain. Their clock has
// stopped, so they never run again.
func tolerateLeak(f *results.Facts) {
	p := recover()
	if p == nil {
		return
	}
	if !strings.Contains(fmt.Sprint(p), "blocked goroutines remain") {
		panic(p)
	}
	if f.Notes == nil {
		f.Notes = make(map[string]string)
	}
	f.Notes["goroutines left"] = "some goroutines of the system did not end when its nodes and clients were closed"
}

// await waits until the bubble has ended, or has made no progress for too long.
func (b *Bubble) await(c *bubbleClock, ended <-chan struct{}) error {
	const enoughLooks = 3 // a lock that is held outside the bubble may be released meanwhile
	tick := time.NewTicker(min(time.Second, b.Timeout))
	defer tick.Stop()
	began, spent, blocked := time.Now(), usage.CPU(), 0
	for last := c.beats.Load(); ; {
		select {
		case <-ended:
			return nil
		case <-tick.C:
		}
		if now := c.beats.Load(); now != last {
			last, began, spent, blocked = now, time.Now(), usage.CPU(), 0
			continue
		}
		hangs := idleCheck{time.Since(began), usage.CPU() - spent}.hangs(b.Timeout)
		if b.Stuck != nil {
			if hangs {
				b.Stuck(c.stuckError(b.Timeout))
			}
			continue
		}
		holders := clockHolders(allStacks(), c.bubble.Load())
		if blocked++; len(holders) == 0 || slices.ContainsFunc(holders, goroutine.runs) {
			blocked = 0
		}
		if hangs || !b.FullTimeout && blocked >= enoughLooks {
			return fmt.Errorf("%w\n%s", c.stuckError(time.Since(began).Round(time.Second)), explain(holders))
		}
	}
}

func (c *bubbleClock) stuckError(lasted time.Duration) error {
	return fmt.Errorf("%w: no progress for %v of real time, at %v", ErrStuck, lasted, c.now())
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
	to     bench.Recorder
	at     atomic.Int64 // nanoseconds into the measured period, as of the latest sample
	beats  atomic.Uint64
	bubble atomic.Pointer[string] // see [currentBubble]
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
