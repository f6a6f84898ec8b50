package txn

import (
	"slices"

	"nines/bench"
	"nines/internal/humanize"
)

// Under snapshot isolation, a transaction reads at its start and writes at its commit. Splitting each
// transaction into these two events reduces the check to one of serializability (Biswas and Enea, "On
// the Complexity of Checking Transactional Consistency", OOPSLA 2019).

// startOf and commitOf return the events of transaction n in a split history.
func startOf(n int32) int32  { return 2 * n }
func commitOf(n int32) int32 { return 2*n + 1 }

// txnOf returns the transaction that an event of a split history belongs to.
func txnOf(event int32) int32 { return event / 2 }

// split returns the graph of start and commit events. A ww or wr edge leads from a commit to a start,
// and an rw edge from a start to a commit. Its cycles are therefore the cycles of g in which no rw edge
// directly follows another.
func (g *graph) split() graph {
	txns := int32(g.txns)
	s := graph{txns: 2 * g.txns, nodes: g.nodes + g.txns, links: make([]link, 0, len(g.links)+g.txns)}
	node := func(n int32, event func(int32) int32) int32 {
		if n >= txns {
			return n + txns // an auxiliary node
		}
		return event(n)
	}
	for n := range txns {
		s.add(startOf(n), commitOf(n), none, onward)
	}
	for _, l := range g.links {
		if l.kind&(ww|wr) != 0 {
			s.add(commitOf(l.from), startOf(l.to), l.key, l.kind)
		} else { // rw, or its continuation from an auxiliary node
			s.add(node(l.from, startOf), node(l.to, commitOf), l.key, l.kind)
		}
	}
	s.sort()
	return s
}

// checkSnapshots reports a cycle that snapshot isolation forbids. If there is none, and reads do not
// reveal the order of all writes, it searches for an order of the starts and commits.
func (h *history) checkSnapshots() {
	const all = ww | wr | rw | onward
	g := h.graph.split()
	if g.cyclic(all) {
		h.snapshotCycle(&g)
	}
	if len(h.anomalies) > 0 {
		return
	}
	events := h.events(g)
	if len(events.regs) == 0 {
		return
	}
	witness, decided := events.searchOrder()
	switch {
	case !decided:
		h.undecided = h.noOrderFound()
	case witness != nil:
		h.noSnapshots(witness.ops)
	}
}

// snapshotCycle reports the simplest cycle that snapshot isolation forbids. The split graph g has one.
func (h *history) snapshotCycle(g *graph) {
	classes := cycleClasses()
	c := h.graph.shortestCycle(classes[:len(classes)-1], ww, ww|wr, ww|wr|rw|onward)
	if c == nil {
		for _, l := range g.shortestCycle(classes, ww|wr|rw|onward) {
			if l.kind != onward {
				c = append(c, link{txnOf(l.from), txnOf(l.to), l.key, l.kind})
			}
		}
	}
	name := nameOf(c)
	if name == WriteSkew {
		name = NonAdjacent
	}
	h.cycle(name, c)
}

// events returns the history of start and commit events, whose graph is g.
//
// Writers of one key must not overlap. The graph ensures that where their order is known. For the other
// writes, each key gets an extra register as a lock: the start writes it, and the commit must find it
// unchanged.
func (h *history) events(g graph) *history {
	e := &history{samples: h.samples, graph: g, keys: slices.Clone(h.keys), writtenIndex: newIndex(len(h.written))}
	for _, o := range h.ops {
		e.ops = append(e.ops, o, o)
	}
	for range h.keys {
		e.keys = append(e.keys, key{use: asRegister})
	}
	write := func(event, k int32, value uint64) {
		e.writtenIndex.add(uint64(k), value)
		e.written = append(e.written, written{op: event, key: k, at: none, final: true})
	}
	for w, x := range h.written {
		if !x.final || !h.ops[x.op].happened {
			continue
		}
		if h.keys[x.key].use == asRegister {
			write(commitOf(x.op), x.key, h.value(int32(w)))
		}
		if x.at == none {
			lock, holder := int32(len(h.keys))+x.key, bench.IdleValue+1+uint64(x.op)
			write(startOf(x.op), lock, holder)
			e.regs = append(e.regs, regRead{op: commitOf(x.op), key: lock, value: holder})
		}
	}
	for _, r := range h.regs {
		e.regs = append(e.regs, regRead{op: startOf(r.op), key: r.key, value: r.value})
	}
	return e
}

// noSnapshots reports the transactions of a group of events that has no legal order.
func (h *history) noSnapshots(group []int32) {
	var ops []int32
	for _, event := range group {
		ops = append(ops, txnOf(event))
	}
	slices.Sort(ops)
	ops = slices.Compact(ops)
	h.report(NoOrder, func(t *explainer) string {
		var who []string
		for _, n := range ops {
			who = append(who, t.describe(n))
			for _, m := range h.ops[n].txn.Micros {
				t.includeKey(h.keyOf.find(m.Key, 0))
			}
		}
		return "no snapshots explain the results of " + humanize.All(who) + " without two concurrent writers of one key"
	})
}
