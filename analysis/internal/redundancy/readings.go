package redundancy

import (
	"slices"
	"sort"
	"time"

	"nines/results"
)

// leastTolerance is the lag that counts as in sync for a replica that usually has none.
const leastTolerance = 500 * time.Millisecond

// A reading is a replica's position in one row of the record, compared with its leader's.
type reading struct {
	at       time.Duration // when the position was requested; the time of the row if the server was silent
	known    bool
	position uint64 // the last known one
	// lag is the time since the leader was first seen beyond position. It is a lower bound, however slow the polls are.
	lag time.Duration
	// missed is the part of the lag in which the leader advanced. Without a leader, or without writes, it does not grow.
	missed time.Duration
	// aheadAt is when the leader was found to have less than the replica had well before, so that the replica's log is
	// not a copy of the leader's. It is 0 otherwise.
	aheadAt time.Duration
}

// A mark is a position of the leader at some time.
type mark struct {
	at       time.Duration
	position uint64
	advanced time.Duration // in a frontier: for how long the leader had been advancing, in total
}

// A frontier says when the leader was first seen at or beyond each position. All fields of its marks ascend.
type frontier []mark

// advance adds a position if it is new. The previous reading was some time earlier.
func (f *frontier) advance(m mark, sincePrevious time.Duration) {
	n := len(*f)
	if n > 0 && m.position <= (*f)[n-1].position {
		return
	}
	if n > 0 {
		m.advanced = (*f)[n-1].advanced + sincePrevious
	}
	*f = append(*f, m)
}

// truncate forgets what came after a position. With asynchronous replication, a new leader may not have that.
func (f *frontier) truncate(position uint64) {
	i := f.beyond(position)
	if i == len(*f) {
		return
	}
	reached := mark{at: (*f)[i].at, position: position}
	*f = (*f)[:i]
	f.advance(reached, 0)
}

// beyond returns the index of the first mark after a position.
func (f frontier) beyond(position uint64) int {
	return sort.Search(len(f), func(i int) bool { return f[i].position > position })
}

// lag returns the lag of a position at some time, and the part of it that [reading].missed describes.
func (f frontier) lag(position uint64, at time.Duration) (lag, missed time.Duration) {
	i := f.beyond(position)
	if i == len(f) {
		return 0, 0
	}
	lag = max(0, at-f[i].at)
	return lag, min(lag, f[len(f)-1].advanced-f[i].advanced)
}

// entry returns an element of a column of a row. An empty column is all zero.
func entry[T any](column []T, node int) (value T) {
	if node < len(column) {
		return column[node]
	}
	return value
}

func hasPosition(rows []results.Positions, node int) bool {
	return slices.ContainsFunc(rows, func(p results.Positions) bool { return entry(p.Applied, node) > 0 })
}

// committed returns the highest position that a node knew to be committed.
func committed(row *results.Positions, node int) uint64 {
	return max(entry(row.Applied, node), entry(row.Committed, node))
}

// compareWithLeader sets the readings and the tolerance of the replicas of one set. While the set has no leader, its
// most advanced replica stands in.
func (t *trial) compareWithLeader(set []*replica) {
	var front frontier
	var leaders []mark // with the times of the requests
	for i := range t.Positions {
		row := &t.Positions[i]
		leads := func(r *replica) bool { return slices.Contains(row.Leaders, r.name) && committed(row, r.index) > 0 }
		var highest uint64
		if at := slices.IndexFunc(set, leads); at >= 0 {
			leader := set[at].index
			highest = committed(row, leader)
			front.truncate(highest)
			leaders = append(leaders, mark{at: row.At - entry(row.Age, leader), position: highest})
		} else {
			for _, r := range set {
				highest = max(highest, committed(row, r.index))
			}
		}
		front.advance(mark{at: row.At, position: highest}, row.At-t.Positions[max(0, i-1)].At)
		for _, r := range set {
			r.read(row, front)
		}
	}
	for _, r := range set {
		r.tolerance = leastTolerance + 2*r.usualLag(t.HealthyUntil())
		r.markAhead(t.Positions, leaders)
	}
}

func (r *replica) read(row *results.Positions, front frontier) {
	x := reading{at: row.At, position: entry(row.Applied, r.index)}
	if !slices.Contains(row.Silent, r.name) { // the last poll of a stopped server may be as old as the stop
		x.at -= entry(row.Age, r.index)
	}
	x.known = x.position > 0
	if n := len(r.readings); !x.known && n > 0 {
		x.position = r.readings[n-1].position
	}
	x.lag, x.missed = front.lag(x.position, x.at)
	r.readings = append(r.readings, x)
}

// usualLag returns the median lag before a time. A distant replica, or one that learns of commits only from rare
// heartbeats, is not out of sync for that.
func (r *replica) usualLag(until time.Duration) time.Duration {
	var lags []time.Duration
	for _, x := range r.readings {
		if x.known && x.at < until {
			lags = append(lags, x.lag)
		}
	}
	if len(lags) == 0 {
		return 0
	}
	slices.Sort(lags)
	return lags[len(lags)/2]
}

// markAhead finds the readings that are beyond the leader's position of a later time. A replica that stays at such a
// position does not become a copy when the leader passes it.
func (r *replica) markAhead(rows []results.Positions, leaders []mark) {
	var diverged reading
	for i := range r.readings {
		for len(leaders) > 1 && leaders[0].at < rows[i].At+r.tolerance {
			leaders = leaders[1:]
		}
		x := &r.readings[i]
		if len(leaders) == 0 || !x.known {
			continue
		}
		leader := leaders[0]
		switch later := leader.at >= rows[i].At+r.tolerance; {
		case later && x.position > leader.position:
			x.aheadAt = leader.at
			diverged = *x
		case x.position == diverged.position && x.position != leader.position:
			x.aheadAt = diverged.aheadAt
		}
	}
}

// differs reports whether a reading shows that the replica did not have its leader's data.
func (r *replica) differs(x reading) bool { return x.known && (x.lag > r.tolerance || x.aheadAt > 0) }

// proves is like differs, but not for a replica that lacks only the last writes before a pause. A follower learns that
// those are committed only from the next leader.
func (r *replica) proves(x reading) bool { return x.known && (x.missed > r.tolerance || x.aheadAt > 0) }

// readingAt returns the index of the last reading of a row up to a time, or of the first one.
func (t *trial) readingAt(at time.Duration) int {
	return max(0, sort.Search(len(t.Positions), func(i int) bool { return t.Positions[i].At > at })-1)
}
