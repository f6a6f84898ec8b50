package paxos

import (
	"slices"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// classic is the state of a node in classic mode, which has no stable leader: the calls waiting for its
// next proposal, and its backoff.
type classic struct {
	queue       []replica.Call
	reads       []replica.Call // answered when the current proposal commits
	proposeAt   uint64         // earliest tick for the next proposal
	preemptions uint           // consecutive proposals that were preempted
	endAt       uint64         // tick at which the current proposal times out
	gossipAt    uint64         // tick at which the commit index is next broadcast
}

// maxBackOff caps the backoff at 2^maxBackOff ticks.
const maxBackOff = 6

// tryPropose starts phase 1 with a new ballot if calls are waiting and no proposal is in progress.
func (n *node) tryPropose() {
	s := &n.classic
	if n.role != following || len(s.queue) == 0 || n.now < s.proposeAt {
		return
	}
	n.votes = election{ballot: step.NewBallot(n.highest.Round()+1, n.self)}
	s.endAt = n.now + uint64(n.env.ElectionTicks)
	n.prepare()
}

// proposeQueued runs phase 2 for as many waiting calls as fit in one message. Reads add no value to the
// log: once the proposal commits, the state includes every write acknowledged before it began.
func (n *node) proposeQueued() {
	s := &n.classic
	k := len(s.queue)
	if most := n.env.Batch.MaxEntries; most > 0 {
		k = min(k, most)
	}
	var commands []replica.Call
	for _, c := range s.queue[:k] {
		if c.Op.Kind == bench.Read {
			s.reads = append(s.reads, c)
		} else {
			commands = append(commands, c)
		}
	}
	s.queue = slices.Delete(s.queue, 0, k)
	if len(commands) == 0 {
		n.proposeAll([][]byte{proposed(n.lead.ballot, nil)})
	}
	n.propose(commands)
}

// finishProposal ends the current proposal if it has committed, and broadcasts the commit index.
func (n *node) finishProposal() {
	if n.role != leading || n.committed < n.lead.ready {
		return
	}
	n.readLocal(n.classic.reads)
	n.classic.reads, n.classic.preemptions = nil, 0
	n.sendAll(&heartbeat{Ballot: n.lead.ballot, Commit: n.committed}, step.Numbers(4))
	n.becomeFollower(none)
}

// backOff delays the next proposal with randomized exponential backoff.
func (n *node) backOff() {
	s := &n.classic
	s.preemptions = min(s.preemptions+1, maxBackOff)
	s.proposeAt = n.now + 1 + n.env.Rand.Uint64N(1<<s.preemptions)
}

// tickClassic handles retransmissions and the proposal timeout, and periodically broadcasts the commit
// index for nodes that missed it.
func (n *node) tickClassic() {
	s := &n.classic
	if n.now >= s.gossipAt {
		s.gossipAt = n.now + uint64(n.env.HeartbeatTicks)
		n.sendAll(&heartbeat{Commit: n.committed}, step.Numbers(4))
	}
	switch {
	case n.role != following && n.now >= s.endAt:
		n.becomeFollower(none)
		n.backOff()
	case n.role == preparing:
		n.prepareOthers()
	case n.role == leading:
		n.lead.heard[n.self] = n.now
		for to := range n.n {
			if n.lead.resent[to]+uint64(n.env.HeartbeatTicks) <= n.now {
				n.resend(to)
			}
		}
	}
}

// onGossip learns what another node has committed.
func (n *node) onGossip(from int, m *heartbeat) {
	n.learnBallot(m.Ballot, m.Commit)
	n.fetch(from, m.Commit)
}
