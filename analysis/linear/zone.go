package linear

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
)

// A zone is the time range of a block of operations, which is all that is needed to order the blocks of
// a key.
type zone struct {
	first, last time.Duration // the earliest Done and the latest Sent of its operations
	root, head  int32         // the block's key and its first cluster
}

func (z *zone) forward() bool { return z.first < z.last }

// A block is a chain of clusters. Its endpoints identify the operations behind a zone's times.
type block struct {
	root  int32
	first endpoint
	last  endpoint
}

// order builds the blocks of every key that has no verdict yet, and looks for an order of each key's
// blocks that respects real time.
func (h *history) order() {
	zones := h.zones()
	slices.SortFunc(zones, func(a, b zone) int {
		if a.root != b.root {
			return cmp.Compare(a.root, b.root)
		}
		return cmp.Compare(a.first, b.first)
	})
	// Non-overlapping forward zones are ascending in both ends, so only the last one can contain the
	// next zone.
	var last *zone
	for i := range zones {
		z := &zones[i]
		if last != nil && last.root != z.root {
			last = nil
		}
		if h.clusters[z.root].state != keyOpen {
			continue
		}
		if last != nil && last.first < z.last && z.first < last.last {
			h.conflict(last.head, z.head)
			continue
		}
		if z.forward() {
			last = z
		}
	}
}

// zones returns the zone of every block, for the keys that have no verdict yet.
func (h *history) zones() []zone {
	zones := make([]zone, 0, len(h.clusters))
	for c := range h.clusters {
		cl := &h.clusters[c]
		if cl.prev != none || h.clusters[cl.root].state != keyOpen || !h.knownWritten(int32(c)) {
			continue
		}
		if b, ok := h.block(int32(c)); ok {
			zones = append(zones, zone{b.first.at, b.last.at, b.root, int32(c)})
		}
	}
	for c := range h.clusters {
		cl := &h.clusters[c]
		if cl.prev != none && !cl.walked && h.clusters[cl.root].state == keyOpen {
			h.swapCycle(int32(c))
		}
	}
	return zones
}

// block walks the chain that begins at cluster head, group by group. It
// returns false if a group contradicts an earlier one.
func (h *history) block(head int32) (block, bool) {
	b := block{root: h.clusters[head].root, first: endpoint{at: beforeAll, op: none, cluster: head}, last: endpoint{at: beforeAll, op: none, cluster: head}}
	if h.clusters[head].writer != none {
		b.first.at = bench.Never
	}
	for c := head; c != none; c = h.clusters[c].next {
		cl := &h.clusters[c]
		cl.walked = true
		if cl.writer != none {
			w := h.writer(c)
			if !h.group(&b, endpoint{done(w), cl.writer, c}, endpoint{w.Sent, cl.writer, c}) {
				return b, false
			}
		}
		if cl.first.op != none && !h.group(&b, cl.first, cl.last) {
			return b, false
		}
	}
	return b, true
}

// group extends block b with its next group of operations, whose earliest response is first and whose
// latest send is last. It reports a violation and returns false if one of them finished before an
// earlier group's operation was sent.
func (h *history) group(b *block, first, last endpoint) bool {
	if first.at < b.last.at {
		h.reversed(b.last, first)
		return false
	}
	if first.at < b.first.at {
		b.first = first
	}
	if last.at > b.last.at {
		b.last = last
	}
	return true
}

func (h *history) markIllegal(kind violationKind, root int32, at time.Duration, explain func() (string, []int)) {
	if h.clusters[root].state != keyOpen {
		return
	}
	h.clusters[root].state = keyIllegal
	h.illegal++
	if h.illegal == 1 || at < h.violation.at {
		h.violation = violation{kind, at, explain}
	}
}
