package txn

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// If [serial] finds no order, the checker looks for a small group of transactions that has none. Such a
// group proves a violation, because any legal order of all transactions would induce one of the group.
// The group's orders are tried exhaustively. If one is legal after all, it becomes the preferred order,
// and the full search is repeated.

const (
	maxGroupSize = 24      // largest group whose orders are all tried
	orderStates  = 200_000 // state limit for one group
	orderRounds  = 20      // repetitions of the full search
)

// findSerialOrder proves that some order of all transactions explains their register reads, or that none
// does. If it can do neither, it sets undecided.
func (h *history) findSerialOrder() {
	if len(h.anomalies) > 0 || len(h.regs) == 0 {
		return
	}
	witness, decided := h.searchOrder()
	switch {
	case !decided:
		h.undecided = h.noOrderFound()
	case witness != nil:
		h.noOrder(witness)
	}
}

// searchOrder returns a group that has no legal order, or nil if all transactions have one. decided is
// false if it found neither.
func (h *history) searchOrder() (witness *group, decided bool) {
	if !h.strict {
		// Most systems respect real-time order even if their level does not require it, and assuming
		// that order leaves far fewer candidates to try.
		timed := *h
		timed.strict, timed.graph.links = true, slices.Clone(h.graph.links)
		timed.linkTime()
		timed.graph.sort()
		if !timed.graph.cyclic(ww | wr | rw | realTime | onward) {
			if witness, decided := timed.searchOrder(); decided && witness == nil {
				return nil, true
			}
		}
	}
	s := newSerial(h)
	for round := range orderRounds {
		if s.run() {
			return nil, true
		}
		groups := s.suspects(round)
		for _, few := range groups {
			order, sure := few.order()
			switch {
			case order == nil && sure:
				return few.minimize(), true
			case order != nil && len(few.ops) == s.happened():
				return nil, true
			case order != nil:
				s.prefer(order)
			}
		}
		if len(groups) == 0 {
			break
		}
	}
	return nil, h.strict && s.backtrack()
}

// noOrderFound explains why the search for an order gave no verdict.
func (h *history) noOrderFound() string {
	return fmt.Sprintf("the reads do not reveal the order of all writes, and no order that was tried explains all %d transactions", h.happened())
}

// prefer changes the priorities of these transactions so that they are tried in this order.
func (s *serial) prefer(order []int32) {
	var due []time.Duration
	for _, n := range order {
		due = append(due, s.due[n])
	}
	slices.Sort(due)
	for i, n := range order {
		s.due[n] = due[i]
	}
}

// suspects returns the groups of transactions that form cycles under the attempted write order, each
// extended by the writers of what it read, one level per round. If there are few transactions, it
// returns them all. Oversized groups are skipped.
func (s *serial) suspects(rounds int) (out []*group) {
	var happened []int32
	for n := range s.ops {
		if s.ops[n].happened {
			happened = append(happened, int32(n))
		}
	}
	if len(happened) <= maxGroupSize {
		return []*group{s.group(happened)}
	}
	number, size := s.guessed().components(ww | wr | rw | process | realTime | onward)
	members := map[int32][]int32{}
	for _, n := range happened {
		if c := number[n]; size[c] > 1 {
			members[c] = append(members[c], n)
		}
	}
	for _, c := range slices.Sorted(maps.Keys(members)) {
		m := members[c]
		for range rounds + 1 {
			if more := s.withWriters(m); len(more) <= maxGroupSize {
				m = more
			}
		}
		if len(m) > 1 && len(m) <= maxGroupSize {
			out = append(out, s.group(m))
		}
	}
	return out
}

// withWriters adds the writers of the values that these transactions read.
func (s *serial) withWriters(ops []int32) []int32 {
	out := slices.Clone(ops)
	for _, n := range ops {
		for _, v := range s.finds[n] {
			if int(v) < len(s.written) {
				out = append(out, s.written[v].op)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// guessed returns the graph in which register writes are ordered as in the failed attempt, and by due
// time beyond the point that it reached.
func (s *serial) guessed() *graph {
	g := &graph{txns: s.graph.txns, nodes: s.graph.nodes, links: slices.Clone(s.graph.links)}
	left := map[int32]bool{}
	for n := range s.ops {
		left[int32(n)] = s.ops[n].happened
	}
	order := slices.Clone(s.order)
	for _, n := range order {
		left[n] = false
	}
	for n := range s.ops {
		if left[int32(n)] {
			order = append(order, int32(n))
		}
	}
	slices.SortStableFunc(order[len(s.order):], func(a, b int32) int { return cmp.Compare(s.due[a], s.due[b]) })

	found := make([][]int32, len(s.first))
	for n, versions := range s.finds {
		for _, v := range versions {
			found[v] = append(found[v], int32(n))
		}
	}
	now := make([]int32, len(s.keys))
	for k := range now {
		now[k] = s.version(int32(k), bench.IdleValue)
	}
	for _, n := range order {
		for _, v := range s.leaves[n] {
			k := s.register(v)
			if int(now[k]) < len(s.written) {
				g.add(s.written[now[k]].op, n, k, ww)
			}
			for _, reader := range found[now[k]] {
				g.add(reader, n, k, rw)
			}
			now[k] = v
		}
	}
	g.sort()
	return g
}

// A group is a small set of transactions whose orders are tried exhaustively.
type group struct {
	*serial
	ops    []int32
	before []uint64 // for each index in ops, the bit set of its predecessors
}

func (s *serial) group(ops []int32) *group {
	return &group{serial: s, ops: ops, before: s.precede(ops, ww|wr|rw|process|realTime|onward)}
}

// precede returns, for each transaction in ops, the others that must precede it according to the graph.
// The search skips nodes that take effect later than all of ops, since no path leads back from them.
func (s *serial) precede(ops []int32, of kinds) []uint64 {
	latest := -bench.Never
	for _, n := range ops {
		latest = max(latest, s.since[n])
	}
	before := make([]uint64, len(ops))
	place := map[int32]int{}
	for i, n := range ops {
		place[n] = i
	}
	for i, from := range ops {
		seen := map[int32]bool{from: true}
		for nodes := []int32{from}; len(nodes) > 0; {
			n := nodes[len(nodes)-1]
			nodes = nodes[:len(nodes)-1]
			for _, l := range s.graph.links[s.graph.first[n]:s.graph.first[n+1]] {
				if l.kind&of == 0 || seen[l.to] || s.since[l.to] > latest {
					continue
				}
				seen[l.to] = true
				nodes = append(nodes, l.to)
				if at, ok := place[l.to]; ok {
					before[at] |= 1 << i
				}
			}
		}
	}
	return before
}

// order returns an order that explains the group's reads of its own writes, or nil. sure is false if the
// search gave up.
func (g *group) order() (order []int32, sure bool) {
	t := groupSearch{group: g, own: map[int32]bool{}, seen: map[string]bool{}, now: map[int32]int32{}}
	for _, n := range g.ops {
		for _, v := range g.leaves[n] {
			t.own[v] = true
		}
	}
	if t.from(0) {
		return t.taken, true
	}
	return nil, len(t.seen) < orderStates
}

// groupSearch is a depth-first search over the orders of a group.
type groupSearch struct {
	*group
	own   map[int32]bool  // versions written by the group
	now   map[int32]int32 // each register's current version; absent if the group has not written it
	taken []int32
	seen  map[string]bool
}

func (t *groupSearch) from(taken uint64) bool {
	if len(t.taken) == len(t.ops) {
		return true
	}
	state := fmt.Sprint(taken, t.now)
	if t.seen[state] || len(t.seen) >= orderStates {
		return false
	}
	t.seen[state] = true
	for i, n := range t.ops {
		if taken>>i&1 == 1 || t.before[i]&^taken != 0 || !t.wouldFind(n) {
			continue
		}
		was := maps.Clone(t.now)
		for _, v := range t.leaves[n] {
			t.now[t.register(v)] = v
		}
		t.taken = append(t.taken, n)
		if t.from(taken | 1<<i) {
			return true
		}
		t.taken, t.now = t.taken[:len(t.taken)-1], was
	}
	return false
}

// wouldFind reports whether a transaction's reads fit the current state. A value written outside the
// group may have been present at any time.
func (t *groupSearch) wouldFind(n int32) bool {
	for _, v := range t.finds[n] {
		if now, written := t.now[t.register(v)]; t.own[v] && (!written || now != v) || int(v) >= len(t.written) && written {
			return false
		}
	}
	return true
}

// minimize removes the transactions that the violation does not need, and then adds those whose reads
// establish the order between the remaining ones.
func (g *group) minimize() *group {
	for i := 0; i < len(g.ops); {
		fewer := g.without(i)
		if order, sure := fewer.order(); order == nil && sure {
			g = fewer
		} else {
			i++
		}
	}
	ops := slices.Clone(g.ops)
	for i, t := range g.inferred {
		if len(ops) == maxGroupSize {
			break
		}
		same := func(o inferredEdge) bool { return o.from == t.from && o.to == t.to }
		if slices.Contains(g.ops, t.from) && slices.Contains(g.ops, t.to) && !slices.ContainsFunc(g.inferred[:i], same) && !slices.Contains(ops, t.by) {
			ops = append(ops, t.by)
		}
	}
	slices.Sort(ops)
	return g.group(ops)
}

func (g *group) without(i int) *group {
	f := &group{serial: g.serial, ops: slices.Delete(slices.Clone(g.ops), i, i+1)}
	low := uint64(1)<<i - 1
	for at, b := range g.before {
		if at != i {
			f.before = append(f.before, b&low|b>>1&^low)
		}
	}
	return f
}

// noOrder reports a group of transactions that has no legal order.
func (h *history) noOrder(g *group) {
	name := NoOrder
	timeless := &group{serial: g.serial, ops: g.ops, before: g.precede(g.ops, ww|wr|rw|onward)}
	if order, _ := timeless.order(); order != nil {
		name += ofRealTime
	}
	h.report(name, func(t *explainer) string {
		uses := map[int32]int{}
		for _, n := range g.ops {
			for _, v := range slices.Concat(g.finds[n], g.leaves[n]) {
				uses[h.register(v)]++
			}
		}
		for k, n := range uses {
			if n > 1 {
				t.includeKey(k)
			}
		}
		var who []string
		for _, n := range g.ops {
			who = append(who, t.describe(n))
			for _, v := range g.finds[n] {
				if int(v) < len(h.written) && slices.Contains(g.ops, h.written[v].op) {
					k := h.register(v)
					t.link(h.written[v].op, n, k, wr.String(), fmt.Sprintf("%s: %s read", h.keyName(k), h.text(v)), "")
				}
			}
		}
		return fmt.Sprintf("no order of %s explains their results", humanize.All(who))
	})
}
