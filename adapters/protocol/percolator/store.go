package percolator

import (
	"maps"
	"slices"
	"sort"

	"nines/adapters/kv"
)

// A store is the replicated state of a shard.
type store struct {
	versions    map[uint64][]version // by key, oldest first
	overwritten []uint64             // the keys with several versions
	locks       map[timestamp]*lock  // by start timestamp
	lockOfKey   map[uint64]*lock
	records     map[timestamp]record // by start timestamp
	safePoint   timestamp
	digest      uint64 // of all committed writes
}

type version struct {
	committed timestamp
	value     []byte
}

// A lock covers all keys of a prewrite.
type lock struct {
	*prewrite
	since int // tick at which this replica received it
}

// A record is the commit record or the rollback record of a transaction.
type record struct {
	outcome
	secondaries []int // the shards that may still query a commit record
}

// A command changes a store. It returns the lock that it has released, if any.
type command interface {
	apply(s *store, now int) (r result, released *lock)
	appendTo(b []byte) []byte
}

func newStore() *store {
	return &store{
		versions:  make(map[uint64][]version),
		locks:     make(map[timestamp]*lock),
		lockOfKey: make(map[uint64]*lock),
		records:   make(map[timestamp]record),
	}
}

// blocker returns a lock whose transaction may commit within the snapshot of a read, or nil.
func (s *store) blocker(g *get) *lock {
	for _, key := range g.keys {
		if l := s.lockOfKey[key]; l != nil && l.start < g.snapshot {
			return l
		}
	}
	return nil
}

func (s *store) read(g *get) result {
	if g.snapshot < s.safePoint {
		return resultOf(tooOld)
	}
	r := resultOf(succeeded)
	for _, key := range g.keys {
		versions := s.versions[key]
		if i := visible(versions, g.snapshot); i >= 0 {
			r.values = append(r.values, kv.Write{Key: key, Value: versions[i].value})
		}
	}
	return r
}

// visible returns the index of the version that a snapshot sees, or -1.
func visible(versions []version, snapshot timestamp) int {
	return sort.Search(len(versions), func(i int) bool { return versions[i].committed > snapshot }) - 1
}

// check returns the status that a prewrite would get.
func (s *store) check(p *prewrite) status {
	isLocked := func(w kv.Write) bool { return s.lockOfKey[w.Key] != nil }
	switch {
	case s.locks[p.start] != nil: // a retransmission
		return succeeded
	case p.start < s.safePoint: // its rollback record may have been removed
		return tooOld
	case s.isOutdated(p), slices.ContainsFunc(p.writes, isLocked):
		return conflict
	}
	return succeeded
}

// isOutdated reports whether a prewrite's transaction has finished, or one of its keys has a version above its snapshot.
func (s *store) isOutdated(p *prewrite) bool {
	_, finished := s.records[p.start]
	return finished || slices.ContainsFunc(p.writes, func(w kv.Write) bool {
		versions := s.versions[w.Key]
		return len(versions) > 0 && versions[len(versions)-1].committed > p.start
	})
}

func (p *prewrite) apply(s *store, now int) (result, *lock) {
	st := s.check(p)
	if st == succeeded && s.locks[p.start] == nil {
		s.addLock(&lock{p, now})
	}
	return resultOf(st), nil
}

func (s *store) addLock(l *lock) {
	s.locks[l.start] = l
	for _, w := range l.writes {
		s.lockOfKey[w.Key] = l
	}
}

func (f *finish) apply(s *store, _ int) (result, *lock) {
	if r, ok := s.records[f.start]; ok {
		return result{outcome: r.outcome}, nil
	}
	r := record{outcome: f.outcome}
	l := s.locks[f.start]
	switch {
	case l == nil && f.start < s.safePoint:
		return resultOf(tooOld), nil
	case l == nil: // a rollback has overtaken its prewrite
	case f.status == committed:
		r.secondaries = l.shards[1:]
		for _, w := range l.writes {
			s.addVersion(w.Key, version{f.at, w.Value})
			s.fold(w.Key, uint64(f.at), l.label, uint64(len(w.Value)))
		}
		s.removeLock(l)
	default:
		s.removeLock(l)
	}
	s.records[f.start] = r
	return result{outcome: r.outcome}, l
}

func (s *store) removeLock(l *lock) {
	delete(s.locks, l.start)
	for _, w := range l.writes {
		delete(s.lockOfKey, w.Key)
	}
}

func (s *store) addVersion(key uint64, v version) {
	versions := append(s.versions[key], v)
	s.versions[key] = versions
	if len(versions) == 2 {
		s.overwritten = append(s.overwritten, key)
	}
}

// fold mixes numbers into the digest, as FNV-1a does with bytes.
func (s *store) fold(numbers ...uint64) {
	for _, n := range numbers {
		s.digest = (s.digest ^ n) * 0x100000001b3
		s.digest ^= s.digest >> 32
	}
}

func (c *collect) apply(s *store, _ int) (result, *lock) {
	s.safePoint = max(s.safePoint, c.safePoint)
	s.overwritten = slices.DeleteFunc(s.overwritten, func(key uint64) bool {
		if i := visible(s.versions[key], s.safePoint); i > 0 {
			s.versions[key] = slices.Clone(s.versions[key][i:])
		}
		return len(s.versions[key]) == 1
	})
	maps.DeleteFunc(s.records, func(start timestamp, r record) bool {
		mayHaveLock := func(shard int) bool { return c.resolved[shard] <= start }
		return start < s.safePoint && !slices.ContainsFunc(r.secondaries, mayHaveLock)
	})
	return resultOf(succeeded), nil
}

// resolved returns the start timestamp below which the store will never again have a lock.
func (s *store) resolved() timestamp {
	oldest := s.safePoint
	for start := range s.locks {
		oldest = min(oldest, start)
	}
	return oldest
}
