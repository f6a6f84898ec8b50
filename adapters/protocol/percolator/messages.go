package percolator

import (
	"math"

	"nines/adapters/kv"
	"nines/adapters/replica/step"
)

// A timestamp orders snapshots and commits. A start timestamp also identifies one attempt of a transaction.
type timestamp uint64

// latest is the snapshot of a read of one key, which needs no timestamp.
const latest timestamp = math.MaxUint64

// A payload has a size on the wire, in bytes.
type payload interface{ size() int }

// The messages between leaders.
type (
	request struct {
		id   requestID
		body payload // a *getTimestamps, *get, *prewrite or *finish
	}
	response struct {
		id requestID
		result
	}
	// progress shows that a coordinator is alive, and what garbage collection may remove.
	progress struct {
		term     uint64
		newest   timestamp // the oracle has issued it
		oldest   timestamp // the coordinator has finished with all earlier start timestamps
		resolved timestamp // its shard has no earlier lock, and will accept none
	}
)

// A requestID names a leader and one of its requests.
type requestID struct {
	shard     int
	term, seq uint64
}

// The requests that need no log entry.
type (
	getTimestamps struct{ count int }
	get           struct {
		snapshot timestamp
		keys     []uint64
	}
)

// The commands of the log.
type (
	// prewrite locks the keys that a transaction writes on one shard, and stores their new values.
	prewrite struct {
		start       timestamp
		label       uint64 // the Op.Arg by which clients and faults identify the transaction
		coordinator int    // a shard
		term        uint64 // of the coordinator
		shards      []int  // all that the transaction writes, the primary first
		writes      []kv.Write
	}
	// finish commits or rolls back a transaction, unless it already has an outcome. The result is the outcome that holds.
	finish struct {
		start timestamp
		outcome
	}
	// collect removes garbage.
	collect struct {
		safePoint timestamp
		resolved  []timestamp // by shard, as in progress
	}
)

type status byte

const (
	committed status = iota + 1
	withdrawn        // rolled back by its coordinator, which may retry it
	aborted          // rolled back for good
	succeeded        // the request was not a finish
	conflict         // a prewrite found a lock, a newer version or a rollback record
	tooOld           // the start timestamp is below the safe point
	timedOut         // there was no response
)

type outcome struct {
	status status
	at     timestamp // the commit timestamp, or the first one that the oracle has issued for a request
}

type result struct {
	outcome
	values []kv.Write // for a get
}

func resultOf(s status) result { return result{status: s} }

func (m *request) size() int     { return step.Numbers(2) + m.body.size() }
func (m *response) size() int    { return step.Numbers(3) + step.KindSize + kv.WritesSize(m.values) }
func (*progress) size() int      { return step.Numbers(4) }
func (*getTimestamps) size() int { return step.Numbers(1) }
func (m *get) size() int         { return step.Numbers(1+len(m.keys)) + step.LengthSize }
func (*finish) size() int        { return step.Numbers(2) + step.KindSize }

func (m *prewrite) size() int {
	return step.Numbers(3) + shardSize*(1+len(m.shards)) + step.LengthSize + kv.WritesSize(m.writes)
}
