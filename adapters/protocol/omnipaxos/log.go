package omnipaxos

// sequence is a log without gaps. An entry is a command, encoded once and shared by messages, records
// and the state machine.
type sequence struct {
	base   uint64   // entries up to this index were decided, applied and compacted
	values [][]byte // entries from base+1
}

func (s *sequence) last() uint64 { return s.base + uint64(len(s.values)) }

// at returns entry i, which must lie in (base, last].
func (s *sequence) at(i uint64) []byte { return s.values[i-s.base-1] }

// after returns the entries that follow index i, which must be at least base. The result is valid until
// the log changes.
func (s *sequence) after(i uint64) [][]byte { return s.values[i-s.base:] }

func (s *sequence) append(values ...[]byte) { s.values = append(s.values, values...) }

// truncate drops the entries that follow index i.
func (s *sequence) truncate(i uint64) {
	k := i - s.base
	clear(s.values[k:])
	s.values = s.values[:k]
}

// compact drops the entries up to base. If base is past the end, the log continues from base.
func (s *sequence) compact(base uint64) {
	if base <= s.base {
		return
	}
	k := min(base-s.base, uint64(len(s.values)))
	clear(s.values[:k]) // release the entries; the array lives until append outgrows it
	s.values = s.values[k:]
	s.base = base
}
