package balance

import (
	"context"
	"time"

	"nines/bench"
)

// A requestTimeout ends a client's wait for one request. The zero value never expires.
type requestTimeout struct {
	timer  *time.Timer // cancels the session
	onLoop *session    // set instead of timer on an event loop

	abandoned *abandonedRequests // if set, it takes over from timer once the session is connected
	end       time.Time
	expired   bool // the request was left to abandoned
}

// setContext prepares s for a dial. ctx lives as long as the client.
func (c *client) setContext(ctx context.Context, s *session) {
	if c.abandoned == nil {
		s.ctx, s.cancel = context.WithCancel(ctx)
		return
	}
	own, cancel := context.WithCancel(context.WithoutCancel(ctx))
	detach := context.AfterFunc(ctx, cancel)
	s.ctx, s.detach = own, detach
	s.cancel = func() {
		detach()
		cancel()
	}
}

// startTimeout starts the timeout of a request in s, which may still have to dial.
func (c *client) startTimeout(s *session) requestTimeout {
	switch {
	case c.timeout == 0:
		return requestTimeout{}
	case c.loop == nil:
		return requestTimeout{timer: time.AfterFunc(c.timeout, s.cancel), abandoned: c.abandoned, end: time.Now().Add(c.timeout)}
	case s.expiry == nil:
		s.expiry = c.loop.NewTimer(func() {
			s.expired = true
			s.abort() // the node is not told, so it still does the work
		})
	}
	s.expired = false
	s.expiry.Reset(c.timeout)
	return requestTimeout{onLoop: s}
}

// do performs op in a session that is connected.
func (t *requestTimeout) do(s *session, op *bench.Op) (bench.Reply, error) {
	if t.abandoned == nil || !t.timer.Stop() {
		return s.client.Do(s.ctx, op)
	}
	t.timer = nil
	call := startCall(s, op)
	if call.wait(time.Until(t.end)) {
		return call.result()
	}
	t.expired = true
	t.abandoned.adopt(call, s)
	return bench.Reply{}, context.DeadlineExceeded
}

// stop reports whether the timeout has expired. The session must then be closed, even if the request succeeded.
func (t *requestTimeout) stop() (expired bool) {
	if t.onLoop != nil {
		t.onLoop.expiry.Stop()
		return t.onLoop.expired
	}
	return t.expired || t.timer != nil && !t.timer.Stop()
}
