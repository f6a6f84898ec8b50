package raftshard

import (
	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

// A Protocol is one replica of the state of a shard.
type Protocol interface {
	// Apply applies a committed entry, which entered this node's log at the tick received. An error stops the node.
	Apply(entry []byte, received int) error
	Snapshot() []byte
	Restore(snapshot []byte) error
	Status() Status
	// Lead is called when the node has won an election and has applied all entries of earlier terms.
	Lead(term uint64) (Leader, error)
}

// Status holds the fields of [nines/bench.Status] that come from the replicated state.
type Status struct {
	Digest         uint64
	InDoubt, Locks int
}

// A Leader acts for its shard during one term. It may have been deposed without knowing it. Once the node knows, it
// drops the Leader and answers its calls.
type Leader interface {
	// Receive handles a message from a leader of a shard. Messages can be lost, duplicated and reordered.
	Receive(shard int, body any)
	// Step is called in each step of the node, after Apply and Receive.
	Step()
	// Ready reports whether the leader accepts calls, and may therefore be announced.
	Ready() bool
}

// Env returns the configuration of the node within the whole cluster.
func (n *Node) Env() *step.Config { return &n.env }

// Now returns the number of ticks since the node started.
func (n *Node) Now() int { return n.now }

// Shard returns the shard that the node belongs to.
func (n *Node) Shard() int { return n.shard }

// Shards returns the names of all shards.
func (n *Node) Shards() []string { return n.shards }

// Log returns the Raft log of the node's shard.
func (n *Node) Log() *raft.Log { return n.log }

// Out returns the output of the current step, for events and failpoints.
func (n *Node) Out() *step.Output { return n.out }

// StartCalls returns the new calls that the leader must coordinate and then complete. It holds them back during a
// leadership transfer.
func (n *Node) StartCalls() []replica.Call {
	if n.leader.drain != nil || n.log.Transferring() {
		return nil
	}
	return n.served.start()
}

// LeaderTerm returns the term of the last leader of a shard that has announced itself, or 0.
func (n *Node) LeaderTerm(shard int) uint64 { return n.router.routes[shard].term }

// LeaderName returns the node that a leader takes for the leader of a shard, or "".
func (n *Node) LeaderName(shard int) string {
	switch {
	case shard == n.shard:
		return n.env.Members[n.env.Self]
	case n.LeaderTerm(shard) > 0:
		return n.env.Members[n.router.routes[shard].leader]
	}
	return ""
}

// SendToLeader sends a message to the known leader of a shard, and drops it if there is none.
func (n *Node) SendToLeader(shard int, body any, size int) {
	if to := &n.router.routes[shard]; to.term > 0 {
		n.send(to.leader, &ShardMessage{Term: to.term, Body: body}, size+step.NumberSize)
	}
}

// SendToAnyLeader sends a message to all replicas of a shard. Those that believe they lead it receive the message.
func (n *Node) SendToAnyLeader(shard int, body any, size int) {
	for i := range n.replicas {
		n.send(n.firstOf(shard)+i, &ShardMessage{Term: anyTerm, Body: body}, size+step.NumberSize)
	}
}
