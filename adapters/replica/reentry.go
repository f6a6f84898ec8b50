package replica

import (
	"sync"
	"sync/atomic"

	"nines/bench"
	"nines/internal/eventloop"
)

// A link without delay runs the receiver on the sender's stack, and so does a client on an event loop. This file keeps
// such chains of calls from leading back into a replica, which may hold a lock or be halfway through an update.

// A reentrant replica only queues the calls and messages that it receives. An event loop calls it directly, which saves
// an event for each operation.
type reentrant interface{ Reentrant() }

// A callQueue runs functions in order, and never on the stack of the caller.
type callQueue struct {
	loop *eventloop.Loop // nil to use a goroutine

	mu      sync.Mutex
	pending []func()
	drained chan struct{} // nil unless functions are pending or running
}

func (q *callQueue) add(fn func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending = append(q.pending, fn)
	if q.drained != nil {
		return
	}
	q.drained = make(chan struct{})
	if q.loop != nil {
		q.loop.NewTimer(q.drain).Trigger()
		return
	}
	go q.drain()
}

func (q *callQueue) drain() {
	for batch := q.take(); batch != nil; batch = q.take() {
		for _, fn := range batch {
			fn()
		}
	}
}

func (q *callQueue) take() []func() {
	q.mu.Lock()
	defer q.mu.Unlock()
	batch := q.pending
	q.pending = nil
	if batch == nil {
		close(q.drained)
		q.drained = nil
	}
	return batch
}

// wait waits for the queue's goroutine, if it has one.
func (q *callQueue) wait() {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained != nil && q.loop == nil {
		<-drained
	}
}

// A messageGate queues the messages that arrive while their receiver is inside Send. That also rules out a deadlock of
// nodes that send to each other with their locks held: the last of them finds its receiver inside Send.
type messageGate struct {
	busy  atomic.Int64 // calls of Send in progress, plus queued messages, which later ones must not overtake
	queue callQueue
}

// deliver passes a message to the replica's handler.
func (s *Server) deliver(handler func(from string, payload any), from string, payload any) {
	if s.gate.busy.Load() == 0 || s.callsDirectly() {
		handler(from, payload)
		return
	}
	s.gate.busy.Add(1)
	s.gate.queue.add(func() {
		defer s.gate.busy.Add(-1)
		select {
		case <-s.stop:
		default:
			handler(from, payload)
		}
	})
}

// callsDirectly reports whether the replica is reentrant and runs on an event loop.
func (s *Server) callsDirectly() bool {
	if s.loop == nil {
		return false
	}
	_, ok := s.replica.(reentrant)
	return ok
}

// runLater runs tasks that a replica has caused. They may lead to a call of Submit.
func (s *Server) runLater(tasks []task) {
	switch {
	case len(tasks) == 0:
	case s.callsDirectly():
		s.run(tasks)
	default:
		s.later.add(func() { s.run(tasks) })
	}
}

// submit passes a call to the replica.
func (s *Server) submit(c Call) error {
	if s.loop != nil && !s.callsDirectly() {
		c.Done = laterCompleter{c.Done, &s.later}
	}
	return s.replica.Submit(c)
}

// A laterCompleter is for an event loop, on which completing a call starts the client's next one.
type laterCompleter struct {
	done  Completer
	queue *callQueue
}

// Complete implements [Completer].
func (l laterCompleter) Complete(attempt uint64, r bench.Reply, err error) {
	l.queue.add(func() { l.done.Complete(attempt, r, err) })
}
