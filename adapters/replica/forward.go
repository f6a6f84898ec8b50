package replica

import (
	"errors"

	"nines/adapters/kv"
	"nines/bench"
)

// request asks the leader to perform an operation for another node's client.
type request struct {
	session, seq, attempt uint64
	number                uint8 // sequence number among the requests for this attempt
	resent                bool  // the previous request went to the same node
	op                    bench.Op
}

// Forwarded tells a host's model of CPU time that the message is a client's request, and whether it only stands in for
// a retransmission by TCP.
func (m request) Forwarded() (resent bool) { return m.resent }

// response answers all requests for an attempt that have arrived so far. An error is transmitted as its
// class and text.
type response struct {
	session, attempt uint64
	requests         requests
	reply            bench.Reply
	class            errorClass
	leader           string // leader hint, for notLeader
	text             string
}

// OverConnection ties a message to its connection; see package link. A restarted node therefore never
// receives a duplicate of a request that it may have rejected before the restart.
func (request) OverConnection()  {}
func (response) OverConnection() {}

type errorClass uint8

const (
	success errorClass = iota
	notLeader
	rejected
	aborted // an aborted transaction, which also counts as rejected
	lost
	other
)

// Encoded sizes in bytes, with fixed-width fields and one byte for the type. Written values and
// transaction results are counted in addition.
const (
	opSize       = 1 + 8 + 8 + 8 + 4 + 4
	requestFixed = 1 + 3*8 + 1 + opSize
	responseSize = 1 + 3*8 + 4 + 1
)

func requestSize(op *bench.Op) int {
	switch op.Kind {
	case bench.Read:
		return requestFixed
	case bench.Transact:
		return requestFixed + kv.MicrosSize(op.Txn.Micros, op.Size)
	default:
		return requestFixed + int(op.Size)
	}
}

func (m *response) size() int {
	n := responseSize + len(m.leader) + len(m.text)
	if m.reply.Txn != nil {
		n += kv.FoundSize(m.reply.Txn.Found)
	}
	return n
}

// protocolPort is the Port that the replica sees. It filters out the messages between Servers.
type protocolPort struct{ s *Server }

func (p protocolPort) Send(to string, payload any, size int) {
	p.s.gate.busy.Add(1)
	p.s.port.Send(to, payload, size)
	p.s.gate.busy.Add(-1)
}

func (p protocolPort) Handle(fn func(from string, payload any)) {
	s := p.s
	s.port.Handle(func(from string, payload any) {
		switch m := payload.(type) {
		case request:
			s.serve(from, m)
		case response:
			s.onResponse(m)
		default:
			s.deliver(fn, from, payload)
		}
	})
}

// serve submits a forwarded operation to the replica, unless it is a duplicate.
func (s *Server) serve(from string, m request) {
	if !s.open.Load() || s.failed.Load() {
		return
	}
	c := newCaller(s, from, m)
	switch owner := s.callers.dedup(c); owner {
	case nil:
	case c:
		call := Call{Session: m.session, Seq: m.seq, Attempt: m.attempt, Op: m.op, Done: c}
		if err := s.submit(call); err != nil {
			c.Complete(m.attempt, bench.Reply{}, err)
		}
	default:
		owner.send(1<<m.number, bench.Reply{Value: owner.value}, nil)
	}
}

// classify records err in the response.
func (m *response) classify(err error) {
	var notLeaderErr *bench.NotLeaderError
	switch {
	case err == nil:
	case errors.As(err, &notLeaderErr):
		m.class, m.leader = notLeader, notLeaderErr.Leader
	case errors.Is(err, bench.ErrAborted):
		m.class, m.text = aborted, err.Error()
	case errors.Is(err, bench.ErrRejected):
		m.class, m.text = rejected, err.Error()
	case errors.Is(err, ErrLost):
		m.class = lost
	default:
		m.class, m.text = other, err.Error()
	}
}

func (m *response) err() error {
	switch m.class {
	case success:
		return nil
	case aborted:
		return remoteError{m.text, bench.ErrAborted}
	case rejected:
		return remoteError{m.text, bench.ErrRejected}
	case lost:
		return ErrLost
	default:
		return remoteError{m.text, nil}
	}
}

// remoteError is the leader's error as received over the network.
type remoteError struct {
	text  string
	class error
}

func (e remoteError) Error() string { return "at the leader: " + e.text }
func (e remoteError) Unwrap() error { return e.class }
