package commit

import (
	"encoding/binary"
	"errors"

	"nines/adapters/kv"
	"nines/internal/binread"
)

// Kinds of the node's own records. Sizes in parentheses are in bytes.
const (
	recordEpoch     byte = iota + 1 // the node started: epoch (8)
	recordPrepared                  // a part was prepared: transaction, locks, writes
	recordCommitted                 // a part committed: ID, read-only flag (1)
	recordAborted                   // a part aborted: ID, read-only flag (1)
	recordOnce                      // a single-participant transaction committed: transaction, writes
	recordRenounced                 // a part will never be prepared here: ID

	// FirstKind is the lowest record kind available to a protocol.
	FirstKind byte = 16
)

// epochShift is the bit position of the epoch in a Seq. The lower bits allow a trillion transactions
// between restarts.
const epochShift = 40

// ErrDamaged is wrapped by every error about a corrupt record or snapshot.
var ErrDamaged = errors.New("damaged record")

func appendUint64(b []byte, v uint64) []byte { return binary.LittleEndian.AppendUint64(b, v) }

// AppendID appends the little-endian encoding of an ID to b: node (4 bytes), then seq (8 bytes).
func AppendID(b []byte, id ID) []byte {
	return appendUint64(binary.LittleEndian.AppendUint32(b, uint32(id.Node)), id.Seq)
}

// AppendTxn appends the encoding of a Txn to b: its ID, label (8 bytes), stamp (8 bytes), the number of
// participants (4 bytes), and each participant (4 bytes).
func AppendTxn(b []byte, t *Txn) []byte {
	b = AppendID(b, t.ID)
	b = appendUint64(appendUint64(b, t.Label), t.Stamp)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(t.Participants)))
	for _, p := range t.Participants {
		b = binary.LittleEndian.AppendUint32(b, uint32(p))
	}
	return b
}

// appendLocal appends the encoding of a prepared part: its transaction, the number of locks (4 bytes),
// each lock's key (8 bytes) and exclusive flag (1 byte), and its writes.
func appendLocal(b []byte, l *Local) []byte {
	b = AppendTxn(b, l.Txn)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(l.keys)))
	for _, k := range l.keys {
		b = append(appendUint64(b, k.key), boolByte(k.exclusive))
	}
	return kv.AppendWrites(b, l.Writes)
}

func appendOnce(b []byte, l *Local) []byte {
	return kv.AppendWrites(AppendTxn(b, l.Txn), l.Writes)
}

// A Reader decodes records and snapshots. Its errors wrap [ErrDamaged].
type Reader struct {
	binread.Reader
	nodes int
}

// NewReader returns a Reader for b, which was written in a cluster of the given size.
func NewReader(b []byte, nodes int) *Reader { return &Reader{binread.New(b, ErrDamaged), nodes} }

// Node reads a member index.
func (r *Reader) Node() int {
	n := int(r.Uint32())
	if n >= r.nodes {
		r.Failf("node %d of %d", n, r.nodes)
		return 0
	}
	return n
}

// ID reads an ID.
func (r *Reader) ID() ID { return ID{r.Node(), r.Uint64()} }

// Txn reads a Txn.
func (r *Reader) Txn() *Txn {
	t := &Txn{ID: r.ID(), Label: r.Uint64(), Stamp: r.Uint64()}
	for range r.Count(4) {
		t.Participants = append(t.Participants, r.Node())
	}
	if len(t.Participants) == 0 {
		r.Failf("a transaction without participants")
	}
	return t
}

func (r *Reader) writes() []kv.Write { return binread.With(&r.Reader, kv.DecodeWrites) }

func (r *Reader) local() *Local {
	l := &Local{Txn: r.Txn(), Recovered: true}
	for range r.Count(9) {
		l.keys = append(l.keys, lockKey{r.Uint64(), r.Byte() != 0})
	}
	l.Writes = r.writes()
	return l
}

func boolByte(v bool) byte {
	if v {
		return 1
	}
	return 0
}

// valueID returns the first 8 bytes of a value, or 0 for an empty list.
func valueID(v []byte) uint64 {
	if len(v) == 0 {
		return 0
	}
	return binary.LittleEndian.Uint64(v)
}
