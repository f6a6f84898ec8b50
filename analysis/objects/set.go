package objects

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis/linear"
	"nines/bench"
)

// Sets checks that the keys which transactions append to and read whole are linearizable grow-only sets.
// Element order is irrelevant, and an element may be added more than once.
//
// Each read must contain every smaller read. That orders the reads and the adds between them, and the
// history is legal if and only if no operation finished before one with a lower position was sent (see
// [Counters]).
func Sets(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h, why := newHistory(samples, records, opts, bench.Append, bench.List)
	if why != "" {
		return linear.Result{Verdict: linear.Unknown, Why: why}
	}
	return h.checkKeys("sets", h.set).Result()
}

func (h *history) set(ops []op) (f *violation, unknown string) {
	added := map[uint64]*op{} // each element's first add, with the earliest finish time of any of its adds
	var adds, reads []*op
	for i := range ops {
		o := &ops[i]
		switch {
		case o.kind == bench.List:
			reads = append(reads, o)
		case o.kind != bench.Append:
			return nil, fmt.Sprintf("it is not a set: %s", h.describe(o))
		case added[o.arg] == nil:
			added[o.arg] = o
			adds = append(adds, o)
		default:
			added[o.arg].done = min(added[o.arg].done, o.done)
		}
	}
	if len(reads) == 0 {
		return nil, "no read shows its elements"
	}
	byDone := slices.Clone(adds)
	slices.SortFunc(byDone, func(a, b *op) int { return cmp.Compare(a.done, b.done) })
	for _, o := range reads {
		if f := h.checkContent(o, added, byDone); f != nil {
			return f, ""
		}
	}
	slices.SortStableFunc(reads, func(a, b *op) int { return cmp.Compare(len(a.found.List), len(b.found.List)) })
	return h.checkGrowth(reads, adds, added), ""
}

// checkContent checks the elements that one read of a set returned against the adds to that set.
func (h *history) checkContent(o *op, added map[uint64]*op, byDone []*op) *violation {
	has := make(map[uint64]bool, len(o.found.List))
	for _, e := range o.found.List {
		in, name := added[e], h.Names.Value(e)
		switch {
		case in == nil:
			return h.neverAdded(o, e, "added")
		case has[e]:
			return &violation{[]*op{o}, fmt.Sprintf("the element %s appears twice: %s", name, h.describe(o))}
		case o.before(in):
			return &violation{[]*op{in, o}, fmt.Sprintf("the element %s was found before it was added: %s had finished before %s began", name, h.describe(o), h.describe(in))}
		}
		has[e] = true
	}
	var lost *op
	missing := 0
	for _, in := range byDone {
		if !in.before(o) {
			break
		}
		if !has[in.arg] {
			lost, missing = cmp.Or(lost, in), missing+1
		}
	}
	if lost == nil {
		return nil
	}
	why := fmt.Sprintf("the element %s is missing: %s had finished before %s began", h.Names.Value(lost.arg), h.describe(lost), h.describe(o))
	if missing > 1 {
		why += fmt.Sprintf("; %d elements in total are missing from that read", missing)
	}
	return &violation{[]*op{lost, o}, why}
}

// checkGrowth checks that a set only grew over time. It visits the reads by increasing size, each
// preceded by the adds of its new elements.
func (h *history) checkGrowth(reads, adds []*op, added map[uint64]*op) *violation {
	var latest *op // the last-sent operation so far
	follow := func(next []*op) *violation {
		for _, o := range next {
			if latest != nil && o.before(latest) {
				return &violation{[]*op{latest, o}, fmt.Sprintf("the results put %s after %s, but the former had finished before the latter began", h.describe(o), h.describe(latest))}
			}
			if latest == nil || o.sent > latest.sent {
				latest = o
			}
		}
		return nil
	}
	seen := map[uint64]bool{}
	for i, o := range reads {
		var fresh []*op
		for _, e := range o.found.List {
			if !seen[e] {
				fresh = append(fresh, added[e])
			}
		}
		if len(o.found.List)-len(fresh) < len(seen) {
			return &violation{[]*op{reads[i-1], o}, fmt.Sprintf("each of two reads has an element that the other lacks: %s, and %s", h.describe(reads[i-1]), h.describe(o))}
		}
		for _, in := range fresh {
			seen[in.arg] = true
		}
		slices.SortFunc(fresh, func(a, b *op) int { return cmp.Compare(a.sent, b.sent) })
		if f := follow(append(fresh, o)); f != nil {
			return f
		}
	}
	return follow(slices.DeleteFunc(adds, func(o *op) bool { return seen[o.arg] }))
}

// DurableSets checks that acknowledged elements survived: each final read of a set must have every element
// that was acknowledged before it was sent. Linearizability implies this property, but DurableSets reports it
// as data loss. The verdict is [linear.Unknown] if a set has acknowledged adds and no answered final read. In
// the result, Ops counts acknowledged adds.
func DurableSets(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h, why := newHistory(samples, records, opts, bench.Append)
	if why != "" {
		return linear.Result{Verdict: linear.Unknown, Why: why}
	}
	acknowledged := 0
	var lost []int
	t := h.checkKeys("sets", func(ops []op) (*violation, string) {
		var adds, finals []*op
		for i := range ops {
			switch o := &ops[i]; {
			case o.kind == bench.Append && o.answered():
				adds = append(adds, o)
			case o.kind == bench.List && o.final:
				finals = append(finals, o)
			}
		}
		acknowledged += len(adds)
		if len(finals) == 0 && len(adds) > 0 {
			return nil, fmt.Sprintf("no final read accounts for its %d acknowledged adds", len(adds))
		}
		missing, f := h.missingFrom(finals, adds)
		lost = append(lost, missing...)
		return f, ""
	})
	t.Ops, t.Says.Legal = acknowledged, "the final reads account for %d acknowledged adds to %d sets"
	r := t.Result()
	r.Lost = lost
	return r
}

// missingFrom returns the samples of the adds whose elements some later read lacks, and explains the first.
func (h *history) missingFrom(reads, adds []*op) (samples []int, f *violation) {
	for _, o := range reads {
		has := make(map[uint64]bool, len(o.found.List))
		for _, e := range o.found.List {
			has[e] = true
		}
		for _, in := range adds {
			if has[in.arg] || !in.before(o) {
				continue
			}
			samples = append(samples, int(in.sample))
			if f == nil {
				f = &violation{[]*op{in, o}, fmt.Sprintf("the element from %s is missing from %s", h.describe(in), h.describe(o))}
			}
		}
	}
	slices.Sort(samples)
	samples = slices.Compact(samples)
	if len(samples) > 1 {
		f.why += fmt.Sprintf("; the final reads lack %d acknowledged elements in total", len(samples))
	}
	return samples, f
}
