package etcdraft

import (
	"encoding/binary"
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"nines/adapters/disk"
)

// Kinds of log records. Entry records carry their log index, and the others use index 0.
const (
	recordEntry   byte = iota + 1 // type (1 byte), term (8), data
	recordState                   // term, vote, commit (8 each): the hard state
	recordInstall                 // index, term (8 each): discards all earlier entries
)

var order = binary.LittleEndian

// entryHeader is the size of the fields before an entry's data.
const entryHeader = 1 + 8

// An encoder builds the records of one write, and reuses its buffers for the next.
type encoder struct {
	recs []disk.Record
	buf  []byte // backs the records' data; if reallocated, earlier records keep the old array
}

func (c *encoder) reset() { c.recs, c.buf = c.recs[:0], c.buf[:0] }

// renew is like reset, but does not overwrite the data of earlier records, which is still in use.
func (c *encoder) renew() {
	const chunk = 16 << 10
	clear(c.recs) // the records of one large write would otherwise keep its data alive
	if c.recs, c.buf = c.recs[:0], c.buf[len(c.buf):]; cap(c.buf) < chunk/16 {
		c.buf = make([]byte, 0, chunk)
	}
}

func (c *encoder) entry(e *pb.Entry) {
	from := len(c.buf)
	c.buf = append(c.buf, byte(e.GetType()))
	c.buf = order.AppendUint64(c.buf, e.GetTerm())
	c.buf = append(c.buf, e.GetData()...)
	c.recs = append(c.recs, disk.Record{Kind: recordEntry, Index: e.GetIndex(), Data: c.buf[from:]})
}

func (c *encoder) add(r disk.Record) { c.recs = append(c.recs, r) }

func decodeEntry(r disk.Record) (*pb.Entry, error) {
	if len(r.Data) < entryHeader {
		return nil, fmt.Errorf("entry %d has %d bytes, less than its %d-byte header", r.Index, len(r.Data), entryHeader)
	}
	e := &pb.Entry{
		Type:  pb.EntryType(r.Data[0]).Enum(),
		Term:  new(order.Uint64(r.Data[1:])),
		Index: new(r.Index),
	}
	if data := r.Data[entryHeader:]; len(data) > 0 {
		e.Data = append([]byte(nil), data...)
	}
	return e, nil
}

func numbersRecord(kind byte, ns ...uint64) disk.Record {
	b := make([]byte, 0, 8*len(ns))
	for _, n := range ns {
		b = order.AppendUint64(b, n)
	}
	return disk.Record{Kind: kind, Data: b}
}

func stateRecord(s *pb.HardState) disk.Record {
	return numbersRecord(recordState, s.GetTerm(), s.GetVote(), s.GetCommit())
}

// hardState tracks the latest Raft hard state and the last one written to the log.
type hardState struct{ newest, written *pb.HardState }

// write adds the hard state to c if necessary. A new term or vote must be durable. A new commit index
// can be learned again, so it does not justify a write or an fsync, and is only written along with other
// records.
func (h *hardState) write(c *encoder) {
	promised := h.newest.GetTerm() != h.written.GetTerm() || h.newest.GetVote() != h.written.GetVote()
	if promised || len(c.recs) > 0 && h.newest != h.written {
		c.add(h.head())
	}
}

// head returns the record of the latest state and marks it as written.
func (h *hardState) head() disk.Record {
	h.written = h.newest
	return stateRecord(h.newest)
}

func installRecord(s *pb.SnapshotMetadata) disk.Record {
	return numbersRecord(recordInstall, s.GetIndex(), s.GetTerm())
}

func decodeNumbers(r disk.Record, n int) ([]uint64, error) {
	if len(r.Data) != 8*n {
		return nil, fmt.Errorf("record of kind %d has %d bytes, not %d", r.Kind, len(r.Data), 8*n)
	}
	ns := make([]uint64, n)
	for i := range ns {
		ns[i] = order.Uint64(r.Data[8*i:])
	}
	return ns, nil
}

// encodeSnapshot encodes the term (8 bytes), the length of the configuration (8), the configuration as a
// protobuf, and the state machine's snapshot. The store keeps the index.

func encodeSnapshot(s *snapshot) ([]byte, error) {
	conf, err := proto.Marshal(s.conf)
	if err != nil {
		return nil, fmt.Errorf("encode the configuration of snapshot %d: %w", s.index, err)
	}
	b := make([]byte, 0, 8+8+len(conf)+len(s.data))
	b = order.AppendUint64(b, s.term)
	b = order.AppendUint64(b, uint64(len(conf)))
	b = append(b, conf...)
	return append(b, s.data...), nil
}

func decodeSnapshot(index uint64, b []byte) (*snapshot, error) {
	if len(b) < 16 || order.Uint64(b[8:]) > uint64(len(b)-16) {
		return nil, fmt.Errorf("snapshot %d of %d bytes is truncated in its term or configuration", index, len(b))
	}
	s := &snapshot{index: index, term: order.Uint64(b), conf: &pb.ConfState{}}
	conf := 16 + order.Uint64(b[8:])
	if err := proto.Unmarshal(b[16:conf], s.conf); err != nil {
		return nil, fmt.Errorf("decode the configuration of snapshot %d: %w", index, err)
	}
	s.data = b[conf:]
	return s, nil
}
