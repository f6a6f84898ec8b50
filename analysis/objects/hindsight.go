package objects

import (
	"fmt"
	"slices"

	"nines/bench"
)

// A check sees neither the rejected operations nor, if it is given a prefix of a history, the later responses.
// An explanation consults both before it says that something never happened.

// laterRemovals returns, by element, the first pop or read of a queue that returned it after the end of the
// checked prefix.
func (h *history) laterRemovals(key uint64) map[uint64]*op {
	removals := map[uint64]*op{}
	for i := range h.Whole {
		s := &h.Whole[i]
		r := h.records[s.Arg]
		if s.Kind != bench.Transact || s.Key != key || s.Outcome != bench.OK || h.samples[i].Outcome == bench.OK || r == nil || r.Reply == nil {
			continue
		}
		for _, found := range r.Reply.Found {
			o := &op{sample: int32(i), kind: r.Txn.Micros[0].Kind, key: key, found: found, sent: s.Sent, done: s.Done, final: s.Class == bench.Final}
			elements := found.List
			if o.kind == bench.Pop {
				elements = []uint64{found.Value}
			}
			for _, e := range elements {
				if first := removals[e]; first == nil || o.sent < first.sent {
					removals[e] = o
				}
			}
		}
	}
	return removals
}

// neverAdded explains that o found an element which no operation can have added. verb says how elements get
// into the object.
func (h *history) neverAdded(o *op, element uint64, verb string) *violation {
	name := h.Names.Value(element)
	at := slices.IndexFunc(h.samples, func(s bench.Sample) bool {
		r := h.records[s.Arg]
		failed := s.Outcome == bench.Rejected || bench.IsMismatch(&s)
		return failed && s.Kind == bench.Transact && r != nil && r.Txn.Micros[0] == bench.Micro{Kind: bench.Append, Key: o.key, Arg: element}
	})
	if at < 0 {
		return &violation{[]*op{o}, fmt.Sprintf("the element %s was never %s: %s", name, verb, h.describe(o))}
	}
	s := &h.samples[at]
	in := &op{sample: int32(at), kind: bench.Append, key: o.key, arg: element, sent: s.Sent, done: s.Done}
	return &violation{[]*op{in, o}, fmt.Sprintf("the element %s was found although %s was rejected: %s", name, h.describe(in), h.describe(o))}
}
