package hashiraft

import "github.com/hashicorp/raft"

// An entry holds the fields of a raft.Log that the adapter needs. The index is implied by its position,
// and Extensions and AppendedAt are unused.
type entry struct {
	term uint64
	data []byte
	kind raft.LogType
}

// chunkEntries is the number of entries per chunk.
const chunkEntries = 1024

// entries is a contiguous range of the log. It grows, and shrinks at both ends, without moving entries.
// The zero value is empty. It is not safe for concurrent use.
type entries struct {
	first, next uint64   // holds the indexes [first, next)
	chunks      []*chunk // entry i is in chunk i/chunkEntries - first/chunkEntries
}

type chunk [chunkEntries]entry

func (s *entries) empty() bool { return s.first == s.next }

func (s *entries) has(index uint64) bool { return s.first <= index && index < s.next }

// at returns the entry at index, which must be present.
func (s *entries) at(index uint64) *entry {
	return &s.chunks[index/chunkEntries-s.first/chunkEntries][index%chunkEntries]
}

// put stores an entry. Overwriting an index discards all later entries (Raft, section 5.3). An entry
// after a gap discards all earlier ones.
func (s *entries) put(index uint64, e entry) {
	if s.has(index) {
		s.truncate(index)
	}
	if s.empty() || index != s.next {
		*s = entries{first: index, next: index}
	}
	if index/chunkEntries-s.first/chunkEntries == uint64(len(s.chunks)) {
		s.chunks = append(s.chunks, new(chunk))
	}
	s.next++
	*s.at(index) = e
}

// truncate drops the entry at from and all later ones.
func (s *entries) truncate(from uint64) {
	if from >= s.next {
		return
	}
	from = max(from, s.first)
	for i := from; i < s.next; i++ {
		*s.at(i) = entry{}
	}
	s.next = from
	keep := 0
	if from > s.first {
		keep = int((from-1)/chunkEntries-s.first/chunkEntries) + 1
	}
	clear(s.chunks[keep:])
	s.chunks = s.chunks[:keep]
}

// release drops the entries before first. A chunk is freed with its last entry.
func (s *entries) release(first uint64) {
	switch {
	case first <= s.first:
	case first >= s.next:
		*s = entries{first: first, next: first}
	default:
		s.chunks = s.chunks[first/chunkEntries-s.first/chunkEntries:]
		s.first = first
	}
}
