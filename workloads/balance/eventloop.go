package balance

import (
	"context"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
)

// A loopClient is a client of a cluster that runs on an event loop. Each operation, and each hedge, runs
// the same code as elsewhere, in a process of the loop instead of a goroutine.
type loopClient struct{ *client }

func newLoopClient(c *client) loopClient {
	over := c.loop.NewSignal()
	c.backoff = &loopBackoff{timer: c.loop.NewTimer(over.Notify), over: over}
	return loopClient{c}
}

// Ask implements [bench.Asker].
func (c loopClient) Ask(ctx context.Context, op *bench.Op, done func(bench.Reply, error)) {
	c.loop.Go(func() { done(c.Do(ctx, op)) })
}

// GiveUp implements [bench.Asker].
func (c loopClient) GiveUp() {
	c.backoff.interrupt()
	for i := range c.sessions {
		if s := &c.sessions[i]; s.client != nil {
			s.abort()
		}
	}
}

// A loopBackoff is the pause before a retry on an event loop, where a process cannot wait for a context.
type loopBackoff struct {
	timer    *eventloop.Timer
	over     *eventloop.Signal
	sleeping bool
}

func (b *loopBackoff) sleep(d time.Duration) {
	b.sleeping = true
	b.timer.Reset(d)
	b.over.Wait()
	b.sleeping = false
}

func (b *loopBackoff) interrupt() {
	if b.sleeping {
		b.timer.Trigger()
	}
}

// afterOnLoop schedules the hedged request like [hedgeRequest.after], but with a timer of the event
// loop.
func (h *hedgeRequest) afterOnLoop(d time.Duration) (stop func()) {
	var returned *eventloop.Signal // nil until the request is sent
	timer := h.loop.NewTimer(func() {
		returned = h.loop.NewSignal()
		h.loop.Go(func() {
			h.send()
			returned.Notify()
		})
	})
	timer.Reset(d)
	return func() {
		timer.Stop()
		returned.Wait()
	}
}
