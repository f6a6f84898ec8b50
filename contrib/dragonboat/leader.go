package dragonboat

import (
	"context"
	"fmt"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/raftio"

	"nines/adapters/replica"
	"nines/bench"
)

// TransferLeader implements [replica.Transferrer].
func (n *node) TransferLeader(to string) error {
	if _, err := n.beginAsLeader(); err != nil {
		return err
	}
	defer n.requests.Done()
	for _, shard := range n.host.GetNodeHostInfo(dragonboat.NodeHostInfoOption{SkipLogInfo: true}).ShardInfoList {
		for id, name := range shard.Replicas {
			if name == to {
				return n.host.RequestLeaderTransfer(shardID, id)
			}
		}
	}
	return fmt.Errorf("%s is not a member", to) // the library would ignore the request
}

// beginAsLeader keeps the NodeHost open until n.requests.Done is called, if this node is the leader.
func (n *node) beginAsLeader() (leadership context.Context, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.alive.Err() != nil:
		return nil, &bench.NotLeaderError{}
	case n.leader != n.self:
		return nil, &bench.NotLeaderError{Leader: n.leader.Node}
	}
	n.requests.Add(1)
	return n.leadership, nil
}

// setLeader reports a new leader, and fails the calls that wait for the old one. n.mu must be held.
func (n *node) setLeader(leader replica.Member, term uint64) {
	unknown := leader == replica.Member{}
	reelected := !unknown && term != n.term
	n.term = term
	if leader == n.leader && !reelected {
		return
	}
	n.leader = leader
	n.endLeadership()
	n.leadership, n.endLeadership = context.WithCancel(n.alive)
	switch {
	case unknown:
		n.report(bench.Event{Kind: bench.EventNoLeader, Term: term})
	case leader == n.self:
		n.report(bench.Event{Kind: bench.EventLeader, Term: term})
	default:
		n.report(bench.Event{Kind: bench.EventFollows, Term: term, Detail: leader.Node})
	}
	n.waiters.Fail(replica.ErrLost)
}

// listener is a [raftio.IRaftEventListener] and a [raftio.ISystemEventListener].
type listener struct{ n *node }

func (l listener) LeaderUpdated(info raftio.LeaderInfo) {
	var leader replica.Member
	if info.LeaderID != raftio.NoLeader {
		leader = l.n.ids.member(info.LeaderID)
	}
	l.n.mu.Lock()
	defer l.n.mu.Unlock()
	if !l.n.removed { // the two kinds of event can overtake each other
		l.n.setLeader(leader, info.Term)
	}
}

// NodeDeleted is called when the replica has applied its own removal. It then stops, and learns of no further leader.
func (l listener) NodeDeleted(raftio.NodeInfo) {
	l.n.mu.Lock()
	defer l.n.mu.Unlock()
	l.n.removed = true
	l.n.setLeader(replica.Member{}, l.n.term)
}

func (listener) NodeHostShuttingDown()                       {}
func (listener) NodeUnloaded(raftio.NodeInfo)                {}
func (listener) NodeReady(raftio.NodeInfo)                   {}
func (listener) MembershipChanged(raftio.NodeInfo)           {}
func (listener) ConnectionEstablished(raftio.ConnectionInfo) {}
func (listener) ConnectionFailed(raftio.ConnectionInfo)      {}
func (listener) SendSnapshotStarted(raftio.SnapshotInfo)     {}
func (listener) SendSnapshotCompleted(raftio.SnapshotInfo)   {}
func (listener) SendSnapshotAborted(raftio.SnapshotInfo)     {}
func (listener) SnapshotReceived(raftio.SnapshotInfo)        {}
func (listener) SnapshotRecovered(raftio.SnapshotInfo)       {}
func (listener) SnapshotCreated(raftio.SnapshotInfo)         {}
func (listener) SnapshotCompacted(raftio.SnapshotInfo)       {}
func (listener) LogCompacted(raftio.EntryInfo)               {}
func (listener) LogDBCompacted(raftio.EntryInfo)             {}
