package link

import (
	"sync"
	"sync/atomic"
)

// An Endpoint is a running node's connection to the fabric. It is safe for concurrent use.
type Endpoint struct {
	f       *Fabric
	node    *node
	handler atomic.Pointer[func(from string, payload any, size int)]

	// running counts the handlers in progress. Detach sets gone, and adds the constant detached to
	// running. idle is closed when the last handler of a detached endpoint returns.
	gone    atomic.Bool
	running atomic.Int64
	once    sync.Once
	idle    chan struct{}
}

// detached is a flag that is added to Endpoint.running to keep new handlers from starting.
const detached = 1 << 40

// Send sends a message of size bytes to a node. It never blocks. The message is silently lost if a fault
// drops it, if the receiver is detached before it arrives, or if there is no such node. A message to the
// sender itself arrives immediately, is not subject to faults, and is not counted by Cost.
//
// On a link without delay, Send calls the receiver's handler directly. Do not hold a lock that this
// handler, or any handler that it triggers, acquires.
func (e *Endpoint) Send(to string, payload any, size int) {
	l := e.node.to[to]
	if l == nil || !e.live() {
		return
	}
	l.messages.Add(1)
	l.bytes.Add(uint64(size))
	if l.slowPath.Load() || l.pending.Load() != 0 {
		l.sendSlow(e, payload, size)
		return
	}
	if peer := l.to.attached.Load(); peer != nil {
		peer.receive(e.node.name, payload, size)
	}
}

// Handle sets the handler for incoming messages. fn must not block, must be safe for concurrent use, and
// must not call Detach or Close. Messages that arrive before Handle is called are lost.
func (e *Endpoint) Handle(fn func(from string, payload any)) {
	e.HandleSized(func(from string, payload any, _ int) { fn(from, payload) })
}

// HandleSized is like Handle for a handler that also takes the size that was passed to Send.
func (e *Endpoint) HandleSized(fn func(from string, payload any, size int)) { e.handler.Store(&fn) }

// Detach disconnects the node. After it returns, no handler of the endpoint is running or will run.
// Messages in flight to the node are lost, except those held back for reordering. Messages that it has
// sent are still delivered.
func (e *Endpoint) Detach() {
	if e.gone.Swap(true) {
		<-e.idle
		return
	}
	left := e.running.Add(detached) // no new handler starts after this
	e.f.mu.Lock()
	e.node.attached.CompareAndSwap(e, nil)
	for _, l := range e.node.in {
		l.dropQueued()
	}
	for _, l := range e.node.out {
		l.closeStreams()
	}
	e.f.mu.Unlock()
	if left == detached {
		e.closeIdle()
	}
	<-e.idle
}

func (e *Endpoint) closeIdle() { e.once.Do(func() { close(e.idle) }) }

func (e *Endpoint) live() bool { return e.running.Load() < detached }

// receive runs the handler, unless the endpoint is detached.
func (e *Endpoint) receive(from string, payload any, size int) {
	if e.running.Add(1) < detached {
		if fn := e.handler.Load(); fn != nil {
			(*fn)(from, payload, size)
		}
	}
	if e.running.Add(-1) == detached {
		e.closeIdle()
	}
}
