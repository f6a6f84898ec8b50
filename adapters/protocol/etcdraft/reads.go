package etcdraft

import (
	"go.etcd.io/raft/v3"

	"nines/adapters/kv"
	"nines/adapters/replica"
)

// reads holds a leader's pending reads. As in the etcd server, reads that arrive while a batch is being
// confirmed form the next batch, so one round of heartbeats serves them all.
type reads struct {
	queue []replica.Call // reads that are not yet in a batch
	batch []replica.Call // reads that the current ReadIndex round is confirming
	id    uint64
	ready []confirmed
}

// confirmed is a batch that may be served once index is applied.
type confirmed struct {
	index uint64
	calls []replica.Call
}

// next starts a ReadIndex round for the queued reads, and reports whether it did. If so, the library has
// messages to send.
func (r *reads) next(n *node) bool {
	if len(r.batch) > 0 || len(r.queue) == 0 {
		return false
	}
	if !n.isLeader {
		r.fail(n.notLeader(n.lead.Load()))
		return false
	}
	if n.term != n.state.GetTerm() {
		// Wait until the first entry of this term is applied, and with it all earlier acknowledged
		// writes. The library ensures this itself, except in a single-node cluster, whose commit index
		// on disk may be stale.
		return false
	}
	r.batch, r.queue = r.queue, nil
	// No retry is needed: every heartbeat repeats the pending request.
	r.id++
	n.rn.ReadIndex(order.AppendUint64(nil, r.id))
	return true
}

// confirm handles a ReadState, which proves that the node was leader after the batch arrived and gives
// the commit index at that time. It ignores the state of a batch that has already failed.
func (r *reads) confirm(s raft.ReadState) {
	if len(r.batch) == 0 || order.Uint64(s.RequestCtx) != r.id {
		return
	}
	r.ready = append(r.ready, confirmed{s.Index, r.batch})
	r.batch = nil
}

// serve completes the batches whose index has been applied.
func (r *reads) serve(values *kv.State) {
	for len(r.ready) > 0 && r.ready[0].index <= values.Applied() {
		for i := range r.ready[0].calls {
			c := &r.ready[0].calls[i]
			c.Complete(values.Read(c.Op.Key), nil)
		}
		r.ready = r.ready[1:]
	}
}

// fail completes every read with err: none had an effect.
func (r *reads) fail(err error) {
	completeAll(r.queue, err)
	completeAll(r.batch, err)
	for _, c := range r.ready {
		completeAll(c.calls, err)
	}
	r.queue, r.batch, r.ready = nil, nil, nil
}
