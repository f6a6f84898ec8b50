package mongosharded

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"sync"
	"time"

	"nines/bench"
)

// A prepared is the record of a session whose transaction is prepared. serverStatus counts these as
// currentPrepared, but a count does not show how long each one has waited.
type prepared struct {
	Session json.RawMessage `json:"_id"`
	Number  int64           `json:"txnNum"`
	Entry   opTime          `json:"lastWriteOpTime"`
}

// id is the same on all participants of the transaction.
func (p prepared) id() uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, string(p.Session), p.Number)
	return h.Sum64() >> 11 // every reader of JSON can represent 53 bits
}

// A batch is the response to find.
type batch[T any] struct {
	Cursor struct {
		Documents []T `json:"firstBatch"`
	} `json:"cursor"`
}

func (a admin) prepared(ctx context.Context) ([]prepared, error) {
	var found batch[prepared]
	err := a.run(ctx, &found, `{"find": "transactions", "filter": {"state": "prepared"}, "sort": {"lastWriteOpTime.ts": 1},
		"batchSize": 10000, "singleBatch": true, "$db": "config"}`)
	return found.Cursor.Documents, err
}

// writes returns the number of documents that a prepared transaction has written, and so keeps locked.
func (a admin) writes(ctx context.Context, p prepared) (n int, ok bool) {
	var found batch[struct {
		Writes int `json:"writes"`
	}]
	at := p.Entry.Timestamp.Value
	err := a.run(ctx, &found, `{"find": "oplog.rs", "filter": {"ts": {"$timestamp": {"t": %d, "i": %d}}}, "limit": 1,
		"projection": {"writes": {"$size": "$o.applyOps"}}, "singleBatch": true, "$db": "local"}`, at.Seconds, at.Increment)
	if err != nil || len(found.Cursor.Documents) == 0 {
		return 0, false
	}
	return found.Cursor.Documents[0].Writes, true
}

// outcome returns the Detail of [bench.EventInDoubt] from the oplog entry that follows a prepare entry. It is empty if
// that cannot be read, or if the prepare entry was rolled back.
func (a admin) outcome(ctx context.Context, prepare opTime) string {
	var found batch[struct {
		Command struct {
			Commit int `json:"commitTransaction"`
			Abort  int `json:"abortTransaction"`
		} `json:"o"`
	}]
	at := fmt.Sprintf(`{"$timestamp": {"t": %d, "i": %d}}`, prepare.Timestamp.Value.Seconds, prepare.Timestamp.Value.Increment)
	err := a.run(ctx, &found, `{"find": "oplog.rs", "filter": {"ts": {"$gt": %s}, "prevOpTime.ts": %s, "prevOpTime.t": %d},
		"limit": 1, "projection": {"o": 1}, "singleBatch": true, "$db": "local"}`, at, at, prepare.Term)
	switch entries := found.Cursor.Documents; {
	case err != nil || len(entries) == 0:
	case entries[0].Command.Commit != 0:
		return "committed"
	case entries[0].Command.Abort != 0:
		return "aborted"
	}
	return ""
}

// pollDoubts asks the primary of a shard for its prepared transactions, and reports those that have been resolved.
func (s *Server) pollDoubts(ctx context.Context, primary *member, term uint64) {
	asked := time.Now()
	all, err := primary.prepared(ctx)
	if err != nil {
		return
	}
	d := &s.doubts[primary.shard]
	resolved, uncounted := d.update(term, all, asked)
	for _, r := range resolved {
		if r.last.Sub(r.first) >= max(1, s.world.Timing.Heartbeat) {
			end := r.end(asked)
			s.world.Events(end, bench.Event{
				Node: primary.Name, Kind: bench.EventInDoubt, Txn: r.txn, Took: end.Sub(r.first), Locks: r.locks,
				Detail: primary.outcome(ctx, r.entry),
			})
		}
	}
	for _, p := range uncounted {
		if n, ok := primary.writes(ctx, p); ok {
			d.setLocks(p.id(), n)
		}
	}
}

// A doubt is a transaction that a shard has prepared.
type doubt struct {
	txn         uint64
	entry       opTime
	first, last time.Time // the polls that found it
	locks       int
	counted     bool // locks is known
}

// end returns when a doubt is taken to have ended that a poll no longer finds. Time without polls does not count,
// because a primary may have resolved the transaction just before it failed.
func (d *doubt) end(poll time.Time) time.Time {
	return d.last.Add(min(poll.Sub(d.last), pollInterval))
}

// doubts tracks the prepared transactions of one shard, across its primaries.
type doubts struct {
	mu   sync.Mutex
	term uint64
	open map[uint64]*doubt
}

// update takes what a primary has prepared now. It returns the doubts that have ended, and those that have lasted
// for more than one poll and whose locks are unknown.
func (d *doubts) update(term uint64, all []prepared, now time.Time) (resolved []*doubt, uncounted []prepared) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if term < d.term { // a deposed primary
		return nil, nil
	}
	d.term = term
	still := make(map[uint64]*doubt)
	for _, p := range all {
		id := p.id()
		known := d.open[id]
		if known == nil {
			known = &doubt{txn: id, first: now}
		} else if !known.counted {
			uncounted = append(uncounted, p)
		}
		known.last = now
		known.entry = p.Entry
		still[id] = known
		delete(d.open, id)
	}
	resolved = slices.SortedFunc(maps.Values(d.open), func(a, b *doubt) int { return cmp.Compare(a.txn, b.txn) })
	d.open = still
	return resolved, uncounted
}

func (d *doubts) setLocks(txn uint64, locks int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if known := d.open[txn]; known != nil {
		known.locks = locks
		known.counted = true
	}
}

func (d *doubts) count() (txns, locks int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, known := range d.open {
		locks += known.locks
	}
	return len(d.open), locks
}
