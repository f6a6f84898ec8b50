// Package virtualtime runs a trial on the simulated clock of a synctest bubble, and detects from outside
// the bubble when that clock is stuck.
//
// This package is an implementation detail of nines.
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
	"nines/bench/run/setup"
	"nines/bench/run/usage"
	"nines/bench/trial"
	"nines/internal/stacks"
)

// DefaultTimeout is a [Bubble.Timeout] that no healthy trial reaches.
const DefaultTimeout = time.Minute

// A StuckError is the error of a trial whose clock has stopped.
type StuckError struct {
	At     time.Duration // roughly how far the measured period got
	Cause  string        // the stacks and the remedies
	RealIO bool          // a goroutine waits for a real socket or pipe, which faults would not affect in real time either
	// Lock is the mutex that stops the clock, or nil if something else does.
	Lock   *stacks.Lock
	lasted time.Duration
}

// Error implements the error interface.
func (e *StuckError) Error() string {
	return strings.TrimSpace(e.Summary() + "\n" + e.Cause)
}

// Summary is the first line of the error.
func (e *StuckError) Summary() string {
	if e.Lock != nil {
		return "virtual time is stuck: " + e.Lock.String()
	}
	return fmt.Sprintf("virtual time is stuck: no progress for %v of real time, at %v", e.lasted, e.At)
}

// NeedsRealTime reports whether the system holds a mutex while it waits, which is no bug.
func (e *StuckError) NeedsRealTime() bool { return e.Lock != nil && e.Lock.HeldWhileWaiting }

// A Lingerer is a cluster whose nodes may stop the clock while they shut down, so its Close does not wait for them.
type Lingerer interface {
	// AwaitExit is called in the bubble, when the result of the trial is safe.
	AwaitExit()
	// RemoveFiles is called outside the bubble, even if that is stuck.
	RemoveFiles()
}

// A Bubble runs trials in virtual time.
type Bubble struct {
	// T is the test that package synctest requires. It may be nil, as it must be in a benchmark.
	T *testing.T
	// Timeout is how long a trial may make no progress, in real time.
	Timeout time.Duration
	// FullTimeout waits for Timeout even if every goroutine is blocked. One may wait for work outside the bubble.
	// A bubble that waits only for its own mutexes is always reported within seconds.
	FullTimeout bool
	// Today starts the clock at the next full hour, and not in the year 2000, so that current certificates are valid.
	// Work that is aligned to the clock, such as a task every minute, still falls on the same time in each trial.
	Today bool
	// Stuck is called when a trial is stuck. It must end the process, because a
	// stuck bubble cannot be cancelled.
	//
	// If it is nil, the process must go on, as in a Go test. Run then abandons a stuck bubble, and returns an
	// error with the stacks.
	Stuck func(error)
	// Searching skips the note on goroutines that outlive a trial. Finding them dumps those of all earlier trials too,
	// which takes quadratic time over the thousands of trials of a search.
	Searching bool
	// Follow, if set, is given a function that reads the trial's clock from outside the bubble.
	Follow func(now func() time.Duration)
}

// Run runs one trial. It sets GOMAXPROCS to 1 meanwhile, because the goroutines of a bubble take turns,
// which is faster on one CPU. Goroutines that outlive the trial are abandoned, and named in its notes.
func (b *Bubble) Run(cfg trial.Config) (trial.Result, error) {
	began := time.Now()
	clock := &bubbleClock{to: cfg.Recorder, finished: make(chan struct{})}
	cfg.Recorder = clock
	cfg.Pacer = bench.Sleeping
	cfg.CPU, cfg.Usage = nil, nil
	cfg.Alive = clock.beat
	if b.Follow != nil {
		b.Follow(clock.now)
	}
	lingerer := catchLingerer(&cfg)
	var result trial.Result
	var err error
	stuck := b.enter(clock, func(ctx context.Context) {
		if b.Today {
			time.Sleep(time.Until(began.Truncate(time.Hour).Add(time.Hour)))
		}
		cfg.Began = func(c bench.Cluster, base time.Time) {
			setup.TellBase(c, base)
			clock.passed.Store(int64(time.Since(base)))
			go clock.pass(ctx, cfg.Facts.Duration+cfg.Settle)
		}
		result, err = trial.Run(ctx, cfg)
		close(clock.finished)
		if l := lingerer.Load(); l != nil {
			(*l).AwaitExit()
		}
	})
	if l := lingerer.Load(); l != nil {
		(*l).RemoveFiles()
	}
	if stuck != nil {
		return trial.Result{}, stuck
	}
	if clock.leaked.Load() && !b.Searching {
		left, _ := clock.goroutines()
		noteLeak(&result.Facts, left)
	}
	result.Facts.Started = began
	return result, err
}

// catchLingerer returns where the trial's cluster will be, if it is a [Lingerer].
func catchLingerer(cfg *trial.Config) *atomic.Pointer[Lingerer] {
	caught := new(atomic.Pointer[Lingerer])
	start := cfg.Start
	cfg.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := start(ctx, report)
		if l, ok := c.(Lingerer); ok {
			caught.Store(&l)
		}
		return c, err
	}
	return caught
}

// Do is like Run for a task that is not a trial. The whole task must end within Timeout.
func (b *Bubble) Do(task func() error) error {
	var err error
	if stuck := b.enter(new(bubbleClock), func(context.Context) { err = task() }); stuck != nil {
		return stuck
	}
	return err
}

// enter runs a task in a new bubble, and returns an error if that gets stuck.
func (b *Bubble) enter(clock *bubbleClock, task func(context.Context)) error {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer tolerateLeak(&clock.leaked)
		// Package synctest uses only the name and the output of a test, which may be empty.
		synctest.Test(cmp.Or(b.T, new(testing.T)), func(t *testing.T) {
			clock.bubble.Store(new(stacks.Current().Bubble))
			task(t.Context())
		})
	}()
	return b.await(clock, ended)
}

// enoughLooks is how often a bubble must be seen blocked. A lock that is held outside it may be released meanwhile.
const enoughLooks = 3

// await waits until the bubble has ended, or has made no progress for too long.
func (b *Bubble) await(c *bubbleClock, ended <-chan struct{}) error {
	tick := time.NewTicker(min(time.Second, b.Timeout))
	defer tick.Stop()
	began, spent, blocked := time.Now(), usage.CPU(), 0
	for last := c.beats.Load(); ; {
		select {
		case <-ended:
			return nil
		case <-c.finished:
			b.awaitShutdown(c, ended)
			return nil
		case <-tick.C:
		}
		if now := c.beats.Load(); now != last {
			last, began, spent, blocked = now, time.Now(), usage.CPU(), 0
			continue
		}
		idle := idleCheck{time.Since(began), usage.CPU() - spent}
		beforeDump := usage.CPU()
		all, selfBlocked := c.goroutines()
		spent += usage.CPU() - beforeDump // a dump of many goroutines would pass for work of the trial
		if blocked++; !stacks.IsBlocked(all) {
			blocked = 0
		}
		waitsFully := (b.FullTimeout || b.Stuck != nil) && !selfBlocked
		if waitsFully && idle.lasted < b.Timeout {
			continue
		}
		if blocked >= enoughLooks || idle.hangs(b.Timeout) {
			return b.abandon(c, all, idle.lasted)
		}
	}
}

// abandon reports a stuck bubble with the given goroutines.
func (b *Bubble) abandon(c *bubbleClock, all []stacks.Goroutine, lasted time.Duration) error {
	c.abandoned.Store(true)
	err := &StuckError{
		At:     max(c.now(), time.Duration(c.passed.Load())),
		Cause:  stacks.Explain(all),
		RealIO: slices.ContainsFunc(all, stacks.Goroutine.WaitsForIO),
		lasted: min(lasted.Round(time.Second), b.Timeout),
	}
	if lock, found := stacks.BlockingLock(all); found {
		err.Lock = &lock
	}
	if b.Stuck != nil {
		b.Stuck(err)
	}
	err.Cause += "\n\nTo run in real time from the start, add `time: real` to the scenario, or set NINES_SET=time=real."
	return err
}

// awaitShutdown abandons a blocked bubble much sooner than await, because no result depends on it.
func (b *Bubble) awaitShutdown(c *bubbleClock, ended <-chan struct{}) {
	const pause = 50 * time.Millisecond
	for began, blocked := time.Now(), 0; blocked < enoughLooks && time.Since(began) < b.Timeout; {
		select {
		case <-ended:
			return
		case <-time.After(pause):
		}
		all, _ := c.goroutines()
		if blocked++; !stacks.IsBlocked(all) {
			blocked = 0
		}
	}
	c.leaked.Store(true)
}

// goroutines returns those of the bubble, and whether they wait only for their own mutexes.
func (c *bubbleClock) goroutines() (all []stacks.Goroutine, selfBlocked bool) {
	bubble := c.bubble.Load()
	if bubble == nil {
		return nil, false
	}
	process := stacks.All()
	return stacks.InBubble(process, *bubble), stacks.WaitsOnlyForItself(process, *bubble)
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
	bubble atomic.Pointer[string] // see [stacks.Goroutine.Bubble]

	passed    atomic.Int64  // nanoseconds into the measured period, to within a second; samples can lag far behind
	finished  chan struct{} // closed when the trial has its result
	leaked    atomic.Bool   // goroutines outlive the trial
	abandoned atomic.Bool   // the recorder is gone
}

// Record implements [bench.Recorder].
func (c *bubbleClock) Record(batch []bench.Sample) error {
	if c.abandoned.Load() {
		return errors.New("the trial was abandoned")
	}
	defer c.beat()
	for i := range batch {
		if done := batch[i].Done; done != bench.Never {
			c.at.Store(int64(max(done, c.now())))
		}
	}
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
			c.passed.Add(int64(time.Second))
			c.beat()
		case <-ctx.Done():
			return
		}
	}
}

func (c *bubbleClock) now() time.Duration { return time.Duration(c.at.Load()) }
