package commit

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"nines/adapters/kv"
	"nines/adapters/replica/step"
	"nines/bench"
)

// Recover implements [step.Machine]. Parts that were prepared keep their locks.
func (n *Node) Recover(s step.Stable) error {
	if s.Index > 0 {
		if err := n.restore(s.Snapshot); err != nil {
			return fmt.Errorf("restore snapshot %d: %w", s.Index, err)
		}
	}
	n.index, n.snapshotIndex = s.Index, s.Index
	for _, r := range s.Records {
		if r.Index <= n.index {
			continue // the snapshot already covers this record
		}
		n.index = r.Index
		if err := n.replay(r.Kind, r.Data); err != nil {
			return fmt.Errorf("replay record %d of kind %d: %w", r.Index, r.Kind, err)
		}
	}
	return nil
}

func (n *Node) replay(kind byte, data []byte) error {
	n.cfg.Meter.Commands(1)
	r := NewReader(data, len(n.cfg.Members))
	if kind >= FirstKind {
		return cmp.Or(n.protocol.Replay(kind, r), r.Err())
	}
	switch kind {
	case recordEpoch:
		n.epoch = r.Uint64()
	case recordPrepared:
		l := r.local()
		if r.Err() == nil {
			return n.recovered(l)
		}
	case recordCommitted, recordAborted:
		id, _ := r.ID(), r.Byte()
		if r.Err() == nil {
			return n.replayEnd(id, kind)
		}
	case recordOnce:
		t, writes := r.Txn(), r.writes()
		if r.Err() == nil {
			n.seen[t.ID.Node].add(t.ID.Seq, true)
			n.apply(t, writes)
		}
	case recordRenounced:
		id := r.ID()
		n.seen[id.Node].add(id.Seq, false)
	default:
		return fmt.Errorf("%w: unknown kind", ErrDamaged)
	}
	return r.Err()
}

// recovered restores an in-doubt part and its locks.
func (n *Node) recovered(l *Local) error {
	if n.locals[l.Txn.ID] != nil || n.locks.conflict(l) != nil {
		return fmt.Errorf("%w: %v is prepared, but its locks are already held", ErrDamaged, l.Txn.ID)
	}
	n.locals[l.Txn.ID] = l
	n.clock = max(n.clock, l.Txn.Stamp)
	n.hold(l)
	return nil
}

func (n *Node) replayEnd(id ID, kind byte) error {
	l := n.locals[id]
	if l == nil {
		return fmt.Errorf("%w: %v has finished, but was never prepared", ErrDamaged, id)
	}
	if kind == recordCommitted {
		n.apply(l.Txn, l.Writes)
	}
	n.free(l, kind == recordCommitted)
	n.retry = nil
	return nil
}

// snapshot requests a snapshot if one is due.
func (n *Node) snapshot() {
	every := n.cfg.Batch.SnapshotEvery
	if every == 0 || n.snapshotting || n.index-n.snapshotIndex < every {
		return
	}
	n.snapshotting, n.snapshotIndex = true, n.index
	n.out.Snapshot = &step.Snapshot{Index: n.index, State: n.state()}
}

// magic starts a snapshot. Its last character is the format version.
const magic = "ninesac1"

// state encodes a snapshot of the node. It is little endian, with sizes in bytes:
//
//   - magic, then epoch, clock, applied and digest (8 each)
//   - the number of keys (4), then each key (8), value length (4) and value, sorted by key
//   - the number of in-doubt parts (4), then each as in its record plus the protocol's byte, in the
//     order of preparation
//   - for each coordinator: low (8), the number of remembered Seqs (4), then each Seq (8) and its
//     outcome (1), in ascending order
//   - the protocol's state
func (n *Node) state() []byte {
	b := []byte(magic)
	for _, v := range []uint64{n.epoch, n.clock, n.applied, n.digest} {
		b = appendUint64(b, v)
	}
	b = binary.LittleEndian.AppendUint32(b, uint32(len(n.values)))
	for _, key := range slices.Sorted(maps.Keys(n.values)) {
		v := n.values[key]
		b = binary.LittleEndian.AppendUint32(appendUint64(b, key), uint32(len(v)))
		b = append(b, v...)
	}
	b = binary.LittleEndian.AppendUint32(b, uint32(n.inDoubt))
	for l := range n.InDoubt {
		b = append(appendLocal(b, l), l.Protocol)
	}
	for i := range n.seen {
		s := &n.seen[i]
		b = binary.LittleEndian.AppendUint32(appendUint64(b, s.low), uint32(len(s.over)))
		for _, seq := range slices.Sorted(maps.Keys(s.over)) {
			b = append(appendUint64(b, seq), boolByte(s.over[seq]))
		}
	}
	return n.protocol.AppendState(b)
}

func (n *Node) restore(b []byte) error {
	r := NewReader(b, len(n.cfg.Members))
	if string(r.Bytes(len(magic))) != magic {
		return fmt.Errorf("%w: a snapshot must start with %q", ErrDamaged, magic)
	}
	n.epoch, n.clock, n.applied, n.digest = r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64()
	for range r.Count(12) {
		key, size := r.Uint64(), r.Uint32()
		if size > 0 && (size < bench.MinValueSize || size > kv.MaxValueSize) { // size 0 is an empty list
			r.Failf("key %d has a value of %d bytes", key, size)
		}
		n.values[key] = append([]byte(nil), r.Bytes(int(size))...)
	}
	for range r.Count(1) {
		l := r.local()
		l.Protocol = r.Byte()
		if r.Failed() {
			return r.Err()
		}
		if err := n.recovered(l); err != nil {
			return err
		}
	}
	for i := range n.seen {
		n.seen[i].low = r.Uint64()
		for range r.Count(9) {
			n.seen[i].add(r.Uint64(), r.Byte() != 0)
		}
	}
	return cmp.Or(n.protocol.Restore(r), r.Err())
}
