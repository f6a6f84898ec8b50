// Package watchdog runs a trial in real time, and ends it if it hangs.
//
// This package is an implementation detail of nines.
package watchdog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/bench/trial"
)

// A Watchdog records the goroutine stacks of a trial that hangs, and cancels it. If the trial does not return then, the
// watchdog abandons it and keeps what was recorded.
type Watchdog struct {
	Timeout func(trial.Phase) time.Duration // how long a phase may make no progress
	Grace   time.Duration                   // how long a cancelled trial may take to return
	// Stacks returns the stacks for the failure's message, or says where it saved them.
	Stacks func() (string, error)
}

// Run runs the trial. A hang is reported as a failure in the result. An error means that ctx ended, or
// that there is nothing worth keeping.
func (w Watchdog) Run(ctx context.Context, cfg trial.Config) (trial.Result, error) {
	p := &activity{to: cfg.Recorder, began: time.Now()}
	p.phase.Store(trial.Starting)
	cfg.Recorder, cfg.Alive = p, p.touch
	told := cfg.Progress
	cfg.Progress = func(ph trial.Phase) {
		p.phase.Store(ph)
		p.touch()
		if told != nil {
			told(ph)
		}
	}
	running, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		result trial.Result
		err    error
	)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		result, err = trial.Run(running, cfg)
	}()

	switch w.wait(ctx, ended, p) {
	case finished:
		return result, err
	case cancelled:
		if within(ended, w.Grace) {
			return result, err
		}
		return trial.Result{}, fmt.Errorf("the trial did not end within %v of being cancelled: %w", w.Grace, context.Cause(ctx))
	}
	// The trial is hung: save the goroutine stacks, then cancel it.
	ph := p.at()
	evidence, stacksErr := w.Stacks()
	if stacksErr != nil {
		return trial.Result{}, stacksErr
	}
	failure := fmt.Sprintf("the trial hung while %s: no progress for %v; %s", ph, w.Timeout(ph).Round(time.Millisecond), evidence)
	cancel()
	if within(ended, w.Grace) {
		result.Facts.Failure = failure
		result.Facts.FailureKind = "" // the trial saw only its cancellation
		return result, nil
	}
	p.close()
	left := trial.Result{Facts: cfg.Facts}
	left.Facts.Failure, left.Facts.Cut = failure, true // samples that the sessions still hold are lost
	return left, nil
}

// waitResult says why waiting for a trial ended.
type waitResult int

const (
	finished  waitResult = iota
	cancelled            // the context ended
	hung
)

func (w Watchdog) wait(ctx context.Context, ended <-chan struct{}, p *activity) waitResult {
	const look = time.Second // check at least this often, because the next phase may have a shorter timeout
	timer := time.NewTimer(look)
	defer timer.Stop()
	for {
		select {
		case <-ended:
			return finished
		case <-ctx.Done():
			return cancelled
		case <-timer.C:
			left := w.Timeout(p.at()) - p.idle()
			if left <= 0 {
				return hung
			}
			timer.Reset(min(left, look))
		}
	}
}

func within(ended <-chan struct{}, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ended:
		return true
	case <-timer.C:
		return false
	}
}

// An activity tracks when a trial last made progress. It wraps the trial's recorder, so that it can also
// stop an abandoned trial from recording.
type activity struct {
	began time.Time
	last  atomic.Int64 // nanoseconds since began
	phase atomic.Value // trial.Phase

	mu     sync.Mutex // held only around calls of the recorder
	to     bench.Recorder
	closed bool
}

// Record implements [bench.Recorder]. Dropped operations are not progress, because they continue while
// the system hangs.
func (p *activity) Record(batch []bench.Sample) error {
	if slices.ContainsFunc(batch, func(s bench.Sample) bool { return s.Outcome != bench.Dropped }) {
		p.touch()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return errors.New("the trial is over")
	}
	return p.to.Record(batch)
}

func (p *activity) at() trial.Phase { return p.phase.Load().(trial.Phase) }

func (p *activity) touch() { p.last.Store(int64(time.Since(p.began))) }

// idle returns the time since the last progress.
func (p *activity) idle() time.Duration { return time.Since(p.began) - time.Duration(p.last.Load()) }

func (p *activity) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
}
