package linear

import (
	"math"
	"time"

	"nines/bench"
)

// none stands for no operation and no cluster.
const none int32 = -1

// beforeAll precedes every instant. It is the time at which the initial values were written.
const beforeAll time.Duration = math.MinInt64

// A history holds the clusters of all keys, as defined in the package comment. Operations are identified
// by their sample index.
type history struct {
	samples   []bench.Sample
	nodes     []string
	names     *bench.Names
	whole     []bench.Sample // the complete history; see Options.Whole
	ids       index          // maps a key and value to its index in clusters
	clusters  []cluster      // indexed by the numbers in ids
	ops       int
	keys      int
	illegal   int       // number of illegal keys
	violation violation // the earliest violation
}

// A cluster is one value of one key. The cluster of a key's initial value is the root of the key's
// clusters, and also represents the key.
type cluster struct {
	first endpoint // the earliest Done of the operations that read the value without changing it
	last  endpoint // the latest Sent of those operations

	root   int32
	writer int32 // the operation that wrote the value; none for an initial value
	prev   int32 // the cluster whose value this one's writer replaced by a swap
	next   int32 // the cluster whose writer replaced this value by a swap

	walked bool // the cluster has been assigned to a block

	state         keyState // in a root only: the key's state
	repeatedWrite int32    // in a root only: the write that forces a search
}

// An endpoint is the earliest or latest time in a set of operations, with the operation that has it and
// that operation's cluster.
type endpoint struct {
	at      time.Duration
	op      int32
	cluster int32
}

// keyState is the outcome of checking a key so far.
type keyState uint8

const (
	keyOpen        keyState = iota // no violation yet
	keyIllegal                     // a violation was found
	keyNeedsSearch                 // the fast check does not apply
)

// A violationKind is the rule that a violation breaks.
type violationKind uint8

const (
	unwrittenValue     violationKind = iota // an operation found a value that was never written
	valueSwappedTwice                       // two swaps replaced the same value
	cycleOfSwaps                            // swaps replace each other's values
	reversedBlock                           // operations within one block are out of order
	conflictingBlocks                       // each of two blocks must precede the other
	blockBeforeInitial                      // a block must precede the one of the initial value
	noLegalOrder                            // the search found no order
)

// A violation explains why a key is illegal.
type violation struct {
	kind    violationKind
	at      time.Duration // when the last operation of the witness was sent
	explain func() (why string, bad []int)
}

func newHistory(samples []bench.Sample, writes int, opts Options) *history {
	size := writes + writes/8 + 16 // one cluster per write, plus an estimate for the initial values
	return &history{
		samples: samples, nodes: opts.Nodes, names: opts.Names, whole: opts.Whole,
		ids: newIndex(size), clusters: make([]cluster, 0, size),
	}
}

// cluster returns the number of a value's cluster, creating it with the given root and writer if needed.
func (h *history) cluster(key, value uint64, root, writer int32) (c int32, fresh bool) {
	c, fresh = h.ids.add(pair{key, value})
	if fresh {
		h.clusters = append(h.clusters, cluster{
			first: endpoint{at: bench.Never, op: none}, last: endpoint{at: beforeAll, op: none},
			root: root, writer: writer, prev: none, next: none,
		})
	}
	return c, fresh
}

// root returns the root of a key.
func (h *history) root(key uint64) int32 {
	c, fresh := h.cluster(key, bench.IdleValue, none, none)
	if fresh {
		h.clusters[c].root = c
		h.keys++
	}
	return c
}

// addWrites creates a cluster for each value that was or may have been written.
func (h *history) addWrites() {
	for i := range h.samples {
		s := &h.samples[i]
		if !isRelevant(s) {
			continue
		}
		h.ops++
		root := h.root(s.Key)
		if !writesValue(s) {
			continue
		}
		if _, fresh := h.cluster(s.Key, s.Arg, root, int32(i)); !fresh {
			r := &h.clusters[root]
			if r.state == keyOpen {
				r.state, r.repeatedWrite = keyNeedsSearch, int32(i)
			}
		}
	}
}

// addReads adds each operation that read a value without changing it to that value's cluster.
func (h *history) addReads() {
	for i := range h.samples {
		s := &h.samples[i]
		if s.Outcome != bench.OK || s.Kind == bench.Write || writesValue(s) || !isRelevant(s) {
			continue
		}
		id := h.ids.find(pair{s.Key, s.Result})
		if id == none {
			h.unwritten(int32(i), s.Result)
			continue
		}
		c := &h.clusters[id]
		if s.Done < c.first.at {
			c.first = endpoint{s.Done, int32(i), id}
		}
		if s.Sent > c.last.at {
			c.last = endpoint{s.Sent, int32(i), id}
		}
	}
}

// chain links the clusters that swaps join.
func (h *history) chain() {
	for i := range h.clusters {
		c := int32(i)
		if h.swapped(c) && (h.writer(c).Outcome == bench.OK || h.clusters[c].first.op != none) {
			for c != none && h.swapped(c) {
				c = h.link(c)
			}
		}
	}
}

// writer returns the operation that wrote a cluster's value.
func (h *history) writer(c int32) *bench.Sample { return &h.samples[h.clusters[c].writer] }

// swapped reports whether a cluster's value was written by a compare-and-swap, on a key that the fast
// check is still checking.
func (h *history) swapped(c int32) bool {
	cl := &h.clusters[c]
	return cl.writer != none && h.samples[cl.writer].Kind == bench.CAS && h.clusters[cl.root].state == keyOpen
}

// link chains a swap that took effect to the cluster whose value it replaced. It returns that cluster if
// this is the first evidence that its value was written.
func (h *history) link(c int32) int32 {
	w := h.writer(c)
	p := h.ids.find(pair{w.Key, w.Expect})
	if p == none {
		h.unwritten(h.clusters[c].writer, w.Expect)
		return none
	}
	from := &h.clusters[p]
	if from.next != none {
		h.swappedTwice(p, from.next, c)
		return none
	}
	evident := h.knownWritten(p)
	from.next, h.clusters[c].prev = c, p
	if evident {
		return none
	}
	return p
}

// knownWritten reports whether a cluster's value is known to have been written.
func (h *history) knownWritten(c int32) bool {
	cl := &h.clusters[c]
	return cl.writer == none || h.samples[cl.writer].Outcome == bench.OK || cl.first.op != none || cl.next != none
}
