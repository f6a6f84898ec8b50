package record

import (
	"slices"
	"sort"
	"time"

	"nines/bench"
	"nines/internal/base/abandoned"
)

// Unfinished counts the requests to an existing cluster that have no result, because nines had no connection for them
// or ended them before their timeout.
type Unfinished struct {
	Overdue  uint64 `json:"overdue"`  // part of Due, and failed: their outage outlasted the timeout or the trial
	Inferred uint64 `json:"inferred"` // part of Due, and in the estimate of the errors, but not in its lower bound
	Excused  uint64 `json:"excused"`  // part of Due, but not errors
	Doubtful uint64 `json:"doubtful"` // excused or forgotten, but in the upper bound of the errors
}

// unfinishedTimes has the sorted due times for the fields of [Unfinished].
type unfinishedTimes struct{ overdue, inferred, excused, doubtful []time.Duration }

// UnfinishedIn counts the unfinished requests that were due in [from, to).
func (t *Load) UnfinishedIn(from, to time.Duration) Unfinished {
	count := func(times []time.Duration) uint64 { return uint64(CountBetween(times, from, to)) }
	u := &t.unfinished
	return Unfinished{Overdue: count(u.overdue), Inferred: count(u.inferred), Excused: count(u.excused), Doubtful: count(u.doubtful)}
}

// IsAbandoned reports whether nines ended a request to an existing cluster before its timeout.
func IsAbandoned(s *bench.Sample) bool { return s.Outcome != bench.OK && s.Result == abandoned.Result }

// SettleUnfinished decides how the [Unfinished] requests count. In an outage they lower the success ratio. Outside one
// they are forgotten, unless the requests around them that waited as long have failed.
func (t *Load) SettleUnfinished(inOutage func(*bench.Sample) bool) {
	onlyProbes := t.Kind().OnlyProbesService()
	if t.Exact() != nil && !onlyProbes { // the counts cover requests whose samples were not kept
		return
	}
	isUnfinished := func(s *bench.Sample) bool { return IsAbandoned(s) || onlyProbes && s.Outcome == bench.Dropped }
	if t.Requests.Where(isUnfinished).Len() == 0 {
		return
	}
	inferred := make(map[requestID]bool)
	times := &t.unfinished
	for _, r := range t.gatherEvidence(isUnfinished, inOutage) {
		switch {
		case r.inOutage && r.nextServed-r.due > t.Facts.Abandon && r.mayHaveFailed():
			times.overdue = append(times.overdue, r.due)
			continue
		case r.before == peerFailed && r.after != peerSucceeded:
			times.inferred = append(times.inferred, r.due)
			inferred[r.requestID] = true
			continue
		case r.inOutage:
			times.excused = append(times.excused, r.due)
		default:
			t.Forgotten = append(t.Forgotten, r.due)
		}
		if r.mayHaveFailed() {
			times.doubtful = append(times.doubtful, r.due)
		}
	}
	if len(t.Forgotten) == 0 {
		return
	}
	t.remove(func(s *bench.Sample) bool {
		return isUnfinished(s) && !inOutage(s) && !inferred[requestID{s.Session, s.Due}]
	})
	t.indexDueTimes()
}

type requestID struct {
	session uint64
	due     time.Duration
}

// An unfinishedRequest has the evidence of what would have become of it. Its peers are the requests of its lane that
// waited at least as long, and have a result.
type unfinishedRequest struct {
	requestID
	waited        time.Duration // 0 if it was not sent, and then it has no peers
	nextServed    time.Duration // by when its lane had another success, or Never
	inOutage      bool
	besideFailure bool               // a request that was in flight when it was due has failed
	before, after peerResult         // of its nearest peers
	holder        *unfinishedRequest // if it was not sent, an abandoned request that had a connection then, or nil
}

type peerResult uint8

const (
	noPeer peerResult = iota
	peerSucceeded
	peerFailed
)

func (r *unfinishedRequest) mayHaveFailed() bool {
	if r.holder != nil && r.holder.mayHaveFailed() {
		return true
	}
	noEvidence := r.waited > 0 && r.before == noPeer && r.after == noPeer
	return noEvidence || r.besideFailure || r.before == peerFailed || r.after == peerFailed
}

// gatherEvidence returns the unfinished requests in the order of their due times.
func (t *Load) gatherEvidence(isUnfinished, inOutage func(*bench.Sample) bool) (all []*unfinishedRequest) {
	type laneID struct {
		node  uint16
		shard int
		reads bool
	}
	lanes := make(map[laneID]*lane)
	var pool occupants
	for s := range t.requestsAndProbes().All {
		shard, _ := t.ShardOf(s) // those of unknown shards share a lane
		id := laneID{s.Node, shard, s.Kind == bench.Read}
		if lanes[id] == nil {
			lanes[id] = &lane{reach: 2 * t.Facts.Abandon}
		}
		switch {
		case isUnfinished(s):
			r := lanes[id].addUnfinished(s, inOutage(s))
			pool.addUnfinished(s, r)
			if s.Class == bench.Main && !wasAway(&t.Facts, s.Due) {
				all = append(all, r)
			}
		case s.Outcome != bench.Dropped:
			lanes[id].addFinished(s)
			pool.addFinished(s)
		}
	}
	return all
}

func (t *Load) requestsAndProbes() Ops {
	if t.Kind().OnlyProbesService() {
		return t.Requests
	}
	return Select(&t.Input, func(s *bench.Sample) bool { return s.Class == bench.Main || t.IsProbe(s) }).DueIn(0, t.End)
}

// occupants follows the requests that hold connections without success. It covers all lanes, because they may share
// a pool, such as the primary's.
type occupants struct {
	failedUntil, abandonedUntil time.Duration
	abandoned                   *unfinishedRequest // the one that ended at abandonedUntil
}

func (o *occupants) addFinished(s *bench.Sample) {
	if s.Outcome != bench.OK {
		o.failedUntil = max(o.failedUntil, s.Done)
	}
}

func (o *occupants) addUnfinished(s *bench.Sample, r *unfinishedRequest) {
	r.besideFailure = o.failedUntil > s.Due
	switch {
	case r.waited == 0 && o.abandonedUntil > s.Due:
		r.holder = o.abandoned
	case r.waited > 0 && s.Done > o.abandonedUntil:
		o.abandoned = r
		o.abandonedUntil = s.Done
	}
}

// A lane follows the reads or the writes to one node and shard, in the order of their due times.
type lane struct {
	// reach is how far away a peer can be. nines keeps its oldest requests until their timeout, and then others.
	reach       time.Duration
	peers       []peer               // those that waited longer than all later ones, oldest first
	unmatched   []*unfinishedRequest // those without a later peer, longest wait first
	unserved    []*unfinishedRequest // those since the last success
	servedUntil time.Duration        // the latest completion of a success
}

type peer struct {
	due, waited time.Duration
	result      peerResult
}

func (l *lane) resultFor(r *unfinishedRequest, p peer) peerResult {
	if (p.due - r.due).Abs() > l.reach {
		return noPeer
	}
	return p.result
}

func (l *lane) addUnfinished(s *bench.Sample, inOutage bool) *unfinishedRequest {
	r := &unfinishedRequest{requestID: requestID{s.Session, s.Due}, nextServed: bench.Never, inOutage: inOutage}
	if l.servedUntil > s.Due {
		r.nextServed = l.servedUntil
	}
	l.unserved = append(l.unserved, r)
	if s.Outcome != bench.Unknown {
		return r
	}
	r.waited = s.Done - s.Sent
	if n := sort.Search(len(l.peers), func(i int) bool { return l.peers[i].waited < r.waited }); n > 0 {
		r.before = l.resultFor(r, l.peers[n-1])
	}
	at := sort.Search(len(l.unmatched), func(i int) bool { return l.unmatched[i].waited < r.waited })
	l.unmatched = slices.Insert(l.unmatched, at, r)
	return r
}

func (l *lane) addFinished(s *bench.Sample) {
	p := peer{due: s.Due, waited: s.Done - s.Sent, result: peerFailed}
	if s.Outcome == bench.OK {
		p.result = peerSucceeded
		for _, r := range l.unserved {
			r.nextServed = min(r.nextServed, s.Done)
		}
		l.unserved = nil
		l.servedUntil = max(l.servedUntil, s.Done)
	}
	matched := sort.Search(len(l.unmatched), func(i int) bool { return l.unmatched[i].waited <= p.waited })
	for _, r := range l.unmatched[matched:] {
		r.after = l.resultFor(r, p)
	}
	l.unmatched = l.unmatched[:matched]
	longer := sort.Search(len(l.peers), func(i int) bool { return l.peers[i].waited <= p.waited })
	l.peers = append(l.peers[:longer], p)
}
