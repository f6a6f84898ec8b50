package raft

import "nines/adapters/replica"

// reads holds a leader's pending reads. Reads that arrive during a heartbeat round wait for the next
// round.
type reads struct {
	queue []replica.Call
	batch []replica.Call // reads that are served once a majority has acknowledged their heartbeat round
	round uint64
}

// serveReads serves confirmed reads and starts a heartbeat round for the others. Entries committed when
// the round started have been applied by the time it is confirmed. A new leader first waits for its
// no-op to commit, because until then its commit index may be stale.
func (n *node) serveReads() {
	r := &n.lead.reads
	if !n.isLeader() || n.committed < n.lead.ready {
		return
	}
	n.answerReads()
	if len(r.batch) > 0 || len(r.queue) == 0 {
		return
	}
	r.batch, r.queue = r.queue, r.batch
	n.sendHeartbeat()
	r.round = n.lead.round
	n.answerReads() // a single node is its own majority
}

func (n *node) answerReads() {
	r := &n.lead.reads
	if len(r.batch) == 0 || n.majority(roundOf) < r.round {
		return
	}
	for i := range r.batch {
		n.reply(r.batch[i], n.read(r.batch[i].Op.Key), nil)
	}
	clear(r.batch)
	r.batch = r.batch[:0]
}
