package omnipaxos

import (
	"fmt"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// handleCalls proposes new client calls, except for those that are answered or queued without a log
// entry.
func (n *node) handleCalls(calls []replica.Call) {
	n.propose(step.Without(calls, n.divert))
}

// divert answers or queues a call that must not be proposed, and reports whether it did.
func (n *node) divert(c *replica.Call) bool {
	read := c.Op.Kind == bench.Read
	switch {
	case read && n.cfg.Reads == ReadLocal:
		n.reply(*c, n.kv.Read(c.Op.Key), nil)
	case n.role != leading:
		n.reply(*c, bench.Reply{}, n.env.NotLeader(n.leader))
	case read:
		n.reads.queue = append(n.reads.queue, *c)
	default:
		err := c.Command().Validate()
		if err == nil {
			return false
		}
		n.reply(*c, bench.Reply{}, fmt.Errorf("%w: %w", bench.ErrRejected, err))
	}
	return true
}

func (n *node) reply(c replica.Call, r bench.Reply, err error) {
	n.out.Replies = append(n.out.Replies, step.Reply{Call: c, Reply: r, Err: err})
}
