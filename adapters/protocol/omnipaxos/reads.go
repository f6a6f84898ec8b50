package omnipaxos

import (
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// reads holds a leader's pending reads. Reads that arrive during a round wait for the next round.
type reads struct {
	queue []replica.Call
	batch []replica.Call // reads that are served once a majority has acknowledged the current round
	round uint64
}

// sendDecide starts a round of decide messages, which also checks that the leader's ballot is still the
// highest.
func (n *node) sendDecide() {
	l := &n.lead
	l.beatAt = n.now + uint64(n.env.HeartbeatTicks)
	l.round++
	l.followers[n.self].round = l.round
	for to := range l.followers {
		if to != n.self {
			n.send(to, &decide{Ballot: l.ballot, Decided: n.decided, Round: l.round}, step.Numbers(3))
		}
	}
}

func (n *node) onDecideAck(from int, m *decideAck) {
	if n.role != leading || m.Ballot != n.lead.ballot {
		return
	}
	f := &n.lead.followers[from]
	f.heardAt, f.synced = n.now, true // only a synchronized server responds, and its other acknowledgements may be lost
	f.round = max(f.round, m.Round)
}

// serveReads serves confirmed reads and starts a round for the others.
//
// Acknowledgements from a majority prove that no higher ballot was prepared before the round was sent,
// so every write acknowledged by then is in this leader's log. Those writes have been applied once the
// ballot's initial log is decided.
func (n *node) serveReads() {
	r := &n.reads
	if n.role != leading || n.decided < n.lead.start {
		return
	}
	n.readConfirmed()
	if len(r.batch) > 0 || len(r.queue) == 0 {
		return
	}
	r.batch, r.queue = r.queue, r.batch
	n.sendDecide()
	r.round = n.lead.round
	n.readConfirmed() // a single server is its own majority
}

func (n *node) readConfirmed() {
	r := &n.reads
	if len(r.batch) == 0 {
		return
	}
	for i := range n.lead.followers {
		n.lead.sorted[i] = n.lead.followers[i].round
	}
	if n.majorityValue() < r.round {
		return
	}
	for i := range r.batch {
		n.reply(r.batch[i], n.kv.Read(r.batch[i].Op.Key), nil)
	}
	clear(r.batch)
	r.batch = r.batch[:0]
}

// failReads redirects all pending reads. They are safe to retry.
func (n *node) failReads() {
	for _, calls := range [][]replica.Call{n.reads.batch, n.reads.queue} {
		for i := range calls {
			n.reply(calls[i], bench.Reply{}, n.env.NotLeader(n.leader))
		}
	}
	n.reads = reads{}
}
