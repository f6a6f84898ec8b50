package commit

import (
	"encoding/binary"
	"slices"

	"nines/adapters/disk"
	"nines/adapters/replica/step"
	"nines/bench"
)

// A Replica is the state that the committed log of a replicated shard describes. The shard's leader also runs a
// [Node], which is ahead of it, because a Node acts on its records before they are durable.
type Replica struct {
	node     *Node // only replays records
	protocol func(*Node) Rules
}

// NewReplica returns a replica with the state of a snapshot, or an empty one if that is nil. The members in cfg are
// the shards, and now is the current tick.
func NewReplica(cfg step.Config, protocol func(*Node) Rules, snapshot []byte, now int) (*Replica, error) {
	cfg.Batch.SnapshotEvery = 0 // a snapshot of the leader's Node would include records that are not committed
	r := &Replica{New(cfg, protocol), protocol}
	r.node.now = now
	if snapshot == nil {
		return r, nil
	}
	return r, r.node.restore(snapshot)
}

// Lead returns a Node that starts from the replica's state, as after a restart. Its driver must replicate the
// records with [Node.Entry]. It may deliver the messages of [step.Output].After only once the records are committed and
// a majority has confirmed the leadership.
func (r *Replica) Lead(now int) (*Node, error) {
	clone, err := NewReplica(r.node.cfg, r.protocol, r.Snapshot(), now)
	if err != nil {
		return nil, err
	}
	n := clone.node
	n.replicated = true
	for l := range n.InDoubt {
		l.since = r.node.locals[l.Txn.ID].since
	}
	return n, nil
}

// Entry encodes records of the node for [Replica.Apply]: their number (4 bytes), and each one's kind (1), length (4)
// and data. Each coordinator's low-water mark (8) follows, so that replicas can forget finished transactions too.
func (n *Node) Entry(records []disk.Record) []byte {
	b := binary.LittleEndian.AppendUint32(nil, uint32(len(records)))
	for _, r := range records {
		b = binary.LittleEndian.AppendUint32(append(b, r.Kind), uint32(len(r.Data)))
		b = append(b, r.Data...)
	}
	for i := range n.seen {
		b = appendUint64(b, n.seen[i].low)
	}
	return b
}

// Apply applies a committed entry that the replica received at the given tick.
func (r *Replica) Apply(entry []byte, received int) error {
	n := r.node
	n.now = received
	in := NewReader(entry, len(n.cfg.Members))
	for range in.Count(5) {
		kind := in.Byte()
		data := in.Bytes(in.Count(1))
		if in.Failed() {
			return in.Err()
		}
		if err := n.replay(kind, data); err != nil {
			return err
		}
	}
	for i := range n.seen {
		n.seen[i].raise(in.Uint64())
	}
	r.forgetFinished()
	return in.Err()
}

// forgetFinished shortens the lists that a running Node shortens at each tick, once most of a list has finished.
func (r *Replica) forgetFinished() {
	n := r.node
	n.lows = n.lows[:0] // a replica sends no low-water mark
	if len(n.prepared) > 2*n.inDoubt {
		n.prepared = slices.DeleteFunc(n.prepared, func(l *Local) bool { return !l.Prepared() })
	}
	if len(n.opened) > 2*len(n.open) {
		n.opened = slices.DeleteFunc(n.opened, func(o *Open) bool { return n.open[o.Txn.ID.Seq] != o })
	}
}

// Snapshot encodes the state.
func (r *Replica) Snapshot() []byte { return r.node.state() }

// Status returns the digest, the locks and the transactions in doubt.
func (r *Replica) Status() bench.Status { return r.node.Status() }
