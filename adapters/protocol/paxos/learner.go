package paxos

import (
	"fmt"

	"nines/adapters/replica/step"
)

// apply applies chosen values to the state machine in slot order, and replies to the calls waiting for
// them.
func (n *node) apply() {
	for slot := n.kv.Applied() + 1; slot <= n.committed; slot++ {
		v := n.log.At(slot)
		if v == nil { // reached only by a deliberately broken variant
			n.out.Failed = fmt.Errorf("paxos: slot %d is chosen, but its value is missing", slot)
			return
		}
		if isNoop(v) {
			n.kv.Advance(slot)
			continue
		}
		n.env.Meter.Commands(1)
		_, reply, err := n.kv.Apply(slot, commandOf(v))
		if c, ok := n.lead.waiting.Pop(slot); ok {
			n.out.Answer(c, reply, err)
		}
	}
	if n.cfg.Classic {
		n.finishProposal()
	}
}

// learnCommit handles a leader's commit index. Values accepted in the leader's ballot are the chosen
// ones; the others are fetched.
func (n *node) learnCommit(from int, commit uint64) {
	n.learnBallot(n.ballot, commit)
	n.fetch(from, commit)
}

// learnBallot marks the values accepted in ballot b as chosen, up to slot commit. The commit index must
// come from the proposer of b.
func (n *node) learnBallot(b Ballot, commit uint64) {
	for n.committed < commit {
		v := n.log.At(n.committed + 1)
		if v == nil || ballotOf(v) != b {
			return
		}
		n.committed++
	}
}

// fetch requests the chosen values up to slot commit from a node, at most once per heartbeat interval.
func (n *node) fetch(from int, commit uint64) {
	if n.committed >= commit || n.now < n.fetchAt {
		return
	}
	n.fetchAt = n.now + uint64(n.env.HeartbeatTicks)
	n.out.Post(from, &fetch{After: n.committed}, step.Numbers(1))
}

func (n *node) onFetch(from int, m *fetch) {
	switch {
	case m.After >= n.committed:
	case m.After < n.log.Base:
		n.out.Post(from, &install{Index: n.snaps.index, Snapshot: n.snaps.state}, step.Numbers(1)+step.LengthSize+len(n.snaps.state))
	default:
		values := n.log.After(m.After)[:n.committed-m.After]
		values = values[:n.env.Batch.Fit(values)]
		l := &learn{First: m.After + 1, Values: append([][]byte(nil), values...), Commit: n.committed}
		n.out.Post(from, l, step.Numbers(2)+step.SizeOf(values))
	}
}

// onLearn stores values that another node knows to be chosen. They are valid regardless of the current
// ballot.
func (n *node) onLearn(from int, m *learn) {
	before := n.committed
	for i, v := range m.Values {
		n.learnValue(m.First+uint64(i), v)
	}
	if n.committed > before {
		n.caughtUp()
		n.fetch(from, m.Commit)
	}
}

// learnValue stores the chosen value of the next uncommitted slot, and ignores other slots.
//
// A value already accepted in the same or a higher ballot is kept. It must be the same value, because
// the ballot that accompanies a chosen value is never below the ballot in which it was chosen.
func (n *node) learnValue(slot uint64, value []byte) {
	if slot != n.committed+1 {
		return
	}
	if n.role == leading && ballotOf(value) > n.lead.ballot { // the slot's value may not be the one that this node proposed
		n.preempted()
	}
	if old := n.log.At(slot); old == nil || ballotOf(old) < ballotOf(value) {
		n.put(slot, value)
	}
	n.committed++
}

// caughtUp runs after values were learned. If they closed a gap, the leader may be waiting for the
// acknowledgement of the slots above it.
func (n *node) caughtUp() {
	n.fetchAt = 0
	n.advanceUpto()
	if n.role == following && n.leader != none && n.leader == n.ballot.Node() && !n.cfg.Classic {
		n.ackTo = n.leader
	}
}

// readLocal serves reads from the state machine.
func (n *node) readLocal(calls []call) {
	for i := range calls {
		n.out.Answer(calls[i], n.kv.Read(calls[i].Op.Key), nil)
	}
}
