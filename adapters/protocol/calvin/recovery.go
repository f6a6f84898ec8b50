package calvin

import (
	"fmt"

	"nines/adapters/replica/step"
)

// recovery saves a node's checkpoints, and exchanges them within its shard.
//
// A checkpoint shares a file with each snapshot of Raft, but is no part of it. Installing the leader's snapshot could
// otherwise replace it by an older one, after other shards have released what lies between the two.
type recovery struct {
	node        *node
	savingEpoch uint64 // of the last checkpoint that went to the disk
	savingCount uint64

	lastExecuted uint64 // in the previous round
	stuckRounds  int    // for which the node has not advanced although a peer is ahead
}

// roundsBeforeCopy gives a subscription time to deliver, because that is cheaper than a copy of the state.
const roundsBeforeCopy = 3

// load restores the checkpoint of a snapshot file, and returns the snapshot of Raft.
func (r *recovery) load(file []byte) ([]byte, error) {
	d := newDecoder(file)
	snapshot := d.bytes()
	c := d.checkpoint(r.node.shards)
	if err := d.Err(); err != nil {
		return nil, fmt.Errorf("load the checkpoint: %w", err)
	}
	r.node.executeFrom(c)
	r.savingEpoch = c.executed
	r.savingCount = c.count
	r.onSaved()
	return snapshot, nil
}

// save adds a checkpoint to the snapshot of a step. It also requests snapshots, since the shard's own log can be
// nearly idle while other sequencers keep the shard busy.
func (r *recovery) save(out *step.Output) {
	n := r.node
	if out.Snapshot != nil {
		file := n.scheduler.appendCheckpoint(appendBytes(nil, out.Snapshot.State), n.peers.horizons)
		out.Snapshot = &step.Snapshot{Index: out.Snapshot.Index, State: file}
		r.savingEpoch = n.scheduler.executed
		r.savingCount = n.scheduler.count
	}
	if every := n.env.Batch.SnapshotEvery; every > 0 && n.scheduler.count >= r.savingCount+every {
		n.group.Log().RequestSnapshot()
	}
}

func (r *recovery) onSaved() { r.node.peers.self().saved = r.savingEpoch }

// round requests the state of a peer if the node cannot catch up by executing.
func (r *recovery) round() {
	n := r.node
	var ahead []int
	for i, p := range n.peers.of(n.shard) {
		if p.Executed > n.scheduler.executed {
			ahead = append(ahead, n.member(n.shard, i))
		}
	}
	if len(ahead) == 0 || n.scheduler.executed != r.lastExecuted {
		r.lastExecuted = n.scheduler.executed
		r.stuckRounds = 0
		return
	}
	r.stuckRounds++
	if r.stuckRounds >= roundsBeforeCopy {
		n.send(ahead[r.stuckRounds%len(ahead)], checkpointRequest{n.scheduler.executed}, step.Numbers(1))
	}
}

// onRequest sends a peer at most one copy per election timeout, as Raft does with snapshots.
func (r *recovery) onRequest(from int, m checkpointRequest) {
	n := r.node
	p := &n.peers.all[from]
	if n.scheduler.executed <= m.Executed || n.clock.now < p.nextCopyAt {
		return
	}
	p.nextCopyAt = n.clock.now + n.env.ElectionTicks
	state := n.scheduler.appendCheckpoint(nil, n.peers.horizons)
	n.send(from, &checkpointResponse{state}, step.KindSize+len(state))
}

func (r *recovery) onResponse(m *checkpointResponse) error {
	n := r.node
	d := newDecoder(m.State)
	c := d.checkpoint(n.shards)
	if err := d.Err(); err != nil {
		return fmt.Errorf("install a checkpoint: %w", err)
	}
	if c.executed > n.scheduler.executed {
		n.executeFrom(c)
		for shard := range n.shards {
			n.feeds.subscribeToAll(shard)
		}
	}
	return nil
}
