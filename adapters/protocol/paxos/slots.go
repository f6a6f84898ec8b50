package paxos

// slots holds a node's accepted values, encoded as described in records.go. A nil value is a gap.
type slots struct {
	base   uint64   // slots up to this one were chosen, applied and compacted
	values [][]byte // values of the slots from base+1
}

// last is the highest slot with a value, or base.
func (s *slots) last() uint64 { return s.base + uint64(len(s.values)) }

// at returns the value in a slot, or nil if there is none.
func (s *slots) at(slot uint64) []byte {
	if slot <= s.base || slot > s.last() {
		return nil
	}
	return s.values[slot-s.base-1]
}

// put sets the value of a slot above base.
func (s *slots) put(slot uint64, value []byte) {
	for s.last() < slot {
		s.values = append(s.values, nil)
	}
	s.values[slot-s.base-1] = value
}

// slice returns the values of the slots [from, to], which must lie in (base, last].
func (s *slots) slice(from, to uint64) [][]byte { return s.values[from-s.base-1 : to-s.base] }

// compact drops the slots up to base.
func (s *slots) compact(base uint64) {
	if base <= s.base {
		return
	}
	k := min(base-s.base, uint64(len(s.values)))
	clear(s.values[:k]) // release the values; the array lives until append outgrows it
	s.values = s.values[k:]
	s.base = base
}
