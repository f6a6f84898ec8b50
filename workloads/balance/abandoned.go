package balance

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"nines/bench"
)

// A call is a request in a goroutine of its own, so that its client can stop waiting without canceling it.
type call struct {
	op       bench.Op
	began    time.Time
	done     chan struct{} // closed once the fields below are set
	reply    bench.Reply
	err      error
	panicked error
}

func startCall(s *session, op *bench.Op) *call {
	c := &call{op: *op, began: time.Now(), done: make(chan struct{})}
	ctx, client := s.ctx, s.client
	go func() {
		defer close(c.done)
		defer func() {
			if v := recover(); v != nil {
				c.panicked = fmt.Errorf("%v\n%s", v, debug.Stack())
			}
		}()
		c.reply, c.err = client.Do(ctx, &c.op)
	}()
	return c
}

// wait reports whether the call is done within d.
func (c *call) wait(d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-c.done:
		return true
	case <-timer.C:
		return false
	}
}

// result raises a panic of the call again in the session's goroutine, where the engine recovers it.
func (c *call) result() (bench.Reply, error) {
	if c.panicked != nil {
		panic(c.panicked)
	}
	return c.reply, c.err
}

// abandonedRequests keeps the requests open that have timed out. A client library or a server would drop the work of a
// canceled request, and so hide the load that the retries add. The limit bounds the memory for them.
type abandonedRequests struct {
	limit  time.Duration // how long after it was sent a request is canceled
	ctx    context.Context
	cancel context.CancelFunc
	open   sync.WaitGroup

	mu       sync.Mutex
	panicked error // the first panic
}

func newAbandonedRequests(limit time.Duration) *abandonedRequests {
	a := &abandonedRequests{limit: cmp.Or(limit, bench.DefaultAbandon)}
	a.ctx, a.cancel = context.WithCancel(context.Background())
	return a
}

// adopt takes the connection of s, and closes it when the call is done.
func (a *abandonedRequests) adopt(c *call, s *session) {
	client, cancel := s.client, s.cancel
	s.client = nil
	s.detach()
	a.open.Go(func() {
		ctx, stop := context.WithDeadline(a.ctx, c.began.Add(a.limit))
		defer stop()
		select {
		case <-c.done:
		case <-ctx.Done():
		}
		cancel()
		<-c.done
		if c.panicked == nil { // otherwise the client may hold locks
			_ = client.Close() // an error from Close does not affect any measurement
			return
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		a.panicked = cmp.Or(a.panicked, c.panicked)
	})
}

// EndAttempts cancels the attempts that have timed out and are still open, and waits for them. [bench.Run] calls it
// after the last operation.
func (b *Balancer) EndAttempts() error {
	a := b.abandoned
	if a == nil {
		return nil
	}
	a.cancel()
	a.open.Wait()
	if a.panicked != nil {
		return fmt.Errorf("panic in an attempt that had timed out: %w", a.panicked)
	}
	return nil
}
