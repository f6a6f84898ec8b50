package twopc

import "nines/adapters/commit"

// Variant selects the rules of two-phase commit, for single nodes or for the Raft groups of 2pc-raft.
type Variant struct {
	PresumeAbort bool
	// Replicated means that each node is the leader of a replicated shard, and may have been deposed without knowing
	// it. Waiting until the log is durable then also confirms the leadership.
	Replicated bool
	// Parallel selects parallel commits. It needs both options above, and a coordinator that is a participant.
	Parallel bool
}

// Rules returns the protocol of one node.
func (c Variant) Rules(n *commit.Node) commit.Rules { return c.newRules(n) }

func (c Variant) newRules(n *commit.Node) *rules {
	return &rules{Node: n, cfg: c, self: n.Config().Self, members: n.Config().Members}
}

// describe names a member in an error.
func (m *rules) describe(member int) string {
	if m.cfg.Replicated {
		return "shard " + m.members[member]
	}
	return "node " + m.members[member]
}
