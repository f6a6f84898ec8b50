package percolator

import (
	"slices"
	"time"

	"nines/adapters/kv"
	"nines/adapters/protocol/twopc"
	"nines/bench"
)

// A server executes the requests to its shard. This file has those that write.
type server struct {
	*leader
	reads
	running map[requestID]bool             // whose retransmissions are ignored
	blocked map[timestamp][]blockedRequest // by the start timestamp of the lock that they wait for

	queued    []command            // for the next entry
	unapplied []*request           // one for each queued or proposed command; nil for a collect
	latches   map[uint64]timestamp // by key: the start timestamp of its unapplied prewrite
	entry     []byte               // reused buffer
}

func newServer(l *leader) *server {
	return &server{
		leader:  l,
		next:    timestamp(l.term << termShift),
		blocked: make(map[timestamp][]blockedRequest),
		running: make(map[requestID]bool),
		latches: make(map[uint64]timestamp),
	}
}

func (s *server) onRequest(m *request) {
	if s.running[m.id] {
		return
	}
	s.running[m.id] = true
	switch body := m.body.(type) {
	case *prewrite:
		s.onPrewrite(m, body)
	case *finish:
		s.enqueue(body, m)
	default:
		s.onRead(m)
	}
}

func (s *server) onPrewrite(m *request, p *prewrite) {
	switch {
	case s.store.locks[p.start] != nil: // the first response was lost
		s.respond(m, resultOf(succeeded))
	case m.id.shard == s.node.Shard() || s.latch(p): // the local coordinator has taken the latches itself
		s.enqueue(p, m)
	case p.start < s.store.safePoint:
		s.respond(m, resultOf(tooOld))
	default:
		s.waitOrRefuse(m, p)
	}
}

// waitOrRefuse lets a prewrite wait if only older transactions are in its way, which may yet roll back. Of two
// transactions that each hold a key of the other, exactly one therefore fails.
func (s *server) waitOrRefuse(m *request, p *prewrite) {
	var youngest timestamp
	for _, w := range p.writes {
		youngest = max(youngest, s.latches[w.Key])
		if l := s.store.lockOfKey[w.Key]; l != nil {
			youngest = max(youngest, l.start)
		}
	}
	if youngest > p.start || s.store.isOutdated(p) {
		s.respond(m, resultOf(conflict))
		return
	}
	s.block(m, youngest)
}

// latch reserves the keys of a prewrite until it is applied. It returns false for a prewrite that would fail, which
// saves a log entry. A refusal is safe even from a deposed leader.
func (s *server) latch(p *prewrite) bool {
	isLatched := func(w kv.Write) bool { return s.latches[w.Key] != 0 }
	if slices.ContainsFunc(p.writes, isLatched) || s.store.check(p) != succeeded {
		return false
	}
	for _, w := range p.writes {
		s.latches[w.Key] = p.start
	}
	return true
}

func (s *server) enqueue(c command, m *request) {
	s.queued = append(s.queued, c)
	s.unapplied = append(s.unapplied, m)
}

// propose replicates the queued commands as one entry. Garbage collection gets no entry of its own.
func (s *server) propose() {
	if len(s.queued) == 0 || s.node.Log().Transferring() {
		return
	}
	if c := s.cleaner.dueCollect(); c != nil {
		s.enqueue(c, nil)
	}
	s.entry = appendEntry(s.entry[:0], s.queued)
	s.node.Log().Propose(s.entry)
	s.queued = s.queued[:0]
}

// applied takes the result of the oldest unapplied command.
func (s *server) applied(r result, released *lock) {
	m := s.unapplied[0]
	s.unapplied = s.unapplied[1:]
	if m == nil {
		return
	}
	if p, ok := m.body.(*prewrite); ok {
		for _, w := range p.writes {
			delete(s.latches, w.Key)
		}
		if r.status == succeeded {
			s.reached(twopc.Prepared, p)
		} else {
			s.unblock(p.start)
		}
	}
	s.respond(m, r)
	if released != nil {
		s.reportInDoubt(released, r.status)
		s.unblock(released.start)
	}
}

func (s *server) respond(m *request, r result) {
	delete(s.running, m.id)
	s.send(m.id.shard, &response{m.id, r})
}

// reportInDoubt emits an event if a transaction of several shards held a lock for at least a heartbeat interval.
func (s *server) reportInDoubt(l *lock, st status) {
	held := s.node.Now() - l.since
	if held < s.heartbeatTicks() || len(l.shards) == 1 {
		return
	}
	e := bench.Event{
		Kind: bench.EventInDoubt, Txn: l.label, Term: uint64(l.start), Locks: len(l.writes),
		Took: time.Duration(held) * s.node.Env().Tick, Coordinator: s.node.Shards()[l.coordinator],
	}
	switch st {
	case committed:
		e.Detail = "committed"
	case aborted:
		e.Detail = "aborted"
	default: // a withdrawn attempt says nothing about the outcome of its transaction
	}
	out := s.node.Out()
	out.Events = append(out.Events, e)
}
