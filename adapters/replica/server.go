package replica

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
	"nines/internal/sleep"
)

// A Server is the protocol-independent part of a node, between the client sessions and the node's
// [Replica]. It forwards operations that the replica cannot serve to the leader, and holds them while no
// leader is known.
type Server struct {
	id         string
	port       Port
	queue      requestQueue // nil if the host has none
	replica    Replica
	forward    bool
	atMostOnce bool // see [ServerConfig]
	timing     Timing

	open   atomic.Bool // the replica has been opened; forwarded requests that arrive earlier are dropped
	failed atomic.Bool // the replica has failed; forwarded requests are dropped, as in a crash

	callers callers // requests forwarded by other nodes

	gate  messageGate
	later callQueue // work that must not run on the stack of a replica

	mu     sync.Mutex            // never held while sending a message or completing a call
	leader string                // last known leader, or ""
	rtt    Pace                  // round-trip time of forwarded calls
	remote map[uint64]*forwarded // by session: forwarded and not yet answered
	held   map[uint64]Call       // by session: waiting for a leader
	closed bool

	stop chan struct{}
	done sync.WaitGroup

	loop   *eventloop.Loop  // nil if the Server runs on goroutines and package time
	ticker *eventloop.Timer // on an event loop: fires at the next tick
}

// ServerConfig holds a Server's settings beyond the node's Env.
type ServerConfig struct {
	// Reject makes a node reject an operation that it cannot serve, with a leader hint, instead of
	// forwarding and retrying it.
	Reject bool
	// AtMostOnce is for a system that does not remove duplicates. A command whose outcome is unknown is then never
	// sent again, and its client gets [ErrLost] or a timeout.
	AtMostOnce bool
}

// Serve opens a node and starts its Server.
func Serve(env Env, open Open, cfg ServerConfig) (*Server, error) {
	if err := env.Timing.Validate(); err != nil {
		return nil, fmt.Errorf("open node %s: %w", env.ID, err)
	}
	s := &Server{
		id:         env.ID,
		port:       env.Link,
		forward:    !cfg.Reject,
		atMostOnce: cfg.AtMostOnce,
		timing:     env.Timing,
		remote:     make(map[uint64]*forwarded),
		held:       make(map[uint64]Call),
		stop:       make(chan struct{}),
		loop:       env.Agenda,
		gate:       messageGate{queue: callQueue{loop: env.Agenda}},
		later:      callQueue{loop: env.Agenda},
	}
	s.queue, _ = env.Link.(requestQueue)
	events := env.Events
	env.Events = func(e bench.Event) {
		s.trackLeader(e)
		events(e)
	}
	env.Link = protocolPort{s}
	r, err := open(env)
	if err != nil {
		return nil, fmt.Errorf("open node %s: %w", env.ID, err)
	}
	s.replica = r
	s.open.Store(true)
	if s.loop == nil {
		s.done.Go(s.tick)
		return s, nil
	}
	s.ticker = s.loop.NewTimer(func() {
		s.ticker.Reset(s.timing.Heartbeat)
		s.retry(s.loop.Now())
	})
	s.ticker.Reset(s.timing.Heartbeat)
	return s, nil
}

// Replica returns the node's replica, to reach its optional interfaces.
func (s *Server) Replica() Replica { return s.replica }

// Status returns the replica's status.
func (s *Server) Status() bench.Status { return s.replica.Status() }

// Close stops the node like a crash. Pending operations end with an unknown outcome, except those still
// waiting for a leader, which are rejected.
func (s *Server) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil
	}
	s.closed = true
	s.mu.Unlock()
	close(s.stop)
	s.ticker.Stop()
	s.gate.queue.wait()
	err := s.replica.Close()
	s.done.Wait()
	s.later.wait()

	s.mu.Lock()
	remote, held := s.remote, s.held
	s.remote, s.held = nil, nil
	s.mu.Unlock()
	for _, session := range sortedSessions(remote) {
		remote[session].call.Complete(bench.Reply{}, ErrLost)
	}
	for _, session := range sortedSessions(held) {
		c := held[session]
		c.Complete(bench.Reply{}, s.downError())
	}
	return err
}

func (s *Server) downError() error {
	return fmt.Errorf("node %s is down: %w", s.id, bench.ErrRejected)
}

// worthRetrying reports whether a session should retry after err, that is, whether the node lost its
// leadership before or during the call.
func (s *Server) worthRetrying(c *Call, err error) bool {
	if errors.Is(err, errRetry) {
		return true
	}
	if errors.Is(err, ErrLost) && !s.mayResend(c) {
		return false
	}
	var notLeaderErr *bench.NotLeaderError
	if !errors.Is(err, ErrLost) && !errors.As(err, &notLeaderErr) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.forward && !s.closed
}

// mayResend reports whether a call that may have taken effect can be sent again.
func (s *Server) mayResend(c *Call) bool { return !s.atMostOnce || c.Op.Kind == bench.Read }

// start starts one attempt. An error means that it was not started.
func (s *Server) start(c Call) error {
	err := s.submit(c)
	if err == nil {
		return nil
	}
	var notLeaderErr *bench.NotLeaderError
	if !errors.As(err, &notLeaderErr) || !s.forward {
		return err
	}
	to := notLeaderErr.Leader
	s.mu.Lock()
	if to == "" {
		to = s.leader
	}
	if s.closed {
		s.mu.Unlock()
		return s.downError()
	}
	if to == "" || to == s.id {
		s.held[c.Session] = c
		s.mu.Unlock()
		return nil
	}
	f := &forwarded{call: c, wait: s.initialTimeout()}
	s.remote[c.Session] = f
	first := s.sendRequest(to, f)
	s.mu.Unlock()
	s.do(&first)
	return nil
}

// forget drops a session's call. It reports whether the call was still held here, and therefore had no
// effect.
func (s *Server) forget(session uint64) (held bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, held = s.held[session]
	delete(s.held, session)
	delete(s.remote, session)
	return held
}

// trackLeader tracks the leader through the replica's events. Forwarded calls that may be resent go to every new leader,
// even a re-elected one, because it does not have its predecessor's requests.
func (s *Server) trackLeader(e bench.Event) {
	var leader string
	switch e.Kind {
	case bench.EventLeader:
		leader = s.id
	case bench.EventFollows:
		leader = e.Detail
	case bench.EventNoLeader:
	case bench.EventFailed:
		s.failed.Store(true)
		leader = s.id // name this node as leader so that held calls are rejected; forwarded calls may still be answered
	default:
		return
	}
	s.mu.Lock()
	s.leader = leader
	todo := s.release(len(s.held))
	if leader != "" && e.Kind != bench.EventFailed {
		todo = slices.Grow(todo, len(s.remote))
		for _, session := range sortedSessions(s.remote) {
			f := s.remote[session]
			if !s.mayResend(&f.call) {
				delete(s.remote, session)
				todo = append(todo, task{call: f.call, err: ErrLost})
				continue
			}
			f.wait, f.redirected = s.initialTimeout(), false
			todo = append(todo, s.sendRequest(leader, f))
		}
	}
	s.mu.Unlock()
	s.runLater(todo)
}

// sortedSessions returns the keys of a map in ascending order, so that messages are sent in a
// deterministic order.
func sortedSessions[V any](bySession map[uint64]V) []uint64 {
	return slices.Sorted(maps.Keys(bySession))
}

// tick calls retry once per heartbeat interval.
func (s *Server) tick() {
	for now := range sleep.Ticks(s.stop, s.timing.Heartbeat) {
		s.retry(now)
	}
}

// retry retries the calls that are stuck because of a lost message or a stale hint.
func (s *Server) retry(now time.Time) {
	s.mu.Lock()
	released := s.release(probeCalls)
	overdue := s.overdue(now)
	s.mu.Unlock()
	s.run(released)
	s.run(overdue)
}

// probeCalls is the number of held calls released per tick, to probe whether the presumed leader is
// leading yet. The rest are released once it answers one.
const probeCalls = 16

// release removes up to limit held calls, if a leader is known. They had no effect, and their sessions
// retry them. s.mu must be held.
func (s *Server) release(limit int) (todo []task) {
	if s.leader == "" || len(s.held) == 0 {
		return nil
	}
	sessions := sortedSessions(s.held)
	sessions = sessions[:min(limit, len(sessions))]
	todo = make([]task, 0, len(sessions))
	for _, session := range sessions {
		todo = append(todo, task{call: s.held[session], err: errRetry})
		delete(s.held, session)
	}
	return todo
}

// overdue retransmits the requests whose timeout has expired. The call may only be slow, so the timeout
// doubles each time. s.mu must be held.
func (s *Server) overdue(now time.Time) (todo []task) {
	var due []uint64
	for session, f := range s.remote {
		if !now.Before(f.due) {
			due = append(due, session)
		}
	}
	slices.Sort(due)
	todo = make([]task, 0, len(due))
	for _, session := range due {
		f := s.remote[session]
		switch {
		case s.failed.Load(): // the session learns of the failure when it retries
			delete(s.remote, session)
			todo = append(todo, task{call: f.call, err: ErrLost})
		case s.mayResend(&f.call):
			f.wait, f.redirected = min(2*f.wait, maxTimeoutFactor*s.timing.Election), false
			todo = append(todo, s.sendRequest(cmp.Or(s.leader, f.to), f))
		}
	}
	return todo
}
