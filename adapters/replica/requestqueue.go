package replica

import (
	"cmp"
	"errors"

	"nines/bench"
)

// A requestQueue is a [Port] whose host makes requests wait for the node, because the node is paused or its CPU time is modeled.
type requestQueue interface {
	// QueuesRequests reports whether a request that arrives now must go through QueueRequest.
	QueuesRequests() bool
	// QueueRequest calls serve when the node gets to a request of size bytes, or after the node has stopped. If the queue is
	// full, it never calls serve.
	QueueRequest(size int, serve func())
	// Respond calls send when the node has done the work that it has reported to its [Meter].
	Respond(send func())
}

// afterWork delays the responses to a session until the node has done the work that produced them.
type afterWork struct{ *Session }

func (s afterWork) Complete(attempt uint64, r bench.Reply, err error) {
	s.server.queue.Respond(func() { s.Session.Complete(attempt, r, err) })
}

func (s *Server) queuesRequests() bool { return s.queue != nil && s.queue.QueuesRequests() }

// enqueue starts an attempt once it has passed the node's queue. A client that gives up meanwhile cannot take its request
// back, so the outcome is unknown to it.
func (s *Session) enqueue(c Call) {
	server := s.server
	c.Done = afterWork{s}
	server.queue.QueueRequest(requestSize(&c.Op), func() {
		var err error
		switch {
		case server.isClosed():
			err = ErrLost
		case s.waiting.Load() == c.Attempt:
			err = server.start(c)
		default:
			server.startAbandoned(c)
		}
		if err != nil {
			c.Complete(bench.Reply{}, err)
		}
	})
}

func (s *Server) isClosed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// startAbandoned does the work of a call whose client has given up. It forwards the call at most once and keeps no record
// of it, because the session may have a later call by now, and would never ask the Server to forget this one.
func (s *Server) startAbandoned(c Call) {
	var notLeaderErr *bench.NotLeaderError
	if err := s.submit(c); !errors.As(err, &notLeaderErr) || !s.forward {
		return
	}
	s.mu.Lock()
	to := cmp.Or(notLeaderErr.Leader, s.leader)
	s.mu.Unlock()
	if to != "" && to != s.id {
		s.do(&task{call: c, to: to})
	}
}
