package objects

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis/linear"
	"nines/bench"
)

// An op is an operation on an object that may have had an effect or returned a result.
type op struct {
	sample     int32
	kind       bench.Kind // the micro-operation's kind, or Read
	key        uint64
	arg        uint64
	found      bench.Found   // the result, if it was answered
	sent, done time.Duration // done is Never if it was not answered
	final      bool
	noResult   bool // an answered add without a result
}

func (o *op) answered() bool { return o.done != bench.Never }

// before reports whether o finished before b was sent.
func (o *op) before(b *op) bool { return o.done < b.sent }

// A history holds the operations on objects of one type, sorted by key and then by send time.
type history struct {
	samples []bench.Sample
	linear.Options
	ops     []op
	records map[uint64]*bench.TxnRecord // by ID
}

// newHistory selects the operations on the keys that are used by micro-operations of the given kinds.
// why is set if they are not a valid history.
func newHistory(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options, kinds ...bench.Kind) (h *history, why string) {
	if len(samples) > math.MaxInt32 {
		return nil, fmt.Sprintf("%d samples are too many to check at once: check them by key", len(samples))
	}
	h = &history{samples: samples, Options: opts}
	byID := make(map[uint64]*bench.TxnRecord, len(records))
	used := map[uint64]bool{}
	for i := range records {
		r := &records[i]
		if r.Txn == nil || len(r.Txn.Micros) != 1 && !drains(r.Txn) || byID[r.ID] != nil {
			continue // skip unusable or duplicate records; join reports any that a sample needs
		}
		byID[r.ID] = r
		if m := &r.Txn.Micros[0]; slices.Contains(kinds, m.Kind) {
			used[m.Key] = true
		}
	}
	h.records = byID
	sort := slices.SortFunc[[]op] // becomes a stable sort if the pops of a drain must keep their order
	for i := range samples {
		s := &samples[i]
		if s.Outcome != bench.OK && s.Outcome != bench.Unknown || !used[s.Key] || bench.IsMismatch(s) {
			continue
		}
		o := op{sample: int32(i), kind: s.Kind, key: s.Key, arg: s.Arg, sent: s.Sent, done: s.Done, final: s.Class == bench.Final}
		o.found.Value = s.Result
		steps := 1
		if s.Kind == bench.Transact {
			if why := o.join(s, byID[s.TxnID()]); why != "" {
				return nil, why
			}
			steps = len(byID[s.TxnID()].Txn.Micros)
		}
		switch {
		case s.Outcome == bench.Unknown:
			o.done = bench.Never
		case s.Done < s.Sent || s.Done == bench.Never:
			return nil, fmt.Sprintf("sample %d was answered at %d ns but sent at %d ns", i, s.Done, s.Sent)
		}
		if o.answered() || o.kind != bench.Read && o.kind != bench.List {
			h.ops = append(h.ops, o)
		}
		for n := 1; n < steps; n++ { // each pop of an unanswered drain may have removed an element
			if o.answered() {
				o.found, sort = byID[s.TxnID()].Reply.Found[n], slices.SortStableFunc
			}
			h.ops = append(h.ops, o)
		}
	}
	sort(h.ops, func(a, b op) int {
		return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.sent, b.sent), cmp.Compare(a.sample, b.sample))
	})
	return h, ""
}

// drains reports whether t consists only of pops from one list.
func drains(t *bench.Txn) bool {
	return len(t.Micros) > 0 && !slices.ContainsFunc(t.Micros, func(m bench.Micro) bool { return m.Kind != bench.Pop || m.Key != t.Micros[0].Key })
}

// join fills in the operation from its transaction's record.
func (o *op) join(s *bench.Sample, r *bench.TxnRecord) (why string) {
	if r == nil {
		return fmt.Sprintf("transaction %d has no record with exactly one micro-operation", s.TxnID())
	}
	m := &r.Txn.Micros[0]
	o.kind, o.key, o.arg = m.Kind, m.Key, m.Arg
	switch {
	case s.Outcome != bench.OK:
	case r.Reply == nil && m.Kind == bench.Add:
		o.noResult = true
	case r.Reply == nil || len(r.Reply.Found) != len(r.Txn.Micros):
		return fmt.Sprintf("the record of transaction %d has no result", s.TxnID())
	default:
		o.found = r.Reply.Found[0]
	}
	return ""
}

// byKey yields the operations of each key in turn.
func (h *history) byKey(yield func(ops []op) bool) {
	for rest := h.ops; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].key == rest[0].key {
			n++
		}
		if !yield(rest[:n]) {
			return
		}
		rest = rest[n:]
	}
}

// A violation shows why a key is illegal: a witness and its explanation.
type violation struct {
	ops []*op
	why string
}

// at returns when the last operation of the witness was sent.
func (f *violation) at() time.Duration {
	at := -bench.Never
	for _, o := range f.ops {
		at = max(at, o.sent)
	}
	return at
}

// checkKeys runs check on each key, and reports the earliest violation. check sets unknown if it cannot
// decide a key.
func (h *history) checkKeys(what string, check func(ops []op) (f *violation, unknown string)) linear.Tally {
	t := linear.Tally{Says: linear.Words{
		Legal:   "%d operations on %d " + what + " have a legal order",
		Illegal: "%d keys have violations in total",
	}}
	var first *violation
	undecided := ""
	for ops := range h.byKey {
		t.Keys++
		t.Ops += len(ops)
		f, unknown := check(ops)
		switch {
		case f != nil:
			t.Illegal++
			if first == nil || f.at() < first.at() {
				first = f
			}
		case unknown != "":
			if t.Open++; undecided == "" {
				undecided = fmt.Sprintf("%s: %s", h.Names.Place(ops[0].key), unknown)
			}
		}
	}
	t.Why = undecided
	if first != nil {
		t.At, t.Why = first.at(), fmt.Sprintf("%s: %s", h.Names.Place(first.ops[0].key), first.why)
		for _, o := range first.ops {
			t.Bad = append(t.Bad, int(o.sample))
		}
		slices.Sort(t.Bad)
		t.Bad = slices.Compact(t.Bad)
	}
	return t
}
