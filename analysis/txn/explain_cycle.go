package txn

import (
	"fmt"

	"nines/bench"
)

// step explains one edge of a cycle, as a sentence and as a short label.
func (t *explainer) step(l link) (why, label string) {
	switch l.kind {
	case process:
		a, b := t.describe(l.from), t.describe(l.to)
		return fmt.Sprintf("its session had finished %s before it began %s", a, b), "same session"
	case realTime:
		a, b := t.describe(l.from), t.describe(l.to)
		return fmt.Sprintf("%s was done at %s, before %s was sent at %s", a, t.Names.At(t.ops[l.from].done), b, t.Names.At(t.ops[l.to].sent)),
			"done before sent"
	}
	name := t.keyName(l.key)
	if t.history.keys[l.key].use == asRegister {
		return t.registerStep(l, name)
	}
	return t.listStep(l, name)
}

func (t *explainer) registerStep(l link, name string) (why, label string) {
	from, to := t.describe(l.from), t.describe(l.to)
	switch l.kind {
	case wr:
		v := t.Names.Value(t.valueRead(l))
		return fmt.Sprintf("%s read %s in %s, which %s wrote", to, v, name, from), fmt.Sprintf("%s: %s read", name, v)
	case rw:
		v, w := t.Names.Value(t.readValue(l.from, l.key)), t.Names.Value(t.lastWrite(l.to, l.key))
		return fmt.Sprintf("%s found %s in %s, and so did not see %s, with which %s replaced it", from, v, name, w, to),
			fmt.Sprintf("%s: %s not seen", name, w)
	}
	v, w := t.Names.Value(t.lastWrite(l.from, l.key)), t.Names.Value(t.lastWrite(l.to, l.key))
	return fmt.Sprintf("%s replaced %s in %s, which %s wrote, with %s", to, v, name, from, w),
		fmt.Sprintf("%s: %s, then %s", name, v, w)
}

func (t *explainer) listStep(l link, name string) (why, label string) {
	from, to := t.describe(l.from), t.describe(l.to)
	switch l.kind {
	case wr:
		e := t.Names.Value(t.valueRead(l))
		return fmt.Sprintf("%s read %s in %s, which %s appended", to, e, name, from), fmt.Sprintf("%s: %s read", name, e)
	case rw:
		r := t.listOf(l.from, l.key)
		e := t.Names.Value(t.appendedAfter(l.to, l.key, int(r.version)))
		return fmt.Sprintf("%s read %s without %s, which %s appended", from, name, e, to), fmt.Sprintf("%s: %s not seen", name, e)
	}
	last, next, unread := t.adjacent(l)
	a, b := t.Names.Value(last), t.Names.Value(next)
	if unread {
		reads := "no read"
		if t.Whole != nil {
			reads = "no read up to the violation"
		}
		return fmt.Sprintf("%s appended %s to %s; %s shows that element, so it comes after %s by %s, the last element that was read", to, b, name, reads, a, from),
			fmt.Sprintf("%s: %s, then %s", name, a, b)
	}
	return fmt.Sprintf("%s appended %s to %s right after %s by %s", to, b, name, a, from), fmt.Sprintf("%s: %s, then %s", name, a, b)
}

// briefly returns the sentence for an edge without the transactions' details, for the picture.
func (t *explainer) briefly(l link) string {
	why, _ := t.step(l) // all transactions have been described by now
	return why
}

// valueRead returns the value or element behind a wr edge.
func (h *history) valueRead(l link) uint64 {
	byWriter := func(value uint64) bool {
		w := h.writtenIndex.find(uint64(l.key), value)
		return w != none && h.written[w].op == l.from
	}
	for _, r := range h.regs {
		if r.op == l.to && r.key == l.key && byWriter(r.value) {
			return r.value
		}
	}
	for _, r := range h.lists {
		if r.op == l.to && r.key == l.key && r.version > 0 && byWriter(r.list[r.version-1]) {
			return r.list[r.version-1]
		}
	}
	return bench.IdleValue
}

// readValue returns the value that a transaction read from a register.
func (h *history) readValue(n, k int32) uint64 {
	for _, r := range h.regs {
		if r.op == n && r.key == k {
			return r.value
		}
	}
	return bench.IdleValue
}

// lastWrite returns the last value that a transaction wrote to a register.
func (h *history) lastWrite(n, k int32) uint64 {
	var v uint64
	for _, m := range h.ops[n].txn.Micros {
		if m.Key == h.keys[k].name && writes(m) {
			v = m.Arg
		}
	}
	return v
}

// listOf returns a transaction's read of a list.
func (h *history) listOf(n, k int32) *listRead {
	for i := range h.lists {
		if r := &h.lists[i]; r.op == n && r.key == k && r.version != none {
			return r
		}
	}
	return &listRead{op: n, key: k}
}

// appendedAfter returns the first element at or after a position that transaction n appended, or else
// one of its unread elements.
func (h *history) appendedAfter(n, k int32, place int) uint64 {
	longest := h.keys[k].longest
	for _, e := range longest[min(place, len(longest)):] {
		if w := h.writtenIndex.find(uint64(k), e); w != none && h.written[w].op == n {
			return e
		}
	}
	return h.unreadOf(n, k)
}

func (h *history) unreadOf(n, k int32) uint64 {
	for _, m := range h.ops[n].txn.Micros {
		if m.Kind != bench.Append || m.Key != h.keys[k].name {
			continue
		}
		if w := h.writtenIndex.find(uint64(k), m.Arg); h.written[w].at == none {
			return m.Arg
		}
	}
	return 0
}

// adjacent returns the two elements behind a ww edge. The second directly follows the first in the list
// or, if it is unread, follows the whole list.
func (h *history) adjacent(l link) (a, b uint64, unread bool) {
	last, element := none, uint64(0)
	for _, e := range h.keys[l.key].longest {
		w := h.writtenIndex.find(uint64(l.key), e)
		if w == none || !h.ops[h.written[w].op].happened {
			continue
		}
		n := h.written[w].op
		if last == l.from && n == l.to {
			return element, e, false
		}
		last, element = n, e
	}
	return element, h.unreadOf(l.to, l.key), true
}
