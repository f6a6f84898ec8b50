package etcdraft

import (
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/replica"
)

const (
	// pollsPerHeartbeat is the number of periodic wake-ups (polls) of the loop per heartbeat interval.
	// Polls are at least a millisecond apart.
	pollsPerHeartbeat = 10
	// ticksPerElection is high enough that a timeout that starts between two ticks fires less than 1%
	// early.
	ticksPerElection = 100
)

// tickResolution returns the length of a tick and the number of ticks per poll.
func tickResolution(t replica.Timing) (tick time.Duration, perPoll int) {
	poll := max(t.Heartbeat/pollsPerHeartbeat, time.Millisecond)
	perPoll = int((poll*ticksPerElection + t.Election - 1) / t.Election)
	return poll / time.Duration(perPoll), perPoll
}

// electionWatch wakes the loop on every tick while the election timeout could expire, because the
// library does not reveal its randomized timeout. At other times the cheaper polls are enough.
type electionWatch struct {
	lastContact int              // tick of the last message from the leader
	ticks       <-chan time.Time // nil while inactive
	stop        func()
}

// noteLeaderContact records the current tick if m comes from the leader.
func (n *node) noteLeaderContact(m *pb.Message) {
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if m.GetFrom() == n.lead.Load() {
			n.electionWatch.lastContact = n.ticks
		}
	}
}

// updateElectionWatch starts or stops the per-tick wake-ups.
func (n *node) updateElectionWatch() {
	v := &n.electionWatch
	due := n.perPoll > 1 && !n.isLeader && n.ticks+n.perPoll >= v.lastContact+n.timeouts.election
	switch {
	case due && v.ticks == nil:
		v.ticks, v.stop = n.env.Clock.NewTicker(n.tick)
	case !due && v.ticks != nil:
		v.stop()
		v.ticks = nil
	}
}

// tickTimeouts holds the library's timeouts, in ticks of the node's clock.
//
// The library acts on each tick separately. After a long pause or a forward clock jump, a node would
// start several elections in a row or send every missed heartbeat, before it has read the messages that
// arrived meanwhile. So a backlog of ticks is handled in three steps: skip counts most of them without
// acting, the node processes its messages, and tick acts on the rest. That triggers at most one election
// or heartbeat. The Multi-Paxos implementation does the same.
type tickTimeouts struct{ heartbeat, election int }

// skip advances the library's clock over a backlog of ticks without triggering elections or heartbeats.
// It returns the number of ticks that remain for the method tick.
func (c tickTimeouts) skip(rn *raft.RawNode, ticks int) (left int) {
	if ticks == 0 {
		return 0
	}
	left = min(ticks, c.maxTicks(rn))
	for range min(ticks-left, 2*c.election) { // the library's longest timeout is two election timeouts, so further ticks change nothing
		rn.TickQuiesced()
	}
	return left
}

// tick passes the ticks that remain after skip to the library, which may then campaign or send a
// heartbeat.
func (c tickTimeouts) tick(rn *raft.RawNode, left int) {
	if left == 0 {
		return
	}
	for range min(left, c.maxTicks(rn)) {
		rn.Tick()
	}
}

// maxTicks returns how many ticks the library may act on at once. A leader needs a whole heartbeat
// interval, because quiesced ticks do not advance its heartbeat timer.
func (c tickTimeouts) maxTicks(rn *raft.RawNode) int {
	if rn.BasicStatus().RaftState == raft.StateLeader {
		return c.heartbeat
	}
	return 1
}
