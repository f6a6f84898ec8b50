package commit

import (
	"fmt"
	"slices"
	"time"

	"nines/adapters/kv"
	"nines/bench"
)

// A Local is a participant's state for one transaction.
type Local struct {
	Txn    *Txn
	Found  []bench.Found // results of its micro-operations; nil after a restart
	Writes []kv.Write    // the writes to apply if the transaction commits
	// Protocol is per-part state that belongs to the commit protocol, initially 0. Snapshots include it,
	// but the protocol must log any changes between snapshots.
	Protocol byte
	// Asked is the tick at which the protocol last asked for the outcome, or at which the part was
	// prepared.
	Asked int
	// Recovered is true if the node has restarted since the part was prepared.
	Recovered bool

	state  localState
	alone  bool // this node is the only participant
	part   Part
	keys   []lockKey
	listed bool // the part is listed in Node.waiting
	since  int  // tick at which it started waiting or, later, was prepared
}

type localState uint8

const (
	waiting  localState = iota // the part waits for locks and holds none
	prepared                   // the part holds its locks
	over                       // the part has finished and holds no locks
)

// ReadOnly reports whether the transaction writes nothing on this node.
func (l *Local) ReadOnly() bool { return len(l.Writes) == 0 }

// Prepared reports whether the part holds its locks and this node does not yet know the outcome.
func (l *Local) Prepared() bool { return l.state == prepared }

// Since returns the tick at which the part was prepared, or at which the node started if the part was
// recovered.
func (l *Local) Since() int { return l.since }

var (
	errLockConflict = fmt.Errorf("it had to give way to an older transaction: %w", bench.ErrAborted)
	errLockTimeout  = fmt.Errorf("it waited too long for its locks: %w", bench.ErrAborted)
)

// Prepare starts a part on this node, unless it is a duplicate. [Protocol.Granted] or [Protocol.Refused]
// is then called, immediately or later.
func (n *Node) Prepare(p *Prepare) {
	txn := p.Txn
	n.clock = max(n.clock, txn.Stamp)
	s := &n.seen[txn.ID.Node]
	s.raise(p.Low)
	if n.locals[txn.ID] != nil || s.has(txn.ID.Seq) {
		return
	}
	l := &Local{Txn: txn, part: p.Part, keys: lockKeys(p.Micros), since: n.now, alone: len(txn.Participants) == 1}
	n.locals[txn.ID] = l
	n.admit(l)
}

// Local returns the transaction's part if it is waiting or prepared on this node, and otherwise nil.
func (n *Node) Local(id ID) *Local { return n.locals[id] }

// Over reports whether the transaction has finished on this node, and whether it committed here. Once
// the coordinator's low-water mark has passed a transaction of its current epoch, committed is false.
func (n *Node) Over(id ID) (over, committed bool) {
	s := &n.seen[id.Node]
	return s.has(id.Seq), s.over[id.Seq]
}

// admit grants l its locks, queues it, or refuses it.
func (n *Node) admit(l *Local) {
	if lk := n.locks.conflict(l); lk != nil {
		if !mayWait(l, lk) {
			n.refuse(l, errLockConflict)
			return
		}
		lk.waiters = append(lk.waiters, l)
		if !l.listed {
			l.listed = true
			n.waiting = append(n.waiting, l)
		}
		return
	}
	if l.alone {
		n.commitAlone(l)
		return
	}
	e, err := kv.Execute(n.read, l.part.Micros, l.part.Size)
	if err != nil {
		n.refuse(l, err)
		return
	}
	l.Found, l.Writes = e.Found, e.Writes
	n.hold(l)
	n.Append(recordPrepared, appendLocal(nil, l))
	n.protocol.Granted(l)
}

// hold acquires l's locks. From now on, l is in doubt.
func (n *Node) hold(l *Local) {
	n.cfg.Meter.Dependencies(len(l.keys))
	for _, w := range n.locks.acquire(l) {
		n.refuse(w, errLockConflict)
	}
	l.state, l.since, l.Asked = prepared, n.now, n.now
	if !l.alone {
		n.inDoubt++
		n.prepared = append(n.prepared, l)
	}
}

// refuse ends a part that holds no locks.
func (n *Node) refuse(l *Local, err error) {
	n.drop(l, false)
	if l.alone {
		n.answer(l, err)
		return
	}
	n.protocol.Refused(l.Txn, err)
}

// Withdraw ends a part that is waiting for locks, and marks the transaction as finished even if it never
// arrived. It does nothing to a prepared or finished part.
func (n *Node) Withdraw(id ID) {
	l := n.locals[id]
	switch {
	case l == nil && !n.seen[id.Node].has(id.Seq):
		n.seen[id.Node].add(id.Seq, false)
	case l != nil && l.state == waiting:
		n.unlist(l)
		n.drop(l, false)
	}
}

// Renounce is like Withdraw, but also logs a record, so that the node never prepares the part even after
// a restart.
func (n *Node) Renounce(id ID) {
	n.Withdraw(id)
	n.Append(recordRenounced, AppendID(nil, id))
}

// Commit applies the writes of a prepared transaction, releases its locks and appends a commit record.
// The record must be durable before the coordinator is allowed to forget the outcome.
func (n *Node) Commit(l *Local) { n.end(l, recordCommitted) }

// Abort discards a prepared transaction and releases its locks.
func (n *Node) Abort(l *Local) { n.end(l, recordAborted) }

func (n *Node) end(l *Local, kind byte) {
	if l.state != prepared {
		return
	}
	n.Append(kind, append(AppendID(nil, l.Txn.ID), boolByte(l.ReadOnly())))
	n.reportInDoubt(l, kind)
	if kind == recordCommitted {
		n.apply(l.Txn, l.Writes)
	}
	n.free(l, kind == recordCommitted)
}

// free releases a prepared transaction's locks.
func (n *Node) free(l *Local, committed bool) {
	n.drop(l, committed)
	n.retry = n.locks.release(l, n.retry)
	if !l.alone {
		n.inDoubt--
	}
}

// drop discards l and marks its transaction as finished.
func (n *Node) drop(l *Local, committed bool) {
	l.state = over
	delete(n.locals, l.Txn.ID)
	n.seen[l.Txn.ID.Node].add(l.Txn.ID.Seq, committed)
}

// unlist removes a waiting transaction from its lock's queue.
func (n *Node) unlist(l *Local) {
	for _, k := range l.keys {
		if lk := n.locks.keys[k.key]; lk != nil {
			lk.waiters = slices.DeleteFunc(lk.waiters, func(w *Local) bool { return w == l })
		}
	}
}

// reportInDoubt emits an event for a writing part that was in doubt for at least a heartbeat interval,
// or across a restart.
func (n *Node) reportInDoubt(l *Local, kind byte) {
	if n.now-l.since < n.cfg.HeartbeatTicks && !l.Recovered || l.ReadOnly() {
		return
	}
	detail := "committed"
	if kind == recordAborted {
		detail = "aborted"
	}
	e := bench.Event{
		Kind: bench.EventInDoubt, Txn: l.Txn.Label, Term: l.Txn.ID.Seq,
		Took: time.Duration(n.now-l.since) * n.cfg.Tick, Locks: len(l.keys), Detail: detail,
	}
	if n.replicated {
		e.Coordinator = n.cfg.Members[l.Txn.ID.Node]
	}
	n.out.Events = append(n.out.Events, e)
}
