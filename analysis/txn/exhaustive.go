package txn

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"time"

	"nines/bench"
)

// If a value is written to a key more than once, reads do not identify their writers and there is no
// dependency graph. All orders are then tried, which is feasible if few transactions are concurrent.

// The search budget: a fixed number of states, plus an allowance per transaction.
const (
	maxStates    = 100_000
	statesPerTxn = 20
)

// tryAll checks a history from its results alone. It sweeps through the history in time, tracking all
// states that the keys may be in. Transactions are applied lazily, when an answered one ends and so must
// have taken effect.
func (h *history) tryAll() {
	type event struct {
		at   time.Duration
		ends int // 1 for an end, which sorts after the starts at the same time
		op   int32
	}
	var events []event
	for n := range h.ops {
		o := &h.ops[n]
		begins, ends := event{o.sent, 0, int32(n)}, event{o.done, 1, int32(n)}
		if !h.strict {
			begins.at, ends.at = 0, 0
		}
		if o.outcome != bench.Rejected {
			events = append(events, begins)
		}
		if o.outcome == bench.OK {
			events = append(events, ends)
		}
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.ends, b.ends)) })
	w := &exhaustiveSearch{history: h, maxTries: maxStates + statesPerTxn*len(h.ops), states: []searchState{{values: map[int32][]uint64{}}}}
	for _, e := range events {
		if e.ends == 0 {
			w.begin(e.op)
		} else if w.end(e.op); w.tries > w.maxTries {
			h.undecided = h.ambiguous
			return
		} else if len(w.states) == 0 {
			if h.Level == SnapshotIsolation || h.Level == ReadCommitted { // these levels do not require a serial order
				h.undecided = h.ambiguous
			} else {
				h.reportNoOrderFor(e.op)
			}
			return
		}
	}
}

// reportNoOrderFor reports a transaction whose result no order allows.
func (h *history) reportNoOrderFor(n int32) {
	h.report(NoOrder, func(t *explainer) string {
		for _, m := range h.ops[n].txn.Micros {
			t.includeKey(h.keyOf.find(m.Key, 0))
		}
		return t.describe(n) + " fits no order of the earlier transactions, which had a legal order until then"
	})
}

// An exhaustiveSearch is the state of the search at one point in time.
type exhaustiveSearch struct {
	*history
	open     []int32 // transactions in flight
	states   []searchState
	tries    int
	maxTries int
}

// A searchState is a possible content of the keys, in which a register is a list of one value, with the
// transactions in flight that were applied to reach it.
type searchState struct {
	values  map[int32][]uint64
	applied []int32 // ascending
}

func (m *searchState) has(n int32) bool {
	_, ok := slices.BinarySearch(m.applied, n)
	return ok
}

// appendName appends bytes that are the same for two states exactly if the states are equal.
func (m *searchState) appendName(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.applied)))
	for _, n := range m.applied {
		b = binary.AppendUvarint(b, uint64(n))
	}
	for _, k := range slices.Sorted(maps.Keys(m.values)) {
		b = binary.AppendUvarint(b, uint64(k))
		b = binary.AppendUvarint(b, uint64(len(m.values[k])))
		for _, v := range m.values[k] {
			b = binary.AppendUvarint(b, v)
		}
	}
	return b
}

func (w *exhaustiveSearch) begin(n int32) {
	w.open = append(w.open, n)
	for i := range w.states {
		w.states[i] = w.applyReads(w.states[i])
	}
}

// end advances to the states in which transaction n has been applied.
func (w *exhaustiveSearch) end(n int32) {
	var left []searchState
	seen := map[string]bool{}
	var name []byte
	fresh := func(m *searchState, ended bool) bool {
		name = m.appendName(strconv.AppendBool(name[:0], ended))
		if seen[string(name)] {
			return false
		}
		seen[string(name)] = true
		return true
	}
	for next := w.states; len(next) > 0 && w.tries <= w.maxTries; {
		m := next[len(next)-1]
		next = next[:len(next)-1]
		if at, ok := slices.BinarySearch(m.applied, n); ok {
			if m.applied = slices.Delete(slices.Clone(m.applied), at, at+1); fresh(&m, true) {
				left = append(left, m)
			}
			continue
		}
		for _, o := range w.open {
			if m.has(o) || !w.mayCome(&m, o) {
				continue
			}
			w.tries++
			if holds, fits := w.after(&w.ops[o], m.values); fits {
				if after := w.applyReads(searchState{holds, insertSorted(m.applied, o)}); fresh(&after, false) {
					next = append(next, after)
				}
			}
		}
	}
	w.open = slices.DeleteFunc(w.open, func(o int32) bool { return o == n })
	w.states = left
}

// applyReads applies each read-only transaction as soon as the state matches its result, which cannot
// exclude any order.
func (w *exhaustiveSearch) applyReads(m searchState) searchState {
	for _, n := range w.open {
		o := &w.ops[n]
		if m.has(n) || o.found == nil || slices.ContainsFunc(o.txn.Micros, writes) || !w.mayCome(&m, n) {
			continue
		}
		if _, fits := w.after(o, m.values); fits {
			m.applied = insertSorted(m.applied, n)
		}
	}
	return m
}

// mayCome reports whether all earlier transactions of n's session have been applied.
func (w *exhaustiveSearch) mayCome(m *searchState, n int32) bool {
	if !w.strict {
		return true
	}
	o, s := &w.ops[n], &w.samples[w.ops[n].sample]
	return !slices.ContainsFunc(w.open, func(other int32) bool {
		x := &w.ops[other]
		return other != n && x.outcome == bench.OK && w.samples[x.sample].Session == s.Session && x.done <= o.sent && (x.sent < o.sent || x.done < o.done) && !m.has(other)
	})
}

// after returns the state after a transaction. fits is false if its result does not match the state.
func (w *exhaustiveSearch) after(o *op, now map[int32][]uint64) (holds map[int32][]uint64, fits bool) {
	holds = maps.Clone(now)
	for i, m := range o.txn.Micros {
		k := w.keyOf.find(m.Key, 0)
		if use := w.keys[k].use; use != asRegister && use != asList {
			continue
		}
		held, value := holds[k], bench.IdleValue
		if len(held) > 0 {
			value = held[len(held)-1]
		}
		if o.found != nil && !found(&m, &o.found[i], held, value) {
			return nil, false
		}
		switch m.Kind {
		case bench.Append:
			holds[k] = append(slices.Clip(held), m.Arg)
		case bench.CAS:
			if value != m.Expect {
				return nil, false
			}
			holds[k] = []uint64{m.Arg}
		case bench.Write:
			holds[k] = []uint64{m.Arg}
		}
	}
	return holds, true
}

// found reports whether a micro-operation's result matches the key's content.
func found(m *bench.Micro, f *bench.Found, held []uint64, value uint64) bool {
	switch m.Kind {
	case bench.Read, bench.CAS:
		return f.Value == value
	case bench.List:
		return slices.Equal(f.List, held)
	}
	return true
}

// insertSorted returns a copy of a sorted list with n inserted.
func insertSorted(had []int32, n int32) []int32 {
	at, _ := slices.BinarySearch(had, n)
	return slices.Insert(slices.Clone(had), at, n)
}
