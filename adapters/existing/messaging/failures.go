package messaging

import (
	"errors"
	"sync"
)

// ErrNotServed marks the error of a [bench.Receive] that has waited for [Poll], and for which the broker gave a
// reason instead of a message. The session remains usable.
var ErrNotServed = errors.New("the broker does not serve the consumer")

// failures tells the probes of delivery why no consumer can receive. Without it, they would only time out.
type failures struct {
	mu      sync.Mutex
	current *round
}

// A round ends when every consumer has failed, and none has been served in between.
type round struct {
	errs  map[int]error // by node; read-only once ended is closed
	ended chan struct{}
}

// next returns the round that has not ended yet.
func (f *failures) next() *round {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.open()
}

// open is like next, for a caller that holds the lock.
func (f *failures) open() *round {
	if f.current == nil {
		f.current = &round{errs: make(map[int]error), ended: make(chan struct{})}
	}
	return f.current
}

// observe takes the result of a node's consumer, which is one of n.
func (f *failures) observe(node, n int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.open()
	if err == nil {
		clear(r.errs)
		return
	}
	r.errs[node] = err
	if len(r.errs) == n {
		close(r.ended)
		f.current = nil
	}
}
