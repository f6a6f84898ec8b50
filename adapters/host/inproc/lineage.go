package inproc

import "sync"

// lineageCapacity is the number of commands that a [lineage] remembers.
const lineageCapacity = 1 << 16

// A step is the application of one command.
type step struct{ index, before, after uint64 }

// A lineage has the latest commands that one node has applied. It is safe for concurrent use, and its zero value is empty.
//
// It finds the first command in which two state machines differ. A digest identifies all commands before it, so the
// digests of a cluster form a tree, whichever node computed them, and whether or not it has restarted since.
type lineage struct {
	mu    sync.Mutex
	steps []step // a ring, once it is full
	count int
}

// Record notes that the command at a log index changed the digest.
func (l *lineage) Record(index, before, after uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.steps) < lineageCapacity {
		l.steps = append(l.steps, step{})
	}
	l.steps[l.count%lineageCapacity] = step{index, before, after}
	l.count++
}

// firstDifference returns the lowest log index at which the commands that led to two digests differ. It returns 0 if the
// logs do not reach back that far.
func firstDifference(logs []*lineage, a, b uint64) uint64 {
	origins := make(map[uint64]step) // by the digest that they led to
	for _, l := range logs {
		l.mu.Lock()
		for _, s := range l.steps {
			origins[s.after] = s
		}
		l.mu.Unlock()
	}
	ofA, ofB := ancestors(origins, a), ancestors(origins, b)
	var first uint64
	for digest, nextOfA := range ofA {
		nextOfB, common := ofB[digest]
		if !common || nextOfA == nextOfB {
			continue
		}
		for _, s := range []step{nextOfA, nextOfB} {
			if s.index > 0 && (first == 0 || s.index < first) {
				first = s.index
			}
		}
	}
	return first
}

// ancestors returns each digest on the way to last, with the step that followed it. That of last itself is zero.
func ancestors(origins map[uint64]step, last uint64) map[uint64]step {
	next := map[uint64]step{last: {}}
	for s, known := origins[last]; known; s, known = origins[s.before] {
		if _, cycle := next[s.before]; cycle { // only a wrong trace has one
			break
		}
		next[s.before] = s
	}
	return next
}
