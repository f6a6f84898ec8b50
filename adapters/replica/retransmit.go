package replica

import (
	"time"

	"nines/bench"
)

// forwarded is a session's attempt that has been forwarded to another node. Its request is retransmitted
// as often as necessary, because messages may be lost and the leader may change. A result for any of the
// requests completes the attempt. A rejection applies only to the requests it names, and the attempt is
// rejected once all of them are.
type forwarded struct {
	call  Call
	to    string        // recipient of the last request
	began time.Time     // when the first request was sent
	due   time.Time     // when the next retransmission is due
	wait  time.Duration // current retransmission timeout
	sent  int           // number of requests sent
	open  requests      // requests not yet rejected
	lost  bool          // a request that is no longer awaited may still have taken effect

	redirected bool // the last request followed a leader hint
}

// maxTimeoutFactor caps the retransmission timeout, in election timeouts. The receiver merges requests
// for the same attempt, so a retransmission costs only a message.
const maxTimeoutFactor = 2

// initialTimeout returns the retransmission timeout of an attempt's first request. It is at least a
// heartbeat interval, after which the protocols retransmit too. s.mu must be held.
func (s *Server) initialTimeout() time.Duration {
	return min(s.rtt.Patience(s.timing.Heartbeat, s.timing.Election), maxTimeoutFactor*s.timing.Election)
}

// task is a request to send or a call to complete. It calls out of the Server, so it is deferred until
// Server.mu is released.
type task struct {
	call   Call
	to     string // recipient, or "" to complete the call
	number int    // request number
	resent bool   // see [request]
	reply  bench.Reply
	err    error
}

func (s *Server) run(tasks []task) {
	for i := range tasks {
		s.do(&tasks[i])
	}
}

// do runs a task. On a zero-latency link, the response to a request may arrive before Send returns.
func (s *Server) do(e *task) {
	c := &e.call
	if e.to == "" {
		c.Complete(e.reply, e.err)
		return
	}
	s.port.Send(e.to, request{c.Session, c.Seq, c.Attempt, uint8(e.number), e.resent, c.Op}, requestSize(&c.Op))
}

// sendRequest returns the task that sends f's next request to a node. After too many requests, it ends
// the attempt so that the session starts another. s.mu must be held.
func (s *Server) sendRequest(to string, f *forwarded) task {
	if f.sent == maxRequests {
		delete(s.remote, f.call.Session)
		return task{call: f.call, err: ErrLost}
	}
	e := task{call: f.call, to: to, number: f.sent, resent: to == f.to}
	now := s.loop.Now()
	if f.sent == 0 {
		f.began = now
	}
	f.to, f.due = to, now.Add(f.wait)
	f.open |= 1 << f.sent
	f.sent++
	return e
}

// onResponse handles the response to a forwarded call.
func (s *Server) onResponse(m response) {
	s.mu.Lock()
	f := s.remote[m.session]
	if f == nil || f.call.Attempt != m.attempt {
		s.mu.Unlock()
		return
	}
	next, ok := s.applyResponse(f, &m)
	var others []task
	if m.class == success && len(s.held) > 0 {
		others = s.release(len(s.held))
	}
	s.mu.Unlock()
	switch {
	case ok && next.to != "": // a redirect, possibly on the stack of the replica that responded
		s.runLater([]task{next})
	case ok:
		s.do(&next)
	}
	s.run(others)
}

// applyResponse updates f with a response, and returns the resulting task, if any. s.mu must be held.
func (s *Server) applyResponse(f *forwarded, m *response) (next task, ok bool) {
	switch m.class {
	case success, aborted, other: // the command's outcome, whichever request it answers
		delete(s.remote, m.session)
		if m.requests&1 != 0 { // sample the round trip only if the response covers the first request
			s.rtt.Took(s.loop.Since(f.began))
		}
		return task{call: f.call, reply: m.reply, err: m.err()}, true
	}
	if f.open&m.requests == 0 {
		return task{}, false // a duplicate response: none of its requests is still awaited
	}
	newest := m.requests>>(f.sent-1) != 0
	f.open &^= m.requests
	f.lost = f.lost || m.class == lost
	if newest && m.class == notLeader && s.redirects(f, m.leader) {
		f.redirected = true
		return s.sendRequest(m.leader, f), true
	}
	if f.open != 0 {
		return task{}, false
	}
	delete(s.remote, m.session)
	switch {
	case f.lost:
		return task{call: f.call, err: ErrLost}, true
	case m.class == notLeader:
		s.held[m.session] = f.call
		return task{}, false
	default:
		return task{call: f.call, err: m.err()}, true
	}
}

// redirects reports whether to follow a non-leader's hint. Only one hint is followed, because two nodes
// that name each other would keep the link busy. After that, or without a hint, the call waits for a
// leader change or the next tick.
func (s *Server) redirects(f *forwarded, hint string) bool {
	return !f.redirected && hint != "" && hint != f.to && hint != s.id
}
