package epaxos

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"nines/adapters/kv"
	"nines/bench"
)

// A store is the replicated state. The digest, sessions and snapshots of [kv.State] need one order of all commands, but
// here only the writes of each key have an order. So each key has its own history, and two stores can be merged.
type store struct {
	nodes   int
	items   map[uint64]*item
	anyKey  access   // its writers are all writes, and its readers are the scans with an open range
	sorted  []uint64 // the keys that have a value; nil until a scan needs them
	applied uint64   // the sum of all versions
	digest  uint64   // the sum of all histories
}

// An item is a key that some command has used.
type item struct {
	content
	access access
}

type content struct {
	value   []byte // nil if the key is absent
	version uint64 // the number of writes
	history uint64 // a hash chain of those writes
}

func newStore(nodes int) *store {
	return &store{nodes: nodes, items: map[uint64]*item{}, anyKey: make(access, 2*nodes)}
}

// item returns the item of a key, which it creates if necessary.
func (s *store) item(key uint64) *item {
	it := s.items[key]
	if it == nil {
		it = &item{access: make(access, 2*s.nodes)}
		s.items[key] = it
	}
	return it
}

func (s *store) read(key uint64) []byte {
	if it := s.items[key]; it != nil {
		return it.value
	}
	return nil
}

// hasAll reports whether count consecutive keys have a value.
func (s *store) hasAll(first, count uint64) bool {
	for offset := range count {
		if key := first + offset; key < first || s.read(key) == nil {
			return false
		}
	}
	return true
}

func (s *store) set(key uint64, it *item, c content) {
	if it.value == nil && s.sorted != nil {
		k, _ := slices.BinarySearch(s.sorted, key)
		s.sorted = slices.Insert(s.sorted, k, key)
	}
	s.applied += c.version - it.version
	s.digest += c.history - it.history
	it.content = c
}

// apply executes a command.
func (s *store) apply(c *command) (bench.Reply, error) {
	if m := c.micros[0]; m.Kind == bench.Scan {
		found := []bench.Found{{List: s.scan(m.Key, int(m.Arg))}}
		return bench.Reply{Txn: &bench.TxnReply{Found: found}}, nil
	}
	effect, err := kv.Execute(s.read, c.micros, c.size)
	for _, w := range effect.Writes {
		it := s.items[w.Key]
		s.set(w.Key, it, content{value: w.Value, version: it.version + 1, history: extend(it.history, w)})
	}
	switch {
	case !c.txn: // a single compare-and-swap that fails returns what it found
		return bench.Reply{Value: effect.Found[0].Value}, nil
	case err != nil:
		return bench.Reply{}, err
	}
	return bench.Reply{Txn: &bench.TxnReply{Found: effect.Found}}, nil
}

// extend adds a write to a hash chain.
func extend(history uint64, w kv.Write) uint64 {
	var b [24]byte
	binary.LittleEndian.PutUint64(b[0:], history)
	binary.LittleEndian.PutUint64(b[8:], w.Key)
	binary.LittleEndian.PutUint64(b[16:], xxhash.Sum64(w.Value))
	return xxhash.Sum64(b[:])
}

// scan returns the value IDs of the first count keys from a key on.
func (s *store) scan(from uint64, count int) (ids []uint64) {
	if s.sorted == nil {
		for key, it := range s.items {
			if it.value != nil {
				s.sorted = append(s.sorted, key)
			}
		}
		slices.Sort(s.sorted)
	}
	first, _ := slices.BinarySearch(s.sorted, from)
	for _, key := range s.sorted[first:min(first+count, len(s.sorted))] {
		var valueID [8]byte // that of an empty list is 0
		copy(valueID[:], s.read(key))
		ids = append(ids, binary.LittleEndian.Uint64(valueID[:]))
	}
	return ids
}

// merge adds the effects of the commands that another store has executed. Of two histories of a key, one is a prefix of
// the other, so the longer one has the effects of both.
func (s *store) merge(other *store) {
	s.sorted = nil
	s.anyKey.merge(other.anyKey)
	for key, theirs := range other.items {
		it := s.item(key)
		it.access.merge(theirs.access)
		if theirs.version > it.version {
			s.set(key, it, theirs.content)
		}
	}
}

func (a access) merge(other access) {
	for k := range a {
		a[k].executed = max(a[k].executed, other[k].executed)
		a[k].known = max(a[k].known, other[k].executed)
	}
}
