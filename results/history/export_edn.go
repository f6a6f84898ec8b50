package history

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// Elle reads only transactions, so a history that Elle can check is written without its other
// operations, which are probes.

// event is the invocation or completion of an operation, or a step of a fault.
type event struct {
	at    time.Duration
	ended bool
	op    int32 // index into Samples; -1 for a fault
	fault int32 // index into Faults
}

// WriteEDN writes a history in Jepsen's format: one map per invocation and per completion, in time
// order. A compare-and-swap that did not swap, and a dequeue from an empty queue, are written as :fail
// with the value in :found. Operations that were never sent are omitted, and left describes what was
// omitted. The error is an [*Unwritable] if the history cannot be exported.
func WriteEDN(w io.Writer, h *History) (left string, err error) {
	switch h.Facts.Object {
	case bench.Watches:
		return "", unwritable("Jepsen's format has no events of watches: use --format csv")
	case bench.Election:
		return "", unwritable("Jepsen's format has no guarded writes: use --format csv")
	}
	txns, err := h.records()
	if err != nil {
		return "", err
	}
	events, dropped, others := h.events()
	e := &ednWriter{History: h, out: bufio.NewWriterSize(w, 1<<16), txns: txns, open: map[uint64]int32{}}
	for _, x := range events {
		switch {
		case x.op < 0:
			e.nemesis(x)
		case x.ended:
			e.complete(x.op, x.at)
		default:
			e.invoke(x.op)
		}
	}
	if err := e.out.Flush(); err != nil {
		return "", fmt.Errorf("write history: %w", err)
	}
	var parts []string
	if dropped > 0 {
		parts = append(parts, humanize.Count(dropped, "dropped operation"))
	}
	if others > 0 {
		parts = append(parts, humanize.Count(others, "plain operation")+" outside transactions")
	}
	return strings.Join(parts, " and "), nil
}

// ToTuples is a Clojure expression that converts an export for jepsen.independent, which expects each
// key and value as a map entry and leaves plain vectors unchecked.
const ToTuples = "(jepsen.history/history (map #(cond-> % (vector? (:value %)) (update :value (partial apply jepsen.independent/tuple))) ops))"

// Keyed reports whether every operation is exported with a [key value] vector, so that [ToTuples]
// applies.
func (h *History) Keyed() bool {
	txns := byID(h.Txns)
	for i := range h.Samples {
		s := &h.Samples[i]
		if r := txns[s.TxnID()]; s.Kind == bench.Transact && r != nil && stepForTxn(h.object(s), r.Txn) == nil {
			return false
		}
	}
	return true
}

// events returns the events to write, in time order. At equal times invocations come first, because
// operations that touch are concurrent.
func (h *History) events() (events []event, dropped, others int) {
	elle := h.elle()
	for i := range h.Samples {
		s := &h.Samples[i]
		switch {
		case s.Outcome == bench.Dropped:
			dropped++
			continue
		case elle && s.Kind != bench.Transact:
			others++
			continue
		}
		events = append(events, event{at: s.Sent, op: int32(i)})
		if s.Done != bench.Never {
			events = append(events, event{at: s.Done, ended: true, op: int32(i)})
		}
	}
	for i, f := range h.Faults {
		if f.NA != "" {
			continue
		}
		events = append(events, event{at: f.Start, op: -1, fault: int32(i)})
		if f.End > f.Start {
			events = append(events, event{at: f.HealFrom, ended: true, op: -1, fault: int32(i)}, event{at: f.End, ended: true, op: -1, fault: int32(i)})
		}
		events = append(events, event{at: f.Injected, op: -1, fault: int32(i)})
	}
	slices.SortStableFunc(events, func(a, b event) int {
		order := func(e event) int {
			if e.ended {
				return 1
			}
			return 0
		}
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(order(a), order(b)))
	})
	return events, dropped, others
}

// An ednWriter writes one map per line.
type ednWriter struct {
	*History
	out   *bufio.Writer
	txns  map[uint64]*bench.TxnRecord
	open  map[uint64]int32 // each session's operation in flight
	ended map[int32]bool   // operations whose completion was written early
	index int
	line  []byte
}

func (e *ednWriter) invoke(op int32) {
	s := &e.Samples[op]
	if before, ok := e.open[s.Session]; ok { // end the session's previous operation first: a Jepsen process has at most one in flight
		e.complete(before, s.Sent)
		if e.ended == nil {
			e.ended = map[int32]bool{}
		}
		e.ended[before] = true
	}
	e.open[s.Session] = op
	e.begin("invoke", s, s.Sent)
	if e.hasNode(s) {
		e.line = append(e.line, ", :node "...)
		e.line = strconv.AppendQuote(e.line, e.node(s))
	}
	if o := e.object(s); o != "" {
		e.line = fmt.Appendf(e.line, ", :object :%s", o)
		if o == bench.Locks && s.Kind == bench.CAS {
			e.line = fmt.Appendf(e.line, ", :lock :%s", e.kind(s))
		}
	}
	e.line = fmt.Appendf(e.line, ", :due %d, :user %d, :class :%s}\n", int64(s.Due), s.User, s.Class)
	e.write()
}

func (e *ednWriter) complete(op int32, at time.Duration) {
	if e.ended[op] {
		return
	}
	s := &e.Samples[op]
	delete(e.open, s.Session)
	kind := map[bench.Outcome]string{bench.OK: "ok", bench.Rejected: "fail", bench.Unknown: "info"}[s.Outcome]
	found, failed := e.extraResult(s)
	if failed {
		kind = "fail"
	}
	e.begin(kind, s, at)
	if len(found) > 0 {
		e.line = append(append(e.line, ", :found "...), found...)
	} else if bench.IsMismatch(s) {
		e.line = append(append(e.line, ", :error "...), negativeReasons[s.Kind]...)
	}
	e.line = append(e.line, "}\n"...)
	e.write()
}

// negativeReasons are the :error values of a compare-and-swap and a poll that were served and declined.
var negativeReasons = map[bench.Kind]string{bench.CAS: ":precondition-failed", bench.Transact: ":empty"}

// opNames are the :f values of the operation kinds.
var opNames = map[bench.Kind]string{bench.Read: "read", bench.Write: "write", bench.CAS: "cas", bench.Transact: "txn"}

// begin writes the fields that invocations and completions share.
func (e *ednWriter) begin(kind string, s *bench.Sample, at time.Duration) {
	var (
		f     = opNames[s.Kind]
		txn   *bench.Txn
		reply *bench.TxnReply
		as    *step
	)
	if s.Kind == bench.Transact {
		txn = e.txns[s.TxnID()].Txn
		if as = stepForTxn(e.object(s), txn); as != nil {
			f = as.f
		}
		if kind == "ok" {
			reply = e.txns[s.TxnID()].Reply
		}
	}
	b := fmt.Appendf(e.line[:0], "{:index %d, :time %d, :type :%s, :process %s, :f :%s, :value ", e.index, int64(at), kind, e.process(s.Session), f)
	switch {
	case as != nil:
		b = e.formatter().step(b, &txn.Micros[0], reply)
	case txn != nil:
		b = e.formatter().micros(b, txn, reply)
	case s.Kind == bench.CAS:
		p := e.formatter()
		b = append(p.key(append(b, '['), s.Key), " ["...)
		b = append(p.value(append(p.value(b, s.Expect), ' '), s.Arg), "]]"...)
	default:
		b = append(e.formatter().key(append(b, '['), s.Key), ' ')
		switch {
		case s.Kind == bench.Write:
			b = e.formatter().value(b, s.Arg)
		case kind == "ok":
			b = e.found(b, s)
		default:
			b = append(b, "nil"...)
		}
		b = append(b, ']')
	}
	e.line = b
}

// found writes the result of a read. An untouched counter is 0, not nil.
func (e *ednWriter) found(b []byte, s *bench.Sample) []byte {
	if e.object(s) == bench.Counters {
		return strconv.AppendInt(b, int64(s.Result), 10)
	}
	return e.formatter().value(b, s.Result)
}

func (e *ednWriter) process(session uint64) string {
	if names := e.formatter().names; names != nil {
		if text, ok := names.Sessions.Text(session); ok {
			return strconv.Quote(text)
		}
	}
	return strconv.FormatUint(session, 10)
}

func (e *ednWriter) write() {
	_, _ = e.out.Write(e.line) // Flush reports any error
	e.index++
}

func (e *ednWriter) nemesis(x event) {
	f := &e.Faults[x.fault]
	word := "start"
	if x.ended {
		word = "stop"
	}
	e.line = fmt.Appendf(e.line[:0], "{:index %d, :time %d, :type :info, :process :nemesis, :f :%s-fault%d, :value ", e.index, int64(x.at), word, x.fault+1)
	e.line = append(strconv.AppendQuote(e.line, f.Fault), "}\n"...)
	e.write()
}
