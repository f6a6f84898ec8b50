package raft

import (
	"fmt"

	"nines/adapters/replica"
	"nines/bench"
)

// handleCalls handles new client calls. Their entries share one buffer.
func (n *node) handleCalls(calls []replica.Call) {
	if len(calls) == 0 {
		return
	}
	buf := replica.Batch{}.Buffer(calls, entryHeader)
	for i := range calls {
		c := &calls[i]
		switch {
		case c.Op.Kind == bench.Read && n.cfg.Reads == ReadLocal:
			n.out.Answer(*c, n.read(c.Op.Key), nil)
		case !n.isLeader():
			n.out.Refuse(n.env.NotLeader(n.leader), *c)
		case c.Op.Kind == bench.Read:
			n.lead.reads.Queue = append(n.lead.reads.Queue, *c)
		case n.lead.transfer != nil:
			n.lead.transfer.waiting = append(n.lead.transfer.waiting, *c)
		default:
			buf = n.propose(c, buf)
		}
	}
}

// propose encodes a command at the end of buf and appends it to the log. If buf is reallocated, earlier
// entries keep the old array.
func (n *node) propose(c *replica.Call, buf []byte) []byte {
	command := c.Command()
	if err := command.Validate(); err != nil {
		n.out.Refuse(fmt.Errorf("%w: %w", bench.ErrRejected, err), *c)
		return buf
	}
	from := len(buf)
	buf = command.AppendTo(n.header(buf))
	n.append(buf[from:len(buf):len(buf)])
	n.lead.waiting.Push(n.log.Last(), *c)
	return buf
}

// serveReads serves confirmed reads and starts a heartbeat round for the others. Entries committed when
// the round started have been applied by the time it is confirmed. A new leader first waits for its
// no-op to commit, because until then its commit index may be stale.
func (n *node) serveReads() {
	if !n.isLeader() || n.committed < n.lead.ready {
		return
	}
	n.lead.reads.Serve(n.out, n.read, func() uint64 { return n.majority(roundOf) }, func() uint64 {
		n.sendHeartbeat()
		return n.lead.round
	})
}

// apply applies committed entries to the state machine, and replies to the calls waiting for them.
func (n *node) apply() {
	for index := n.machine.Applied() + 1; index <= n.committed; index++ {
		e := n.log.At(index)
		if e == nil { // reached only by a deliberately broken variant
			n.out.Failed = fmt.Errorf("raft: entry %d is committed, but the log ends at %d", index, n.log.Last())
			return
		}
		if len(commandOf(e)) == 0 {
			n.machine.Advance(index)
			continue
		}
		n.env.Meter.Commands(1)
		reply, err := n.machine.Apply(index, commandOf(e))
		if c, ok := n.lead.waiting.Pop(index); ok {
			n.out.Answer(c, reply, err)
		}
	}
}

// failCalls fails all pending calls when the leader steps down. Commands in its log may still commit, so
// their outcome is unknown. The other calls had no effect and are redirected.
func (n *node) failCalls() {
	l := &n.lead
	for c := range l.waiting.All() {
		n.out.Refuse(fmt.Errorf("node %s does not lead term %d any more: %w", n.env.Members[n.self], n.term, replica.ErrLost), c)
	}
	calls := append(l.reads.Batch, l.reads.Queue...)
	if l.transfer != nil {
		calls = append(calls, l.transfer.waiting...)
	}
	n.out.Refuse(n.env.NotLeader(n.leader), calls...)
}
