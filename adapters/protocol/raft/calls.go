package raft

import (
	"fmt"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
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
			n.reply(*c, n.read(c.Op.Key), nil)
		case !n.isLeader():
			n.reply(*c, bench.Reply{}, n.env.NotLeader(n.leader))
		case c.Op.Kind == bench.Read:
			n.lead.reads.queue = append(n.lead.reads.queue, *c)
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
		n.reply(*c, bench.Reply{}, fmt.Errorf("%w: %w", bench.ErrRejected, err))
		return buf
	}
	from := len(buf)
	buf = command.AppendTo(n.header(buf))
	n.append(buf[from:len(buf):len(buf)])
	n.lead.waiting.Push(n.log.last(), *c)
	return buf
}

// apply applies committed entries to the state machine, and replies to the calls waiting for them.
func (n *node) apply() {
	for index := n.machine.Applied() + 1; index <= n.committed; index++ {
		e := n.log.at(index)
		if e == nil { // reached only by a deliberately broken variant
			n.out.Failed = fmt.Errorf("raft: entry %d is committed, but the log ends at %d", index, n.log.last())
			return
		}
		if len(commandOf(e)) == 0 {
			n.machine.Advance(index)
			continue
		}
		reply, err := n.machine.Apply(index, commandOf(e))
		if c, ok := n.lead.waiting.Pop(index); ok {
			n.reply(c, reply, err)
		}
	}
}

// failCalls fails all pending calls when the leader steps down. Commands in its log may still commit, so
// their outcome is unknown. The other calls had no effect and are redirected.
func (n *node) failCalls() {
	l := &n.lead
	for c := range l.waiting.All() {
		n.reply(c, bench.Reply{}, fmt.Errorf("node %s does not lead term %d any more: %w", n.env.Members[n.self], n.term, replica.ErrLost))
	}
	calls := append(l.reads.batch, l.reads.queue...)
	if l.transfer != nil {
		calls = append(calls, l.transfer.waiting...)
	}
	for i := range calls {
		n.reply(calls[i], bench.Reply{}, n.env.NotLeader(n.leader))
	}
}

func (n *node) reply(c replica.Call, r bench.Reply, err error) {
	n.out.Replies = append(n.out.Replies, step.Reply{Call: c, Reply: r, Err: err})
}
