package unfinished

import (
	"slices"
	"sort"
	"time"

	"nines/bench"
)

// Evidence is what the peers of an unfinished request say about it. Its peers are the requests of its [Lane] that
// waited at least as long, and have a result. It changes once, when the first later peer is added.
type Evidence struct {
	due           time.Duration
	waited        time.Duration // 0 if it was not sent, and then it has no peers
	before, after peerResult    // of its nearest peers
}

type peerResult uint8

const (
	noPeer peerResult = iota
	peerSucceeded
	peerFailed
)

// WasSent reports whether the request held a connection.
func (e *Evidence) WasSent() bool { return e.waited > 0 }

// WouldHaveFailed reports whether the request counts as failed, because its peers did.
func (e *Evidence) WouldHaveFailed() bool { return e.before == peerFailed && e.after != peerSucceeded }

// MayHaveFailed reports whether a peer failed, or the request was sent and has none.
func (e *Evidence) MayHaveFailed() bool {
	unknown := e.WasSent() && e.before == noPeer && e.after == noPeer
	return unknown || e.before == peerFailed || e.after == peerFailed
}

// A Lane is the reads or the writes to one node and shard.
type Lane struct {
	node  uint16
	shard int
	reads bool
}

// LaneOf returns the lane of a request to a shard.
func LaneOf(s *bench.Sample, shard int) Lane { return Lane{s.Node, shard, s.Kind == bench.Read} }

// Peers gathers the evidence on unfinished requests. All requests must be added in the order of their due times. Its
// memory does not grow with their number.
type Peers struct {
	// reach is how far away a peer can be. nines keeps its oldest requests until their timeout, and then others.
	reach time.Duration
	lanes map[Lane]*lane
}

// NewPeers returns a Peers for requests with a client timeout.
func NewPeers(timeout time.Duration) *Peers {
	return &Peers{reach: 2 * timeout, lanes: make(map[Lane]*lane)}
}

type lane struct {
	peers     []peer        // oldest first; each waited longer than all later ones
	unmatched []*Evidence   // those without a later peer, longest wait first
	prunedAt  time.Duration // no unmatched request was out of reach at this time
}

type peer struct {
	due, waited time.Duration
	result      peerResult
}

func (p *Peers) lane(id Lane) *lane {
	l := p.lanes[id]
	if l == nil {
		l = new(lane)
		p.lanes[id] = l
	}
	return l
}

func (p *Peers) resultFor(e *Evidence, of peer) peerResult {
	if (of.due - e.due).Abs() > p.reach {
		return noPeer
	}
	return of.result
}

// AddUnfinished adds a request without a result.
func (p *Peers) AddUnfinished(id Lane, s *bench.Sample) *Evidence {
	e := &Evidence{due: s.Due}
	if s.Outcome != bench.Unknown {
		return e
	}
	e.waited = s.Done - s.Sent
	l := p.lane(id)
	if n := sort.Search(len(l.peers), func(i int) bool { return l.peers[i].waited < e.waited }); n > 0 {
		e.before = p.resultFor(e, l.peers[n-1])
	}
	if s.Due-l.prunedAt > p.reach {
		l.unmatched = slices.DeleteFunc(l.unmatched, func(old *Evidence) bool { return s.Due-old.due > p.reach })
		l.prunedAt = s.Due
	}
	at := sort.Search(len(l.unmatched), func(i int) bool { return l.unmatched[i].waited < e.waited })
	l.unmatched = slices.Insert(l.unmatched, at, e)
	return e
}

// AddFinished adds a request that was sent and has a result. The caller decides whether a late success has failed.
func (p *Peers) AddFinished(id Lane, s *bench.Sample, failed bool) {
	added := peer{due: s.Due, waited: s.Done - s.Sent, result: peerSucceeded}
	if failed {
		added.result = peerFailed
	}
	l := p.lane(id)
	matched := sort.Search(len(l.unmatched), func(i int) bool { return l.unmatched[i].waited <= added.waited })
	for _, e := range l.unmatched[matched:] {
		e.after = p.resultFor(e, added)
	}
	l.unmatched = l.unmatched[:matched]
	longer := sort.Search(len(l.peers), func(i int) bool { return l.peers[i].waited <= added.waited })
	l.peers = append(l.peers[:longer], added)
}
