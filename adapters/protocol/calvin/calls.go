package calvin

import (
	"errors"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/bench"
)

var errNoResult = errors.New("a shard did not send its result: the outcome is unknown")

// calls are the proposed requests of a leader that wait for their results.
type calls struct {
	pending  backlog[*call] // by serial number, from the oldest that is not answered
	first    uint64         // its serial number
	finished []*call        // to be answered in this step
}

type call struct {
	replica.Call
	inEpoch uint64
	began   int
	shards  []contribution
	missing int // results
	err     error
}

type contribution struct {
	awaited bool
	found   []bench.Found
}

func newCall(from replica.Call, micros []bench.Micro, shards int, epoch uint64, now int) *call {
	c := &call{Call: from, inEpoch: epoch, began: now, shards: make([]contribution, shards)}
	for _, m := range micros {
		if owner := &c.shards[commit.Owner(m.Key, shards)]; !owner.awaited {
			owner.awaited = true
			c.missing++
		}
	}
	return c
}

func (c *call) epoch() uint64 { return c.inEpoch }

func (cs *calls) add(c *call) (serial uint64) {
	cs.pending = append(cs.pending, c)
	return cs.first + uint64(len(cs.pending)-1)
}

func (cs *calls) onResult(shard int, r *result) {
	if r.Ticket.Serial < cs.first {
		return
	}
	c := cs.pending[r.Ticket.Serial-cs.first]
	if c.missing == 0 || !c.shards[shard].awaited {
		return
	}
	c.shards[shard] = contribution{found: r.Found}
	// Outside a transaction, a compare-and-swap that finds another value returns it.
	if r.Err != nil && c.Op.Kind == bench.Transact {
		c.err = r.Err
	}
	c.missing--
	if c.missing == 0 {
		cs.finished = append(cs.finished, c)
	}
}

// expire gives up the calls that began before a tick. Checkpoints have no results, so a shard can lose them for good.
func (cs *calls) expire(before int) {
	for _, c := range cs.pending {
		if c.began >= before {
			return
		}
		if c.missing > 0 {
			c.missing = 0
			c.err = errNoResult
			cs.finished = append(cs.finished, c)
		}
	}
}

func (cs *calls) answer() {
	for _, c := range cs.finished {
		c.Complete(c.reply(), c.err)
	}
	clear(cs.finished)
	cs.finished = cs.finished[:0]
	for len(cs.pending) > 0 && cs.pending[0].missing == 0 {
		cs.pending[0] = nil
		cs.pending = cs.pending[1:]
		cs.first++
	}
}

// reply puts the results in the order of the micro-operations.
func (c *call) reply() bench.Reply {
	next := func(key uint64) bench.Found {
		owner := &c.shards[commit.Owner(key, len(c.shards))]
		found := owner.found[0]
		owner.found = owner.found[1:]
		return found
	}
	switch {
	case c.err != nil:
		return bench.Reply{}
	case c.Op.Kind != bench.Transact:
		return bench.Reply{Value: next(c.Op.Key).Value}
	}
	found := make([]bench.Found, len(c.Op.Txn.Micros))
	for i, m := range c.Op.Txn.Micros {
		found[i] = next(m.Key)
	}
	return bench.Reply{Txn: &bench.TxnReply{Found: found}}
}
