package chaos

import (
	"context"
	"fmt"
	"time"
)

// A worker is a goroutine that runs while a fault is active.
type worker struct {
	stop     context.CancelFunc // asks the worker to start no new operation
	stopping context.Context    // canceled by stop
	done     chan struct{}
	abort    context.CancelFunc // cancels the operation in progress
}

// startWorker runs do in a goroutine. do should return soon after stopping is canceled, but finish the
// operation in progress with ctx, which is canceled only when the caller gives up waiting. parent
// supplies only the worker's rank, which orders goroutines that wake at the same instant.
func startWorker(parent context.Context, do func(ctx, stopping context.Context)) *worker {
	w := &worker{done: make(chan struct{})}
	parent = workerContext(parent)
	w.stopping, w.stop = context.WithCancel(parent)
	ctx, kill := context.WithCancel(parent)
	w.abort = kill
	go func() {
		defer close(w.done)
		do(ctx, w.stopping)
	}()
	return w
}

// end stops the worker and waits for it.
func (w *worker) end(ctx context.Context) error {
	w.stop()
	select {
	case <-w.done:
		w.abort()
		return nil
	case <-ctx.Done():
		w.abort()
		return fmt.Errorf("stop the operation in progress: %w", context.Cause(ctx))
	}
}

// stopped reports whether the worker has returned.
func (w *worker) stopped() bool {
	select {
	case <-w.done:
		return true
	default:
		return false
	}
}

// sleep waits for d or until ctx is canceled, and reports whether the full time passed.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return !awaitRank(ctx) || ctx.Err() == nil // a goroutine that wakes at the same instant and runs first may cancel ctx
	case <-ctx.Done():
		return false
	}
}
