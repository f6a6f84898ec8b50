package balance

import "time"

// A requestTimeout cancels a session if its request takes too long. The system is not told more than any client would
// tell it, so it may still do the work. The zero value never expires.
type requestTimeout struct {
	timer  *time.Timer
	onLoop *session // set instead of timer on an event loop
}

// startTimeout starts the timeout of a request in s, which may still have to dial.
func (c *client) startTimeout(s *session) requestTimeout {
	switch {
	case c.timeout == 0:
		return requestTimeout{}
	case c.loop == nil:
		return requestTimeout{timer: time.AfterFunc(c.timeout, s.cancel)}
	case s.expiry == nil:
		s.expiry = c.loop.NewTimer(func() {
			s.expired = true
			s.abort()
		})
	}
	s.expired = false
	s.expiry.Reset(c.timeout)
	return requestTimeout{onLoop: s}
}

// stop reports whether the timeout has expired. The session must then be closed, even if the request succeeded.
func (t requestTimeout) stop() (expired bool) {
	if t.onLoop != nil {
		t.onLoop.expiry.Stop()
		return t.onLoop.expired
	}
	return t.timer != nil && !t.timer.Stop()
}
