// Package kv is the deterministic key-value state machine that the in-process systems replicate.
//
// A [Command] writes one key or runs an atomic transaction. Commands carry a session ID and a sequence
// number, so a retried command that is in the log twice is applied once; see [State.Apply]. Every entry
// is hashed into a digest ([State.Digest]). Nodes that applied the same log have the same digest at the
// same index, even if they restored it from a snapshot.
//
// Values are stored in full, not only their IDs, so systems copy, write and snapshot as much data as a
// real store would.
//
// Sharded systems that lock keys instead of replicating one log use [Execute] directly.
//
// An adapter creates a [State] with [New], and applies each committed entry of its log to it.
package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"nines/bench"
)

// State is the state machine. It is not safe for concurrent use.
type State struct {
	applied  uint64
	digest   uint64
	values   map[uint64][]byte // full values, ID first; empty for a drained list
	order    keyIndex
	sessions sessionTable
}

// New returns an empty state.
func New() *State { return newState(SessionCapacity) }

func newState(capacity int) *State {
	return &State{values: make(map[uint64][]byte), sessions: newSessionTable(capacity)}
}

// ErrStale is wrapped by the error for a command older than the last one that
// was applied for its session. This attempt had no effect; an earlier attempt
// may have had, so the error is not a [bench.ErrRejected].
var ErrStale = errors.New("stale command")

// Apply applies the log entry at index, which must be higher than all earlier ones.
//
// A command that repeats its session's last Seq is a retry: it changes no key and returns the first
// attempt's reply or error. The error for an aborted transaction wraps [bench.ErrAborted]. The returned
// Command identifies the client, even with an error, unless the entry is malformed. A stale or malformed
// entry still counts as applied and is included in the digest. Apply does not retain cmd.
func (m *State) Apply(index uint64, cmd []byte) (Command, bench.Reply, error) {
	if index <= m.applied {
		return Command{}, bench.Reply{}, fmt.Errorf("applying entry %d: entry %d was already applied", index, m.applied)
	}
	m.applied = index
	m.fold(index, cmd)
	c, err := Decode(cmd)
	if err != nil {
		return Command{}, bench.Reply{}, fmt.Errorf("applying entry %d: %w", index, err)
	}
	s, found := m.sessions.touch(c.Session)
	switch {
	case found && c.Seq == s.seq:
		return c, s.reply, s.aborted(&c)
	case found && c.Seq < s.seq:
		return c, bench.Reply{}, fmt.Errorf("applying entry %d: %w: sequence %d of session %d, which is at %d", index, ErrStale, c.Seq, c.Session, s.seq)
	}
	s.seq = c.Seq
	if c.Kind == bench.Transact {
		s.reply, s.abort = m.transact(c.Txn, c.Size)
		return c, s.reply, s.aborted(&c)
	}
	s.reply, s.abort = m.change(&c, cmd[headerSize:]), abort{}
	return c, s.reply, nil
}

// change applies a Write or CAS that is not a retry.
func (m *State) change(c *Command, value []byte) bench.Reply {
	old := m.values[c.Key]
	var r bench.Reply
	if c.Kind == bench.CAS {
		if r.Value = id(old); r.Value != c.Expect {
			return r
		}
	}
	now := append(old[:0], value...) // reuses the old array if the value fits
	if len(now) != len(old) || cap(now) != cap(old) {
		m.put(c.Key, now)
	}
	return r
}

// put stores value under key and takes ownership of it.
func (m *State) put(key uint64, value []byte) {
	before := len(m.values)
	m.values[key] = value
	if len(m.values) > before {
		m.order.add(key)
	}
}

// transact applies a transaction that is not a retry.
func (m *State) transact(t *bench.Txn, size uint32) (bench.Reply, abort) {
	if scan := &t.Micros[0]; scan.Kind == bench.Scan {
		found := bench.Found{List: m.scan(scan.Key, int(scan.Arg))}
		return bench.Reply{Txn: &bench.TxnReply{Found: []bench.Found{found}}}, abort{}
	}
	e, err := Execute(func(key uint64) []byte { return m.values[key] }, t.Micros, size)
	if err != nil {
		last := len(e.Found) - 1
		return bench.Reply{}, abort{micro: uint32(last) + 1, found: e.Found[last].Value}
	}
	for _, w := range e.Writes {
		m.put(w.Key, w.Value)
	}
	return bench.Reply{Txn: &bench.TxnReply{Found: e.Found}}, abort{}
}

// Read returns the id of the value of key.
func (m *State) Read(key uint64) bench.Reply { return bench.Reply{Value: id(m.values[key])} }

// Applied returns the index of the last applied entry.
func (m *State) Applied() uint64 { return m.applied }

// Advance marks the entries up to index as applied, for entries that are not commands. It does nothing
// if index is not higher than Applied.
func (m *State) Advance(index uint64) { m.applied = max(m.applied, index) }

// Digest returns a hash of all applied commands and their indexes.
func (m *State) Digest() uint64 { return m.digest }

// fold extends the digest's hash chain with the entry's index and the hash of its bytes.
func (m *State) fold(index uint64, cmd []byte) {
	var b [24]byte
	binary.LittleEndian.PutUint64(b[0:], m.digest)
	binary.LittleEndian.PutUint64(b[8:], index)
	binary.LittleEndian.PutUint64(b[16:], xxhash.Sum64(cmd))
	m.digest = xxhash.Sum64(b[:])
}

// id returns a value's ID, or IdleValue for an absent value or an empty list.
func id(value []byte) uint64 {
	if len(value) == 0 {
		return bench.IdleValue
	}
	return binary.LittleEndian.Uint64(value)
}
