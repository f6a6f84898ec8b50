package percolator

import "nines/adapters/protocol/raft"

const (
	oracleShard = 0
	// termShift is the position of the oracle's term in a timestamp. A term has a trillion timestamps.
	termShift = 40
)

// reads is a server's state for the requests that need no log entry. They wait until the leadership is confirmed, because
// a successor may have newer versions, or may have issued higher timestamps.
type reads struct {
	arrived    []*request
	confirming []readBatch // oldest first
	next       timestamp   // that the oracle issues
}

type readBatch struct {
	barrier  raft.Barrier
	requests []*request
}

func (s *server) onRead(m *request) {
	if s.node.Log().Leased() {
		s.serve(m)
		return
	}
	s.arrived = append(s.arrived, m)
}

func (s *server) serveReads() {
	log := s.node.Log()
	if len(s.arrived) > 0 {
		s.confirming = append(s.confirming, readBatch{log.Confirm(), s.arrived})
		s.arrived = nil
	}
	for len(s.confirming) > 0 && log.Confirmed(s.confirming[0].barrier) {
		for _, m := range s.confirming[0].requests {
			s.serve(m)
		}
		s.confirming = s.confirming[1:]
	}
}

func (s *server) serve(m *request) {
	switch body := m.body.(type) {
	case *getTimestamps:
		s.respond(m, result{outcome: outcome{succeeded, s.next}})
		s.next += timestamp(body.count)
	case *get:
		if l := s.store.blocker(body); l != nil && !s.cfg.skipLocks {
			s.block(m, l.start)
			return
		}
		s.respond(m, s.store.read(body))
	}
}
