package record

import (
	"slices"
	"time"

	"nines/bench"
	"nines/results/measure/unfinished"
)

// Unfinished counts the requests to an existing cluster that have no result, because nines had no connection for them
// or canceled them.
type Unfinished struct {
	Overdue  uint64 `json:"overdue"`  // part of Due, and failed: their outage outlasted the timeout or the trial
	Inferred uint64 `json:"inferred"` // part of Due, and in the estimate of the errors, but not in its lower bound
	Excused  uint64 `json:"excused"`  // part of Due, but not errors
	Doubtful uint64 `json:"doubtful"` // excused or omitted, but in the upper bound of the errors
}

// unfinishedTimes has the sorted due times for the fields of [Unfinished].
type unfinishedTimes struct{ overdue, inferred, excused, doubtful []time.Duration }

// UnfinishedIn counts the unfinished requests that were due in [from, to).
func (t *Load) UnfinishedIn(from, to time.Duration) Unfinished {
	count := func(times []time.Duration) uint64 { return uint64(CountBetween(times, from, to)) }
	u := &t.unfinished
	return Unfinished{Overdue: count(u.overdue), Inferred: count(u.inferred), Excused: count(u.excused), Doubtful: count(u.doubtful)}
}

// IsExcused reports whether a request that did not succeed is no error, because nines did not finish it.
func (t *Load) IsExcused(s *bench.Sample) bool {
	_, found := slices.BinarySearch(t.unfinished.excused, s.Due)
	return found
}

// ClassifyUnfinished decides how the [Unfinished] requests count. In an outage they lower the success ratio. Outside one
// they are omitted, unless the requests around them that waited as long have failed. An exported history states the
// classes, because it lacks what they were derived from.
func (t *Load) ClassifyUnfinished(inOutage func(*bench.Sample) bool) unfinished.Requests {
	if !t.Kind().OnExistingCluster() {
		return t.Facts.Unfinished
	}
	onlyProbes := t.Kind().OnlyProbesService()
	if t.Exact() != nil && !onlyProbes { // the counts cover requests whose samples were not kept
		return nil
	}
	isUnfinished := func(s *bench.Sample) bool { return unfinished.Is(s, onlyProbes) }
	if t.Requests.Where(isUnfinished).Len() == 0 {
		return nil
	}
	var all unfinished.Requests
	for _, r := range t.gatherEvidence(isUnfinished, inOutage) {
		all = append(all, r.classify(t.Facts.Abandon))
	}
	all.Sort()
	return all
}

// SettleUnfinished makes the unfinished requests count as their classes say.
func (t *Load) SettleUnfinished(all unfinished.Requests) {
	times := &t.unfinished
	for _, r := range all {
		if r.Due < 0 || r.Due >= t.End { // an export may be analyzed over a shorter period
			continue
		}
		switch r.Class {
		case unfinished.Overdue:
			times.overdue = append(times.overdue, r.Due)
		case unfinished.Inferred:
			times.inferred = append(times.inferred, r.Due)
		case unfinished.Excused:
			times.excused = append(times.excused, r.Due)
		case unfinished.Omitted:
			t.Forgotten = append(t.Forgotten, r.Due)
		}
		if r.Doubtful {
			times.doubtful = append(times.doubtful, r.Due)
		}
	}
	if len(t.Forgotten) == 0 {
		return
	}
	t.remove(func(s *bench.Sample) bool { return all.Find(s).Class == unfinished.Omitted })
	t.indexDueTimes()
}

// Unwatched returns the requests that were due while the prober was suspended or offline. They are omitted whatever
// their result.
func (t *Load) Unwatched() (all unfinished.Requests) {
	isUnwatched := func(s *bench.Sample) bool { return s.Class == bench.Main && wasAway(&t.Facts, s.Due) }
	for s := range Select(&t.Input, isUnwatched).DueIn(0, t.End).All {
		all = append(all, unfinished.Request{Due: s.Due, Session: s.Session, Class: unfinished.Omitted})
	}
	return all
}

// An unfinishedRequest has the evidence of what would have become of it.
type unfinishedRequest struct {
	peers         *unfinished.Evidence
	session       uint64
	due           time.Duration
	nextServed    time.Duration // by when its lane had another success, or Never
	inOutage      bool
	besideFailure bool               // a request that was in flight when it was due has failed
	holder        *unfinishedRequest // if it was not sent, a canceled request that had a connection then, or nil
}

func (r *unfinishedRequest) mayHaveFailed() bool {
	holderMay := r.holder != nil && r.holder.mayHaveFailed()
	return holderMay || r.besideFailure || r.peers.MayHaveFailed()
}

func (r *unfinishedRequest) classify(timeout time.Duration) unfinished.Request {
	c := unfinished.Request{Due: r.due, Session: r.session}
	switch {
	case r.inOutage && r.nextServed-r.due > timeout && r.mayHaveFailed():
		c.Class = unfinished.Overdue
	case r.peers.WouldHaveFailed():
		c.Class = unfinished.Inferred
	case r.inOutage:
		c.Class, c.Doubtful = unfinished.Excused, r.mayHaveFailed()
	default:
		c.Class, c.Doubtful = unfinished.Omitted, r.mayHaveFailed()
	}
	return c
}

// gatherEvidence returns the unfinished requests in the order of their due times.
func (t *Load) gatherEvidence(isUnfinished, inOutage func(*bench.Sample) bool) (all []*unfinishedRequest) {
	peers := unfinished.NewPeers(t.Facts.Abandon)
	served := make(map[unfinished.Lane]*successes)
	var pool occupants
	for s := range t.requestsAndProbes().All {
		shard, _ := t.ShardOf(s) // those of unknown shards share a lane
		lane := unfinished.LaneOf(s, shard)
		if served[lane] == nil {
			served[lane] = new(successes)
		}
		switch {
		case isUnfinished(s):
			r := &unfinishedRequest{peers: peers.AddUnfinished(lane, s), session: s.Session, due: s.Due, inOutage: inOutage(s)}
			served[lane].addUnfinished(r)
			pool.addUnfinished(s, r)
			if s.Class == bench.Main && !wasAway(&t.Facts, s.Due) {
				all = append(all, r)
			}
		case s.Outcome != bench.Dropped:
			peers.AddFinished(lane, s, s.Outcome != bench.OK)
			served[lane].addFinished(s)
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
	failedUntil, canceledUntil time.Duration
	canceled                   *unfinishedRequest // the one that ended at canceledUntil
}

func (o *occupants) addFinished(s *bench.Sample) {
	if s.Outcome != bench.OK {
		o.failedUntil = max(o.failedUntil, s.Done)
	}
}

func (o *occupants) addUnfinished(s *bench.Sample, r *unfinishedRequest) {
	r.besideFailure = o.failedUntil > s.Due
	switch sent := r.peers.WasSent(); {
	case !sent && o.canceledUntil > s.Due:
		r.holder = o.canceled
	case sent && s.Done > o.canceledUntil:
		o.canceled = r
		o.canceledUntil = s.Done
	}
}

// successes follows one lane in the order of the due times, to find when it served a request again.
type successes struct {
	unserved    []*unfinishedRequest // those since the last success
	servedUntil time.Duration        // the latest completion of a success
}

func (l *successes) addUnfinished(r *unfinishedRequest) {
	r.nextServed = bench.Never
	if l.servedUntil > r.due {
		r.nextServed = l.servedUntil
	}
	l.unserved = append(l.unserved, r)
}

func (l *successes) addFinished(s *bench.Sample) {
	if s.Outcome != bench.OK {
		return
	}
	for _, r := range l.unserved {
		r.nextServed = min(r.nextServed, s.Done)
	}
	l.unserved = nil
	l.servedUntil = max(l.servedUntil, s.Done)
}
