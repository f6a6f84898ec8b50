// Package twophase has the rules of two-phase commit, for the single nodes of package [nines/adapters/twopc] and the
// Raft groups of package [nines/internal/protocol/twopcraft]. Those packages describe the protocol.
package twophase

import "nines/adapters/commit"

// Config selects a variant.
type Config struct {
	PresumeAbort bool
	// Replicated means that each node is the leader of a replicated shard, and may have been deposed without knowing
	// it. Waiting until the log is durable then also confirms the leadership.
	Replicated bool
	// Parallel selects parallel commits. It needs both options above, and a coordinator that is a participant.
	Parallel bool
}

// The protocol points; see [nines/adapters/twopc.Points].
const (
	Prepared = "prepared"
	Voted    = "voted"
	Decided  = "decided"
)

// Rules returns the protocol of one node.
func (c Config) Rules(n *commit.Node) commit.Rules { return c.newRules(n) }

func (c Config) newRules(n *commit.Node) *rules {
	return &rules{Node: n, cfg: c, self: n.Config().Self, members: n.Config().Members}
}

// describe names a member in an error.
func (m *rules) describe(member int) string {
	if m.cfg.Replicated {
		return "shard " + m.members[member]
	}
	return "node " + m.members[member]
}
