package history

import (
	"strconv"

	"nines/bench"
	"nines/results/history/internal/edn"
)

// A step is a named Jepsen operation that becomes a transaction of one micro-operation. Its value is for
// a single object or, as a jepsen.independent tuple, for one of many keys.
//
//	:add      n            adds to a counter; :found is the previous value
//	:enqueue  v
//	:dequeue  nil, then v  on an empty queue, a :fail; the check includes it if its :found is nil
//	:drain    nil, then [v …]
type step struct {
	f      string
	kind   bench.Kind
	object bench.Object
}

const (
	add       = "add"
	broadcast = "broadcast" // Maelstrom's name for an add to a set
	enqueue   = "enqueue"
	dequeue   = "dequeue"
	drain     = "drain"
)

var steps = []step{
	{add, bench.Add, bench.Counters},
	{enqueue, bench.Append, bench.Queues},
	{dequeue, bench.Pop, bench.Queues},
	{drain, bench.List, bench.Queues},
}

// stepOf returns the step with the given :f, or nil.
func stepOf(f string) *step {
	for i := range steps {
		if steps[i].f == f {
			return &steps[i]
		}
	}
	return nil
}

// stepForTxn returns the step that a transaction corresponds to, or nil.
func stepForTxn(o bench.Object, t *bench.Txn) *step {
	if len(t.Micros) != 1 {
		return nil
	}
	for i := range steps {
		if steps[i].object == o && steps[i].kind == t.Micros[0].Kind {
			return &steps[i]
		}
	}
	return nil
}

// parseStep converts the invocation of a step into a transaction.
func (j *jepsen) parseStep(s *bench.Sample, as *step, v *edn.Value) (err error) {
	if err := j.setObject(as.object); err != nil {
		return valueErrorf(v, "%v", err)
	}
	m := bench.Micro{Kind: as.kind}
	if v.Sequence() {
		if len(v.Items) != 2 {
			return valueErrorf(v, "%s of %d items is not a valid :%s value: want a value or [key value]", v.Kind, len(v.Items), as.f)
		}
		m.Key, v = j.keys.id(scalar(&v.Items[0])), &v.Items[1]
	}
	switch as.kind {
	case bench.Add:
		if m.Arg, err = parseInteger(v); err != nil && v.Kind != edn.Nil && v.Kind != edn.Number { // not a number, so a set element
			j.sets, m.Kind, m.Arg, err = true, bench.Append, j.element(j.typed(v), true), nil
		}
		if err != nil {
			return valueErrorf(v, "%v", err)
		}
	case bench.Append:
		m.Arg = j.writtenValue(j.typed(v))
	}
	j.addTxn(s, &bench.Txn{Micros: []bench.Micro{m}})
	return nil
}

// parseStepResult parses the result of a step. An add need not have one.
func (j *jepsen) parseStepResult(m *bench.Micro, v, found *edn.Value) (r *bench.TxnReply, err error) {
	f := bench.Found{}
	switch m.Kind {
	case bench.Add:
		if found == nil {
			return nil, nil
		}
		if f.Value, err = parseInteger(found); err != nil {
			return nil, valueErrorf(found, "%v", err)
		}
	case bench.Pop:
		if found != nil {
			v = found
		}
		f.Value = j.value(j.typed(v))
	case bench.List:
		if v.Kind == edn.Keyword && meaningOf(v) == queueEmpty { // older tests list the elements as dequeues
			break
		}
		if !v.Sequence() {
			return nil, valueErrorf(v, "%s is not a valid :drain result: want [value …] or [key [value …]]", describeValue(v))
		}
		f.List = j.elements(v)
	}
	return &bench.TxnReply{Found: []bench.Found{f}}, nil
}

// extraResult returns the :found field: a result that does not fit in the operation's :value. failed
// means that the operation had no effect, or cannot have had one.
func (e *ednWriter) extraResult(s *bench.Sample) (found []byte, failed bool) {
	if bench.IsMismatch(s) {
		return nil, true
	}
	if s.Kind == bench.CAS && s.Outcome == bench.OK && s.Result != s.Expect {
		return e.formatter().value(nil, s.Result), true
	}
	r := e.txns[s.TxnID()]
	if s.Kind != bench.Transact || stepForTxn(e.object(s), r.Txn) == nil {
		return nil, false
	}
	kind := r.Txn.Micros[0].Kind
	switch {
	case s.Outcome != bench.OK:
		return nil, kind == bench.List // a drain only reads, and Jepsen does not accept an :info for it
	case kind == bench.Add:
		return strconv.AppendInt(nil, int64(r.Reply.Found[0].Value), 10), false
	case kind == bench.Pop && r.Reply.Found[0].Value == bench.IdleValue:
		return []byte("nil"), true
	}
	return nil, false
}

// step writes the :value of a step. r is nil if its result is unknown.
func (p ednFormatter) step(b []byte, m *bench.Micro, r *bench.TxnReply) []byte {
	b = append(p.key(append(b, '['), m.Key), ' ')
	switch m.Kind {
	case bench.Add:
		b = strconv.AppendInt(b, int64(m.Arg), 10)
	case bench.Append:
		b = p.value(b, m.Arg)
	default:
		b = p.found(b, m, r, 0)
	}
	return append(b, ']')
}
