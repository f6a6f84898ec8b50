package balance

import (
	"sync"
)

// A race coordinates two requests for one operation. The first to succeed wins and cancels the other. A
// nil race stands for a single request.
type race struct {
	mu       sync.Mutex
	won      bool
	inFlight [2]*session // set while the request is in flight
}

// start reports whether request i may be sent, which it may not if the other has already won.
func (r *race) start(i int, s *session) bool {
	if r == nil {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.won {
		return false
	}
	r.inFlight[i] = s
	return true
}

// end records that request i has returned, and reports whether it won.
func (r *race) end(i int, ok bool) bool {
	if r == nil {
		return ok
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.inFlight[i] = nil
	if !ok || r.won {
		return false
	}
	r.won = true
	if other := r.inFlight[1-i]; other != nil {
		other.abort()
	}
	return true
}
