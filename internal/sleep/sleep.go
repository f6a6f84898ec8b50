// Package sleep waits for a time, once or repeatedly, unless the wait is canceled first.
//
// It follows virtual time in a synctest bubble, but blocks its goroutine. Code that may run on an event loop
// calls [nines/internal/eventloop.Loop.SleepContext] instead.
package sleep

import (
	"context"
	"fmt"
	"iter"
	"time"
)

// For waits for d, and reports false if ctx ended first.
func For(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// Ticks yields the time of each tick of a [time.Ticker], until done is closed.
func Ticks(done <-chan struct{}, every time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case now := <-tick.C:
				if !yield(now) {
					return
				}
			}
		}
	}
}

// Retry calls try until it succeeds, with a pause after each failure. If ctx ends first, the error wraps the last
// failure and the cause.
func Retry(ctx context.Context, pause time.Duration, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		if !For(ctx, pause) {
			return fmt.Errorf("%w (%w)", err, context.Cause(ctx))
		}
	}
}
