package commit

import (
	"slices"

	"nines/adapters/kv"
	"nines/bench"
)

// commitAlone executes a single-participant transaction, which needs only one record of its writes. It
// holds its locks until that record is durable.
func (n *Node) commitAlone(l *Local) {
	found, writes, err := n.execute(l)
	if err != nil || len(writes) == 0 {
		l.Found = found
		n.drop(l, err == nil)
		if n.replicated {
			n.WhenDurable(readConfirmed{l, err})
			return
		}
		n.answer(l, err)
		return
	}
	l.Found, l.Writes = found, writes
	n.hold(l)
	n.Append(recordOnce, appendOnce(nil, l))
	n.apply(l.Txn, l.Writes)
	n.seen[l.Txn.ID.Node].add(l.Txn.ID.Seq, true) // any later snapshot includes its writes
	n.WhenDurable(onceDurable{l})
}

// onceDurable is a message to self, delivered once l's writes are durable.
type onceDurable struct{ l *Local }

// readConfirmed is a message to self, delivered once it is certain that the node led its shard when l read its keys.
type readConfirmed struct {
	l   *Local
	err error
}

// execute is like [kv.Execute], except that a standalone CAS that fails returns the current value
// instead of aborting.
func (n *Node) execute(l *Local) ([]bench.Found, []kv.Write, error) {
	if m := &l.part.Micros[0]; l.part.plain && m.Kind == bench.CAS {
		found, err := kv.Execute(n.read, []bench.Micro{{Kind: bench.Read, Key: m.Key}}, 0)
		if err != nil || found.Found[0].Value != m.Expect {
			return found.Found, nil, err
		}
	}
	e, err := kv.Execute(n.read, l.part.Micros, l.part.Size)
	return e.Found, e.Writes, err
}

// answer sends the result of a single-participant transaction to its coordinator.
func (n *Node) answer(l *Local, err error) {
	d := done{ID: l.Txn.ID, Found: l.Found}
	if err != nil {
		d.Refused = err.Error()
	}
	if l.Txn.ID.Node == n.cfg.Self {
		n.done(d)
		return
	}
	if len(l.Writes) == 0 && l.wantsToWrite() {
		// The write had no effect. Log the refusal, so that a duplicate request cannot apply the write
		// after a restart.
		n.Append(recordRenounced, AppendID(nil, l.Txn.ID))
		n.SendWhenDurable(l.Txn.ID.Node, d, d.WireSize())
		return
	}
	n.Send(l.Txn.ID.Node, d, d.WireSize())
}

func (l *Local) wantsToWrite() bool {
	return slices.ContainsFunc(l.keys, func(k lockKey) bool { return k.exclusive })
}
