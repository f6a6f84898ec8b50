package raftshard

import (
	"errors"
	"maps"
	"slices"

	"nines/adapters/replica"
	"nines/bench"
)

var errLeaderChanged = errors.New("the leader of the coordinating shard has changed: the outcome is unknown")

// served holds the requests that were addressed to one term, so that each is executed at most once. Memory is enough
// for that, because a term does not survive the restart of its leader.
type served struct {
	node     *Node
	term     uint64
	byRouter map[uint64]*routerRequests
	queued   []*servedRequest // not started yet
	running  int
	ended    bool // the node no longer leads the term
}

type routerRequests struct {
	low   uint64
	bySeq map[uint64]*servedRequest
}

type servedRequest struct {
	*request
	served   *served
	from     int
	started  bool
	response *Response // nil until it has been answered
}

func (s *served) onRequest(from int, m *request) {
	known := s.byRouter[m.Router]
	if known == nil {
		known = &routerRequests{low: m.Low, bySeq: make(map[uint64]*servedRequest)}
		s.byRouter[m.Router] = known
	}
	for ; known.low < m.Low; known.low++ {
		delete(known.bySeq, known.low)
	}
	switch r := known.bySeq[m.Seq]; {
	case m.Seq < known.low:
	case r == nil:
		r = &servedRequest{request: m, served: s, from: from}
		known.bySeq[m.Seq] = r
		if s.ended {
			r.abandon()
			return
		}
		s.queued = append(s.queued, r)
	case r.response != nil:
		r.respond(r.response)
	}
}

// start returns the queued requests as calls.
func (s *served) start() (calls []replica.Call) {
	for _, r := range s.queued {
		r.started = true
		calls = append(calls, replica.Call{Op: r.Op, Done: r})
	}
	s.running += len(calls)
	s.queued = s.queued[:0]
	return calls
}

// end answers the remaining requests, in an order that is the same in every run.
func (s *served) end() {
	s.ended = true
	s.queued = nil
	for _, router := range slices.Sorted(maps.Keys(s.byRouter)) {
		bySeq := s.byRouter[router].bySeq
		for _, seq := range slices.Sorted(maps.Keys(bySeq)) {
			if r := bySeq[seq]; r.response == nil {
				r.abandon()
			}
		}
	}
}

// Complete implements [replica.Completer].
func (r *servedRequest) Complete(_ uint64, reply bench.Reply, err error) {
	r.served.running--
	r.respond(&Response{requestID: r.requestID, Reply: reply, Err: err})
}

func (r *servedRequest) abandon() {
	r.respond(&Response{requestID: r.requestID, Err: errLeaderChanged, Resend: !r.started || r.Op.Kind == bench.Read})
}

func (r *servedRequest) respond(m *Response) {
	r.response = m
	r.served.node.send(r.from, m, m.size())
}
