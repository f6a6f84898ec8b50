// Package sleep waits for a time, unless a context ends first.
//
// It follows virtual time in a synctest bubble, but blocks its goroutine. Code that may run on an event loop
// calls [nines/internal/base/eventloop.Loop.SleepContext] instead.
package sleep

import (
	"context"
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
