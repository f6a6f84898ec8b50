package linear

import (
	"fmt"
	"strings"
	"time"

	"nines/bench"
)

// unwritten marks a key as illegal because an operation found a value that was never written to it.
func (h *history) unwritten(op int32, value uint64) {
	s := &h.samples[op]
	h.markIllegal(unwrittenValue, h.root(s.Key), s.Sent, func() (string, []int) {
		t := h.explainer()
		why := fmt.Sprintf("%s: %s found a value that was never written to this key", h.names.Place(s.Key), t.describe(op))
		if from := h.sourceOf(op, value); from != none {
			if o := &h.samples[from]; o.Key != s.Key {
				why += fmt.Sprintf(", but %s wrote it to %s", t.describe(from), h.names.Place(o.Key))
			} else {
				why += fmt.Sprintf(": %s had no effect", t.describe(from))
			}
		}
		return t.witness(why)
	})
}

// sourceOf returns an operation that may explain how op found a value that was never written to its key:
// a rejected write of it, or a write of it to another key. It returns none if there is neither.
func (h *history) sourceOf(op int32, value uint64) int32 {
	other := none
	for i := range h.samples {
		s := &h.samples[i]
		if s.Kind == bench.Read || s.Arg != value || isNoopCAS(s) || int32(i) == op {
			continue
		}
		if s.Key == h.samples[op].Key {
			return int32(i)
		}
		if isRelevant(s) {
			other = int32(i)
		}
	}
	return other
}

// swappedTwice marks a key as illegal because the value of cluster c was replaced by two swaps, those of
// clusters a and b.
func (h *history) swappedTwice(c, a, b int32) {
	x, y := &h.clusters[a], &h.clusters[b]
	at := max(h.writer(a).Sent, h.writer(b).Sent)
	h.markIllegal(valueSwappedTwice, x.root, at, func() (string, []int) {
		t := h.explainer()
		p := h.ids.pairs[c]
		why := fmt.Sprintf("%s: %s and %s both replaced %s", h.names.Place(p.key), t.describe(x.writer), t.describe(y.writer), h.valuePhrase(c))
		if w := h.clusters[c].writer; w != none {
			why += fmt.Sprintf(", which was written once, by %s", t.describe(w))
		} else {
			why += ", which was not written again"
		}
		return t.witness(why)
	})
}

// swapCycle marks a key as illegal because cluster c is in a cyclic chain of swaps.
func (h *history) swapCycle(c int32) {
	h.markIllegal(cycleOfSwaps, h.clusters[c].root, h.writer(c).Sent, func() (string, []int) {
		t := h.explainer()
		var why strings.Builder
		fmt.Fprintf(&why, "%s: these swaps form a cycle, each replacing a value that another of them wrote:", h.key(c))
		for at, sep := c, " "; ; sep = ", " {
			why.WriteString(sep + t.describe(h.clusters[at].writer))
			if op := h.clusters[at].first.op; op != none && h.writer(at).Outcome == bench.Unknown {
				why.WriteString(" (which " + t.describe(op) + " found)")
			}
			if at = h.clusters[at].next; at == c {
				return t.witness(why.String())
			}
		}
	})
}

// reversed marks a key as illegal because two operations of one block contradict real time: the one that
// must be ordered later finished before the other was sent.
func (h *history) reversed(early, late endpoint) {
	h.markIllegal(reversedBlock, h.clusters[early.cluster].root, early.at, func() (string, []int) {
		t := h.explainer()
		w := h.clusters[early.cluster].writer
		if w != none && h.samples[w].Sent > late.at {
			early.op = w // the write shows the same violation with a smaller witness
		}
		why := fmt.Sprintf("%s: %s had finished before %s began", h.key(early.cluster), t.describe(late.op), t.describe(early.op))
		if early.cluster != late.cluster {
			why += fmt.Sprintf(", although %s replaced %s", h.valuePhrase(late.cluster), h.valuePhrase(early.cluster))
			if h.clusters[late.cluster].prev != early.cluster {
				why += " indirectly"
			}
			t.segment(early.cluster, late.cluster)
		}
		return t.witness(why)
	})
}

// conflict marks a key as illegal because each of the blocks that begin with clusters x and y has an
// operation that finished before an operation of the other was sent.
func (h *history) conflict(x, y int32) {
	a, _ := h.block(x)
	b, _ := h.block(y)
	kind := conflictingBlocks
	if a.first.op == none {
		kind = blockBeforeInitial
	}
	h.markIllegal(kind, a.root, max(a.last.at, b.last.at), func() (string, []int) {
		h.simplify(&a, &b)
		t := h.explainer()
		var why strings.Builder
		fmt.Fprintf(&why, "%s: %s began after %s had finished, so ", h.key(a.root), t.describe(a.last.op), t.describe(b.first.op))
		order := h.valuePhrase(a.last.cluster) + " came after " + h.valuePhrase(b.first.cluster)
		switch {
		case kind == blockBeforeInitial && h.isAbsent(a.last.cluster):
			why.WriteString("the key was absent again after it had " + h.valuePhrase(b.first.cluster))
		case kind == blockBeforeInitial && h.isAbsent(a.first.cluster):
			why.WriteString(order + ", although the key was absent only at first")
		case kind == blockBeforeInitial:
			why.WriteString(order + ", although the key's initial value was " + h.value(a.first.cluster))
		default:
			why.WriteString(order)
			fmt.Fprintf(&why, "; but %s had finished before %s began, so %s came before %s",
				t.describe(a.first.op), t.describe(b.last.op), h.valuePhrase(a.first.cluster), h.valuePhrase(b.last.cluster))
		}
		for _, z := range [...]*block{&a, &b} {
			if z.first.cluster != z.last.cluster {
				fmt.Fprintf(&why, "; and an unbroken chain of swaps leads from %s to %s", h.valuePhrase(t.head(z)), h.valuePhrase(t.tail(z)))
			}
			t.segment(t.head(z), t.tail(z))
		}
		return t.witness(why.String())
	})
}

// simplify replaces the operations of a conflict with the writes of the same values if those also show
// it, which gives a smaller and simpler witness.
func (h *history) simplify(a, b *block) {
	for _, e := range []struct {
		edge  *endpoint
		until time.Duration
	}{{&a.first, b.last.at}, {&b.first, a.last.at}} {
		if w := h.clusters[e.edge.cluster].writer; w != none && done(&h.samples[w]) < e.until {
			e.edge.op, e.edge.at = w, done(&h.samples[w])
		}
	}
	if a.first.op == none { // every operation follows the initial value
		b.last = endpoint{b.last.at, b.first.op, b.first.cluster}
		return
	}
	for _, op := range []int32{b.first.op, h.clusters[b.last.cluster].writer} {
		if op != none && h.samples[op].Sent > a.first.at {
			b.last.op, b.last.at = op, h.samples[op].Sent
			if op == b.first.op {
				b.last.cluster = b.first.cluster
			}
			return
		}
	}
}

func (h *history) key(c int32) string   { return h.names.Place(h.ids.pairs[c].key) }
func (h *history) value(c int32) string { return h.names.Value(h.ids.pairs[c].value) }

// isAbsent reports whether a cluster stands for an absent key, and the nodes got no value in its place.
func (h *history) isAbsent(c int32) bool {
	return h.ids.pairs[c].value == bench.IdleValue && h.names != nil && h.names.Wire != nil
}

// valuePhrase returns text such as "value 7" or "no value".
func (h *history) valuePhrase(c int32) string {
	if h.isAbsent(c) {
		return h.value(c)
	}
	return "value " + h.value(c)
}
