package epaxos

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"nines/adapters/disk"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/internal/binread"
)

// Records and snapshots consist of unsigned varints. A list or a byte string follows its length.

// A storedInstance is an instance in a record or a snapshot.
type storedInstance struct {
	id
	vote
	payload []byte
}

func (in *instance) stored() storedInstance { return storedInstance{in.id, in.vote, in.payload()} }

func (s storedInstance) record() disk.Record {
	usualSize := 16 + 3*(len(s.deps)+len(s.proposed)) + len(s.payload)
	return disk.Record{Kind: recordInstance, Data: s.appendTo(make([]byte, 0, usualSize))}
}

func appendNumbers(b []byte, numbers ...uint64) []byte {
	for _, number := range numbers {
		b = binary.AppendUvarint(b, number)
	}
	return b
}

func appendBytes(b, data []byte) []byte { return append(appendNumbers(b, uint64(len(data))), data...) }

func (d deps) appendTo(b []byte) []byte { return appendNumbers(appendNumbers(b, uint64(len(d))), d...) }

func (s storedInstance) appendTo(b []byte) []byte {
	b = appendNumbers(b, uint64(s.row), s.index, uint64(s.phase), uint64(s.promised), uint64(s.acceptedIn))
	b = s.deps.appendTo(b)
	b = s.proposed.appendTo(b)
	return appendBytes(b, s.payload)
}

func (a access) appendTo(b []byte) []byte {
	for k := range a {
		b = appendNumbers(b, a[k].executed)
	}
	return b
}

func (s *snapshot) appendTo(b []byte) []byte {
	b = appendNumbers(b, s.executed...)
	b = appendNumbers(b, s.floors...)
	b = appendNumbers(b, uint64(len(s.beyond)))
	for _, in := range s.beyond {
		b = in.appendTo(b)
	}
	b = s.store.anyKey.appendTo(b)
	b = appendNumbers(b, uint64(len(s.store.items)))
	for _, key := range slices.Sorted(maps.Keys(s.store.items)) {
		it := s.store.items[key]
		b = appendNumbers(b, key, it.version, it.history)
		b = appendBytes(b, it.value)
		b = it.access.appendTo(b)
	}
	return b
}

func decodeSnapshot(b []byte, nodes int) (snapshot, error) {
	r := newReader(b, nodes)
	s := snapshot{store: newStore(nodes), executed: r.indexes(), floors: r.indexes()}
	for left := r.Uvarint(); left > 0 && !r.Failed(); left-- {
		in := r.instance()
		if in.phase != committed {
			r.Failf("instance %d of row %d is executed but not committed", in.index, in.row)
		}
		s.beyond = append(s.beyond, in)
	}
	r.access(s.store.anyKey)
	for left := r.Uvarint(); left > 0 && !r.Failed(); left-- {
		key := r.Uvarint()
		it := s.store.item(key)
		it.content = content{version: r.Uvarint(), history: r.Uvarint(), value: r.bytes()}
		if size := len(it.value); size > 0 && size < bench.MinValueSize {
			r.Failf("key %d has a value of %d bytes, want at least %d", key, size, bench.MinValueSize)
		}
		r.access(it.access)
	}
	return s, r.Err()
}

// A reader decodes the data of a cluster of a known size.
type reader struct {
	binread.Reader
	nodes int
}

func newReader(b []byte, nodes int) reader { return reader{binread.New(b, nil), nodes} }

func (r *reader) atMost(what string, most uint64) uint64 {
	number := r.Uvarint()
	if number > most {
		r.Failf("%s %d, want at most %d", what, number, most)
		return 0
	}
	return number
}

func (r *reader) index() uint64 { return r.atMost("index", math.MaxInt64) }

// indexes reads an index for each row.
func (r *reader) indexes() []uint64 {
	all := make([]uint64, r.nodes)
	for k := range all {
		all[k] = r.index()
	}
	return all
}

func (r *reader) bytes() []byte { return slices.Clone(r.Bytes(int(r.atMost("length", math.MaxInt)))) }

func (r *reader) deps() deps {
	count := r.Uvarint()
	if count == 0 {
		return nil
	}
	if count != uint64(r.nodes) {
		r.Failf("dependencies on %d rows, want %d", count, r.nodes)
	}
	return r.indexes()
}

func (r *reader) ballot() step.Ballot {
	b := step.Ballot(r.Uvarint())
	if b.Node() >= r.nodes {
		r.Failf("ballot %v belongs to none of the %d nodes", b, r.nodes)
	}
	return b
}

func (r *reader) instance() (s storedInstance) {
	s.row = int(r.atMost("row", uint64(r.nodes-1)))
	s.index = r.index()
	s.phase = phase(r.atMost("phase", uint64(committed)))
	s.promised = r.ballot()
	s.acceptedIn = r.ballot()
	s.deps = r.deps()
	s.proposed = r.deps()
	s.payload = r.bytes()
	return s
}

func (r *reader) access(a access) {
	for k := range a {
		a[k].executed = r.index()
	}
}
