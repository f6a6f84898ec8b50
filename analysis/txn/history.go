package txn

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"nines/bench"
)

// A history holds the transactions of a trial. They are numbered in send order, so that smaller numbers
// give earlier witnesses.
type history struct {
	samples []bench.Sample
	Options
	strict bool

	ops          []op
	keys         []key
	keyOf        index // index into keys, by name
	written      []written
	writtenIndex index // index into written, by key and value
	lists        []listRead
	regs         []regRead
	next         index // index into nexts, by key and value: the transaction that replaced that version
	nexts        []int32

	ambiguous string // why reads do not identify their writers, or ""
	graph     graph
	anomalies []Anomaly
	undecided string // why the verdict is unknown, or ""
}

// An op is a transaction, or a plain operation on a key that transactions use.
type op struct {
	sample     int32
	txn        *bench.Txn
	found      []bench.Found // nil unless it was answered
	sent, done time.Duration // done is Never if it was not answered
	outcome    bench.Outcome
	happened   bool // the op was answered, or one of its writes was read
}

// use is the data type of a key.
type use uint8

const (
	unused use = iota
	asRegister
	asNumber // a number's values do not identify their writers, so it is not in the graph
	asList
	asQueue // pops hide the order of a queue's elements, so it is not in the graph
)

type key struct {
	name uint64
	use  use

	longest []uint64 // for a list, its longest read
	by      int32    // the transaction that read it

	now state // scratch state for the current transaction
}

// written is a value or element that an operation wrote or attempted to write.
type written struct {
	op    int32
	key   int32
	at    int32 // its position in the longest list, or none
	final bool  // this is the operation's last write to the key
}

// newHistory joins the samples with their transaction records. If that fails, why says what is missing,
// and there is no verdict.
func newHistory(samples []bench.Sample, records []bench.TxnRecord, opts Options) (h *history, why string) {
	if len(samples) > math.MaxInt32/4 {
		return nil, fmt.Sprintf("%d samples are too many to check at once", len(samples))
	}
	h = &history{samples: samples, Options: opts, strict: opts.Level.strict(), keyOf: newIndex(1024)}
	if why := h.join(records); why != "" {
		return nil, why
	}
	micros := 0
	for i := range h.ops {
		micros += len(h.ops[i].txn.Micros)
		if why := h.useKeys(&h.ops[i]); why != "" {
			return nil, why
		}
	}
	h.addPlain()
	slices.SortFunc(h.ops, func(a, b op) int {
		return cmp.Or(cmp.Compare(a.sent, b.sent), cmp.Compare(a.done, b.done), cmp.Compare(a.sample, b.sample))
	})
	h.writtenIndex = newIndex(micros)
	for i := range h.ops {
		if h.ambiguous = h.addWritten(int32(i)); h.ambiguous != "" {
			break
		}
	}
	return h, ""
}

// join creates an op for each transaction that was sent.
func (h *history) join(records []bench.TxnRecord) (why string) {
	byID := newIndex(len(records))
	for i := range records {
		if r := &records[i]; r.Txn == nil {
			return fmt.Sprintf("the record of transaction %d has no micro-operations", r.ID)
		} else if at, fresh := byID.add(r.ID, 0); !fresh || int(at) != i {
			return fmt.Sprintf("two records have the id %d", r.ID)
		}
	}
	taken := make([]bool, len(records))
	for i := range h.samples {
		s := &h.samples[i]
		if s.Kind != bench.Transact || s.Outcome == bench.Dropped {
			continue
		}
		at := byID.find(s.TxnID(), 0)
		if at == none {
			return fmt.Sprintf("transaction %d has no record of its micro-operations", s.TxnID())
		}
		if taken[at] {
			return fmt.Sprintf("two transactions have the id %d", s.TxnID())
		}
		taken[at] = true
		o := op{sample: int32(i), txn: records[at].Txn, sent: s.Sent, done: s.Done, outcome: s.Outcome}
		switch s.Outcome {
		case bench.OK:
			r := records[at].Reply
			if s.Done < s.Sent || s.Done == bench.Never {
				return fmt.Sprintf("transaction %d was answered at %d ns but sent at %d ns", s.TxnID(), s.Done, s.Sent)
			}
			if r == nil || len(r.Found) != len(o.txn.Micros) {
				return fmt.Sprintf("the record of transaction %d does not have a result for each micro-operation", s.TxnID())
			}
			o.found, o.happened = r.Found, true
		case bench.Rejected:
		case bench.Unknown:
			o.done = bench.Never
		default:
			return fmt.Sprintf("sample %d has the invalid outcome %v", i, s.Outcome)
		}
		h.ops = append(h.ops, o)
	}
	return ""
}

// useKeys infers the data types of a transaction's keys.
func (h *history) useKeys(o *op) (why string) {
	for _, m := range o.txn.Micros {
		var u use
		switch m.Kind {
		case bench.Read, bench.Write, bench.CAS:
			u = asRegister
		case bench.Add:
			u = asNumber
		case bench.Append, bench.List:
			u = asList
		case bench.Pop:
			u = asQueue
		default:
			return fmt.Sprintf("transaction %d has a micro-operation of the invalid kind %v", h.samples[o.sample].TxnID(), m.Kind)
		}
		n, fresh := h.keyOf.add(m.Key, 0)
		if fresh {
			h.keys = append(h.keys, key{name: m.Key, by: none, now: state{op: none}})
		}
		k := &h.keys[n]
		if k.use != unused && (k.use >= asList) != (u >= asList) {
			return fmt.Sprintf("%s is used both as a list and as a register or number", h.Names.Place(m.Key))
		}
		k.use = max(k.use, u) // a number is read like a register, a queue like a list
	}
	return ""
}

// addPlain adds a one-step transaction for each plain operation on a register that transactions use.
func (h *history) addPlain() {
	for i := range h.samples {
		s := &h.samples[i]
		if s.Kind < bench.Read || s.Kind > bench.CAS || s.Outcome == bench.Dropped || bench.IsMismatch(s) {
			continue
		}
		k := h.keyOf.find(s.Key, 0)
		if k == none || h.keys[k].use != asRegister {
			continue
		}
		m := bench.Micro{Kind: s.Kind, Key: s.Key, Arg: s.Arg, Expect: s.Expect}
		o := op{sample: int32(i), sent: s.Sent, done: s.Done, outcome: s.Outcome}
		switch s.Outcome {
		case bench.OK:
			if s.Kind == bench.CAS && s.Result != s.Expect {
				m = bench.Micro{Kind: bench.Read, Key: s.Key} // a failed swap is a read
			}
			o.found, o.happened = []bench.Found{{Value: s.Result}}, true
		case bench.Unknown:
			o.done = bench.Never
		}
		o.txn = &bench.Txn{Micros: []bench.Micro{m}}
		h.ops = append(h.ops, o)
	}
}

// addWritten records what an operation wrote or attempted to write.
func (h *history) addWritten(n int32) (why string) {
	o := &h.ops[n]
	for _, m := range o.txn.Micros {
		k := h.keyOf.find(m.Key, 0)
		if k == none || h.keys[k].use == asNumber || h.keys[k].use == asQueue || !writes(m) {
			continue
		}
		at, fresh := h.writtenIndex.add(uint64(k), m.Arg)
		switch {
		case !fresh:
			return fmt.Sprintf("%s is written to %s more than once, so reads do not identify the writer", h.Names.Value(m.Arg), h.Names.Place(m.Key))
		case h.keys[k].use == asRegister && m.Arg == bench.IdleValue:
			return fmt.Sprintf("%s, which represents an absent key, is written to %s", h.Names.Value(m.Arg), h.Names.Place(m.Key))
		}
		h.written = append(h.written, written{op: n, key: k, at: none, final: true})
		st := &h.keys[k].now
		if st.op == n {
			h.written[st.wrote].final = false
		}
		*st = state{op: n, wrote: at}
	}
	return ""
}

// writes reports whether m stores its Arg in its key.
func writes(m bench.Micro) bool {
	return m.Kind == bench.Append || m.Kind == bench.Write || m.Kind == bench.CAS && m.Arg != m.Expect
}
