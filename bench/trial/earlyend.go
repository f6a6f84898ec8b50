package trial

import (
	"context"
	"errors"
	"sync"
	"time"

	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/chaos"
	"nines/internal/sleep"
	"nines/results"
)

// An EarlyEnd says when a trial may end. With the zero value, it runs as planned.
type EarlyEnd = earlyend.Rule

// earlyEndPoll is how often a trial checks whether it may end.
const earlyEndPoll = 50 * time.Millisecond

// newEarlyEnd returns nil if the trial runs as planned. Episodes end by their own rule, load agents need advance notice, and
// the history of an event loop must depend only on its seed.
func (t *trial) newEarlyEnd() *earlyend.Monitor {
	f := &t.result.Facts
	if t.EarlyEnd.Linger == 0 || f.Episodes != nil || t.crew != nil || f.Engine == results.EventLoop {
		return nil
	}
	return earlyend.New(t.EarlyEnd, t.Faults, f)
}

// runFaultsUntilDecided executes the schedule, and ends it and the measured period as soon as t.early allows.
func (t *trial) runFaultsUntilDecided(ctx context.Context, cfg chaos.Config) ([]bench.Interval, error) {
	cfg.Changed = func(v bench.Interval, active bool) {
		t.early.Changed(v, active)
		if t.Fault != nil {
			t.Fault(v, active)
		}
	}
	schedule, heal := context.WithCancel(ctx)
	var polling sync.WaitGroup
	polling.Go(func() {
		t.pollUntil(schedule, t.early.MayHeal)
		heal()
	})
	faults, err := chaos.Run(schedule, cfg)
	heal()
	polling.Wait()
	healed := max(0, time.Since(t.base))
	t.pollUntil(ctx, func(now time.Duration) bool { return t.early.MayEnd(healed, now) })
	t.period.end(time.Since(t.base) + earlyEndPoll)
	return faults, err
}

func (t *trial) pollUntil(ctx context.Context, done func(now time.Duration) bool) {
	for !done(time.Since(t.base)) {
		if !sleep.For(ctx, earlyEndPoll) {
			return
		}
	}
}

// runLoadUntilDecided is runLoad, but does not wait out the timeouts of requests that a fault has swallowed. They get
// the linger time once the faults are over and the cluster has formed again. Their outcome is then unknown.
func (t *trial) runLoadUntilDecided(ctx context.Context, load bench.Config, faultsOver <-chan struct{}) (bench.Stats, error) {
	load.Recorder = bench.Tee(load.Recorder, t.early)
	ctx, stop := context.WithCancelCause(ctx)
	var waiting sync.WaitGroup
	defer waiting.Wait()
	defer stop(nil)
	waiting.Go(func() {
		select {
		case <-faultsOver:
		case <-ctx.Done():
			return
		}
		t.await(ctx, t.formed)
		sleep.For(ctx, t.EarlyEnd.Linger)
		stop(bench.ErrCanceled)
	})
	stats, err := t.runLoad(ctx, load)
	if errors.Is(err, bench.ErrCanceled) {
		return stats, nil
	}
	return stats, err
}
