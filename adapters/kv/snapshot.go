package kv

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"nines/bench"
)

// magic begins a snapshot; its last character is the version of the format.
const magic = "nineskv2"

// ErrSnapshot is wrapped by every error about a malformed snapshot.
var ErrSnapshot = errors.New("not a snapshot of the state machine")

// Snapshot encodes the whole state. States that applied the same entries produce identical bytes.
//
// The format is little-endian, with 8-byte fields unless noted: magic; applied index; digest; key count;
// each key in ascending order with its value's length (4) and the value; session count; each session
// from least to most recently used with its last sequence number and outcome; and an xxhash of all
// preceding bytes. An outcome is a type (1) followed by the reply's value, the results as written by
// [AppendFound], or the number (4) of the failed micro-operation, from 1, and the value that it found.
func (m *State) Snapshot() []byte {
	b := make([]byte, 0, m.snapshotSize())
	b = append(b, magic...)
	b = binary.LittleEndian.AppendUint64(b, m.applied)
	b = binary.LittleEndian.AppendUint64(b, m.digest)
	b = binary.LittleEndian.AppendUint64(b, uint64(len(m.values)))
	for _, key := range slices.Sorted(maps.Keys(m.values)) {
		v := m.values[key]
		b = binary.LittleEndian.AppendUint64(b, key)
		b = binary.LittleEndian.AppendUint32(b, uint32(len(v)))
		b = append(b, v...)
	}
	b = binary.LittleEndian.AppendUint64(b, uint64(m.sessions.len()))
	for i := m.sessions.all[0].next; i != 0; {
		s := &m.sessions.all[i]
		b = binary.LittleEndian.AppendUint64(b, s.id)
		b = binary.LittleEndian.AppendUint64(b, s.seq)
		b = s.appendOutcome(b)
		i = s.next
	}
	return binary.LittleEndian.AppendUint64(b, xxhash.Sum64(b))
}

func (m *State) snapshotSize() int {
	n := len(magic) + 5*8
	for _, v := range m.values {
		n += 12 + len(v)
	}
	for i := range m.sessions.all[1:] {
		n += 16 + m.sessions.all[i+1].outcomeSize()
	}
	return n
}

// The outcome types of a session's last command.
const (
	outcomeValue   byte = iota // a plain reply
	outcomeTxn                 // the results of a transaction
	outcomeAborted             // an aborted transaction
)

func (s *session) appendOutcome(b []byte) []byte {
	switch {
	case s.abort.micro > 0:
		b = append(b, outcomeAborted)
		b = binary.LittleEndian.AppendUint32(b, s.abort.micro)
		return binary.LittleEndian.AppendUint64(b, s.abort.found)
	case s.reply.Txn != nil:
		return AppendFound(append(b, outcomeTxn), s.reply.Txn.Found)
	default:
		return binary.LittleEndian.AppendUint64(append(b, outcomeValue), s.reply.Value)
	}
}

func (s *session) outcomeSize() int {
	switch {
	case s.abort.micro > 0:
		return 1 + 4 + 8
	case s.reply.Txn != nil:
		return 1 + FoundSize(s.reply.Txn.Found)
	default:
		return 1 + 8
	}
}

func (r *reader) outcome() (reply bench.Reply, a abort) {
	switch end := r.Byte(); end {
	case outcomeValue:
		reply.Value = r.Uint64()
	case outcomeTxn:
		reply.Txn = &bench.TxnReply{Found: r.found()}
	case outcomeAborted:
		a = abort{r.Uint32(), r.Uint64()}
		if a.micro == 0 || a.micro > MaxMicros {
			r.Failf("failed micro-operation is number %d, want 1 to %d", a.micro, MaxMicros)
		}
	default:
		r.Failf("unknown command outcome %d", end)
	}
	return reply, a
}

// Restore replaces the state with a snapshot. On error the state is unchanged. It does not retain b.
func (m *State) Restore(b []byte) error {
	if len(b) < len(magic)+8 || string(b[:len(magic)]) != magic {
		return fmt.Errorf("%w: it does not begin with %q", ErrSnapshot, magic)
	}
	body := b[:len(b)-8]
	if got, want := xxhash.Sum64(body), binary.LittleEndian.Uint64(b[len(body):]); got != want {
		return fmt.Errorf("%w: checksum %016x, want %016x", ErrSnapshot, got, want)
	}
	r := newReader(body)
	r.Bytes(len(magic))
	n := newState(m.sessions.capacity)
	n.applied, n.digest = r.Uint64(), r.Uint64()
	r.values(n)
	r.sessions(n)
	if err := r.Err(); err != nil {
		return fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	*m = *n
	return nil
}

func (r *reader) values(m *State) {
	count, last := r.Uint64(), uint64(0)
	for i := uint64(0); i < count && !r.Failed(); i++ {
		key, size := r.Uint64(), r.Uint32()
		if !validValueSize(size) {
			r.Failf("key %d has a value of %d bytes", key, size)
		}
		if i > 0 && key <= last {
			r.Failf("key %d after key %d", key, last)
		}
		if v := r.Bytes(int(size)); v != nil {
			m.values[key] = slices.Clone(v)
		}
		last = key
	}
}

func (r *reader) sessions(m *State) {
	count := r.Uint64()
	if count > uint64(m.sessions.capacity) {
		r.Failf("%d sessions, want at most %d", count, m.sessions.capacity)
	}
	for i := uint64(0); i < count && !r.Failed(); i++ {
		id, seq := r.Uint64(), r.Uint64()
		reply, a := r.outcome()
		if r.Failed() {
			return
		}
		s, found := m.sessions.touch(id)
		if found || seq == 0 {
			r.Failf("session %d is duplicated or has sequence 0", id)
		}
		s.seq, s.reply, s.abort = seq, reply, a
	}
}
