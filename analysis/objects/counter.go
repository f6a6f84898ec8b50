package objects

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis/linear"
	"nines/bench"
)

// Counters checks that the keys which transactions add to are linearizable counters that start at 0. If
// every add is by one and every answered add has a result, this needs no search. Otherwise reads are
// checked against the bounds that the adds allow, as in Jepsen's counter checker, and then an order is
// searched for.
//
// In the first case, the counter is v between add number v and add number v+1. An answered add that
// found v is therefore number v+1, and a read that found v lies between the two. The results thus order
// all answered operations, except reads with equal results. Gaps in the count must be unanswered adds.
// These have no end time, so it is optimal to give the lowest numbers to those sent first: two that are
// in the opposite order can always be exchanged. The history is then legal if and only if no operation
// finished before one with a lower position was sent (see the argument about preorders in package
// linear).
func Counters(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h, why := newHistory(samples, records, opts, bench.Add)
	if why != "" {
		return linear.Result{Verdict: linear.Unknown, Why: why}
	}
	return h.checkKeys("counters", h.counter).Result()
}

// placed is an operation with its position in a counter's order: 2v for a read that found v, and 2v+1
// for the add that found v.
type placed struct {
	*op
	place uint64
}

func (h *history) counter(ops []op) (f *violation, unknown string) {
	for i := range ops {
		switch o := &ops[i]; {
		case o.kind != bench.Read && o.kind != bench.Add:
			return nil, fmt.Sprintf("it is not a counter: %s", h.describe(o))
		case o.kind == bench.Add && (o.arg != 1 || o.noResult):
			return h.anyAdds(ops)
		}
	}
	var known []placed
	var adds []*op // unanswered adds, in send order
	for i := range ops {
		o := &ops[i]
		switch {
		case o.kind == bench.Read:
			known = append(known, placed{o, 2 * o.found.Value})
		case o.answered():
			known = append(known, placed{o, 2*o.found.Value + 1})
		default:
			adds = append(adds, o)
		}
	}
	for _, p := range known {
		if p.found.Value > uint64(len(ops)) { // also catches values whose position would overflow
			return &violation{[]*op{p.op}, h.describe(p.op) + ", which exceeds the sum of all adds"}, ""
		}
	}
	slices.SortStableFunc(known, func(a, b placed) int { return cmp.Compare(a.place, b.place) })
	return h.count(known, adds), ""
}

// anyAdds checks a counter whose adds have any size or lack results.
func (h *history) anyAdds(ops []op) (f *violation, unknown string) {
	if f := h.bounds(ops); f != nil {
		return f, ""
	}
	stuck, sure := searchCounterOrder(ops)
	switch {
	case !sure:
		return nil, "the results are within the bounds that the adds allow, but there are too many orders to try them all"
	case stuck != nil:
		return &violation{[]*op{stuck}, h.describe(stuck) + ", which fits no order of the adds"}, ""
	}
	return nil, ""
}

// count walks a counter's answered operations by position, and fills the gaps with unanswered adds.
func (h *history) count(known []placed, adds []*op) *violation {
	var latest *op // the last-sent operation so far
	follow := func(o *op) *violation {
		if latest != nil && o.before(latest) {
			return h.reversed(latest, o)
		}
		if latest == nil || o.sent > latest.sent {
			latest = o
		}
		return nil
	}
	counted := uint64(0)
	for i, p := range known {
		for ; counted < p.found.Value; counted++ {
			if len(adds) == 0 {
				return &violation{[]*op{p.op}, fmt.Sprintf("%s, although no add is left that could have raised the counter above %d", h.describe(p.op), counted)}
			}
			if f := follow(adds[0]); f != nil {
				return f
			}
			adds = adds[1:]
		}
		if p.kind == bench.Add {
			if i > 0 && known[i-1].place == p.place {
				return &violation{[]*op{known[i-1].op, p.op}, fmt.Sprintf("%s and %s: two adds cannot find the same value", h.describe(known[i-1].op), h.describe(p.op))}
			}
			counted++
		}
		if f := follow(p.op); f != nil {
			return f
		}
	}
	return nil
}

// reversed reports that late, which the results place after early, finished before early was sent.
func (h *history) reversed(early, late *op) *violation {
	why := fmt.Sprintf("%s, and had finished before %s began", h.describe(late), h.describe(early))
	if !early.answered() {
		why = fmt.Sprintf("%s, and had finished before the only add that could account for that value began: %s", h.describe(late), h.describe(early))
	}
	return &violation{[]*op{early, late}, why}
}

// DurableCounters checks that acknowledged adds survived: a final read must include every add that was
// acknowledged before it was sent. Linearizability implies this property, but DurableCounters reports it
// as data loss. The verdict is [linear.Unknown] if a counter has acknowledged adds and no answered final
// read. In the result, Ops counts acknowledged adds.
func DurableCounters(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h, why := newHistory(samples, records, opts, bench.Add)
	if why != "" {
		return linear.Result{Verdict: linear.Unknown, Why: why}
	}
	acknowledged, lost := 0, []int(nil)
	t := h.checkKeys("counters", func(ops []op) (*violation, string) {
		t := newTally(ops)
		ends := len(t.added.acknowledged) + len(t.taken.acknowledged)
		acknowledged += ends
		read := false
		for i := range ops {
			o := &ops[i]
			if !o.final || o.kind != bench.Read {
				continue
			}
			read = true
			switch least, most := t.within(o); {
			case int64(o.found.Value) < least:
				lost = append(lost, lostAdds(ops, o, least-int64(o.found.Value))...)
				return &violation{[]*op{o}, fmt.Sprintf("acknowledged adds are lost: %s, although %d had been acknowledged before", h.describe(o), least)}, ""
			case int64(o.found.Value) > most && len(t.taken.acknowledged) > 0:
				lost = append(lost, lostAdds(ops, o, most-int64(o.found.Value))...)
				return &violation{[]*op{o}, fmt.Sprintf("acknowledged decrements are lost, or increments were repeated: %s, %s", h.describe(o), t.outside(o))}, ""
			}
		}
		if !read && ends > 0 {
			return nil, fmt.Sprintf("no final read accounts for its %d acknowledged adds", ends)
		}
		return nil, ""
	})
	t.Ops, t.Says.Legal = acknowledged, "the final reads account for %d acknowledged adds to %d counters"
	r := t.Result()
	r.Lost = lost
	return r
}

// lostAdds returns the samples of the fewest acknowledged adds that make up the amount which a final read
// lacks. The amount is negative if it lacks decrements.
func lostAdds(ops []op, final *op, missing int64) (lost []int) {
	if !slices.ContainsFunc(ops, func(o op) bool { return o.kind == bench.Add && o.arg != 1 }) {
		return lostIncrements(ops, final, missing)
	}
	sign := int64(cmp.Compare(missing, 0))
	size := func(o *op) int64 { return sign * int64(o.arg) }
	var adds []*op
	for i := range ops {
		if o := &ops[i]; o.kind == bench.Add && o.before(final) && size(o) > 0 {
			adds = append(adds, o)
		}
	}
	slices.SortStableFunc(adds, func(a, b *op) int { return cmp.Compare(size(b), size(a)) })
	for rest := sign * missing; rest > 0 && len(adds) > 0; adds = adds[1:] {
		lost = append(lost, int(adds[0].sample))
		rest -= size(adds[0])
	}
	return lost
}

// lostIncrements returns the samples of as many acknowledged increments as a final read lacks. It takes those
// that were followed by an operation which found no more than they did. Every add must be by one.
func lostIncrements(ops []op, final *op, missing int64) (lost []int) {
	var others []int
	lowest := int64(final.found.Value) // among the later increments
	for i := range slices.Backward(ops) {
		switch o := &ops[i]; {
		case o.kind != bench.Add || !o.before(final):
		case o.hasResult() && int64(o.found.Value) < lowest:
			others, lowest = append(others, int(o.sample)), int64(o.found.Value)
		default:
			lost = append(lost, int(o.sample))
		}
	}
	lost = append(lost, others...)
	return lost[:min(missing, int64(len(lost)))]
}
