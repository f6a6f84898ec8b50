package inproc

import (
	"sync"
	"time"

	"nines/adapters/link"
	"nines/internal/eventloop"
)

// An endpoint is the connection of a running replica to its links.
type endpoint interface {
	Send(to string, payload any, size int)
	Handle(fn func(from string, payload any))
	HandleSized(fn func(from string, payload any, size int))
	Detach()
}

// attach connects a starting node to its links.
func (c *Cluster) attach(n *node) (endpoint, error) {
	e, err := c.fabric.Attach(n.name)
	if err != nil || n.turn == nil {
		return e, err
	}
	return &staggeredEndpoint{Endpoint: e, turn: n.turn}, nil
}

// A staggeredEndpoint holds arriving messages back until the node's turn, and keeps their order.
type staggeredEndpoint struct {
	*link.Endpoint
	turn *eventloop.Turn

	mu       sync.Mutex // never held during a delivery
	held     []func()
	timer    *time.Timer    // set while the held messages wait or are being delivered
	released sync.WaitGroup // counts that timer
}

// Handle is like [link.Endpoint.Handle].
func (e *staggeredEndpoint) Handle(fn func(from string, payload any)) {
	e.HandleSized(func(from string, payload any, _ int) { fn(from, payload) })
}

// HandleSized is like [link.Endpoint.HandleSized].
func (e *staggeredEndpoint) HandleSized(fn func(from string, payload any, size int)) {
	e.Endpoint.HandleSized(func(from string, payload any, size int) {
		deliver := func() { fn(from, payload, size) }
		if !e.hold(deliver) {
			deliver()
		}
	})
}

// hold queues a delivery, unless it can take place at once.
func (e *staggeredEndpoint) hold(deliver func()) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.timer == nil {
		wait := e.turn.Reserve()
		if wait == 0 {
			return false
		}
		e.released.Add(1)
		e.timer = time.AfterFunc(wait, e.release)
	}
	e.held = append(e.held, deliver)
	return true
}

func (e *staggeredEndpoint) release() {
	defer e.released.Done()
	for deliver := e.next(); deliver != nil; deliver = e.next() {
		deliver()
	}
}

// next removes the oldest delivery, or returns nil if none is left.
func (e *staggeredEndpoint) next() (deliver func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.held) == 0 {
		e.held, e.timer = nil, nil
		return nil
	}
	deliver, e.held = e.held[0], e.held[1:]
	return deliver
}

// Detach is like [link.Endpoint.Detach]. The held messages are lost, like those in flight.
func (e *staggeredEndpoint) Detach() {
	e.Endpoint.Detach()
	e.mu.Lock()
	e.held = nil
	if e.timer != nil && e.timer.Stop() {
		e.released.Done()
	}
	e.mu.Unlock()
	e.released.Wait()
}
