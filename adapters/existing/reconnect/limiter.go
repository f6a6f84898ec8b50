package reconnect

import (
	"context"
	"fmt"
	"sync"
	"time"

	"nines/bench"
)

// maxWait is how long a request waits for a free connection. With an unbounded queue, every request to
// a slow service would time out while it waits.
const maxWait = time.Second

type noWaitKey struct{}

// WithoutWaiting returns a context whose requests get [ErrBusy] at once if no connection is free. A probe
// that waited would measure our queue and not the service.
func WithoutWaiting(ctx context.Context) context.Context {
	return context.WithValue(ctx, noWaitKey{}, true)
}

// ErrBusy rejects a request because all connections that it may use are waiting for responses.
var ErrBusy = Mark(fmt.Errorf("all connections of nines are in use: %w", bench.ErrRejected), bench.ErrCanceled)

// A Limiter bounds the requests in flight on each connection pool, and so the open connections. The zero
// value is ready for use.
type Limiter struct {
	mu    sync.Mutex
	lanes map[lane]*slots
	spare *slots // those of the lane that was last removed, which at a low rate happens after every request
}

type lane struct {
	pool   any
	writes bool
}

type slots struct {
	taken chan struct{}
	users int // requests that hold or await a slot
}

// Acquire takes one of limit slots of a pool. Reads and writes have separate slots, so that blocked
// writes do not block reads.
func (l *Limiter) Acquire(ctx context.Context, pool any, kind bench.Kind, limit int) (release func(), err error) {
	key := lane{pool, kind != bench.Read}
	s := l.enter(key, limit)
	if err := s.take(ctx); err != nil {
		l.leave(key)
		return nil, err
	}
	return func() { <-s.taken; l.leave(key) }, nil
}

func (s *slots) take(ctx context.Context) error {
	select {
	case s.taken <- struct{}{}:
		return nil
	default:
	}
	if ctx.Value(noWaitKey{}) != nil {
		return ErrBusy
	}
	select {
	case s.taken <- struct{}{}:
		return nil
	case <-time.After(maxWait):
		return ErrBusy
	case <-ctx.Done():
		return Mark(fmt.Errorf("%w: %w", context.Cause(ctx), bench.ErrRejected), bench.ErrCanceled)
	}
}

func (l *Limiter) enter(key lane, limit int) *slots {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lanes == nil {
		l.lanes = make(map[lane]*slots)
	}
	if l.lanes[key] == nil {
		if l.spare == nil || cap(l.spare.taken) != limit {
			l.spare = &slots{taken: make(chan struct{}, limit)}
		}
		l.lanes[key] = l.spare
		l.spare = nil
	}
	l.lanes[key].users++
	return l.lanes[key]
}

func (l *Limiter) leave(key lane) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lanes[key].users--; l.lanes[key].users == 0 {
		l.spare = l.lanes[key]
		delete(l.lanes, key)
	}
}
