package hashiraft

import (
	"github.com/hashicorp/raft"

	"nines/bench"
)

// observe tracks leadership changes. It is registered as an observer's filter, which the library calls
// synchronously, so no change is missed or reordered. It returns false because the observer has no
// channel.
func (n *node) observe(o *raft.Observation) bool {
	switch d := o.Data.(type) {
	case raft.RaftState:
		if d == raft.Leader {
			n.becomeLeader()
		} else {
			n.proposals.endTerm(n.notLeader())
		}
	case raft.PeerObservation:
		if !d.Removed {
			n.transfers.addFollower(d.Peer.ID)
		}
	case raft.LeaderObservation:
		switch d.LeaderAddr {
		case n.transport.LocalAddr():
		case "":
			n.report(bench.Event{Kind: bench.EventNoLeader, Term: n.raft.CurrentTerm()})
		default:
			n.report(bench.Event{Kind: bench.EventFollows, Term: n.raft.CurrentTerm(), Detail: string(d.LeaderAddr)})
		}
	}
	return false
}

// becomeLeader starts a term as leader. The log already holds all entries of earlier terms, and possibly
// some of this one.
func (n *node) becomeLeader() {
	l := &leadership{term: n.raft.CurrentTerm(), start: n.raft.LastIndex(), lost: make(chan struct{})}
	if n.proposals.beginTerm(l) {
		n.report(bench.Event{Kind: bench.EventLeader, Term: l.term})
	}
}
