package objects

import (
	"fmt"
	"slices"
	"time"

	"nines/analysis/linear"
	"nines/bench"
)

// Queues checks that the keys which transactions append to and pop from are linearizable FIFO queues
// that start empty. Elements must leave in order, only after being appended, and at most once, and a pop
// may find nothing only if the queue can have been empty during it.
//
// If every operation was answered, these are the only four ways in which a queue can fail (Henzinger,
// Sezgin and Vafeiadis, "Aspect-Oriented Linearizability Proofs", CONCUR 2013, theorem 1). Elements are
// unique, so each pop can be matched to its append. A read of the whole list counts as a pop of each
// element followed by one that finds nothing. It must come after all answered operations, or the verdict
// is [linear.Unknown].
//
// Unanswered appends whose elements were never seen are ignored, which excludes no order. An unanswered
// pop may have removed any element, or none.
func Queues(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h, why := newHistory(samples, records, opts, bench.Append, bench.Pop)
	if why != "" {
		return linear.Result{Verdict: linear.Unknown, Why: why}
	}
	return h.checkKeys("queues", func(ops []op) (*violation, string) {
		q := &queue{h: h}
		if f, unknown := q.collect(ops); f != nil || unknown != "" {
			return f, unknown
		}
		for _, aspect := range []func() *violation{q.checkFIFO, q.checkMissing, q.checkEmptyPops} {
			if f := aspect(); f != nil {
				return f, ""
			}
		}
		return q.checkDrainOrder(ops), ""
	}).Result()
}

// A queue is the history of one queue.
type queue struct {
	h              *history
	all            []element        // in the order in which their appends were sent
	at             map[uint64]int32 // each element's index in all
	empty          []*op            // pops that found nothing
	unansweredPops []*op            // unanswered pops, in send order
	list           *op              // the final read of the whole list, or nil
}

// An element is a value that was appended, or may have been.
type element struct {
	in  *op
	out *op // the pop or final read that returned it, or nil

	// from and to bound the time at which the element was dequeued. The elements of the final read count
	// as dequeued just after that read, one by one.
	from, to time.Duration
}

// collect matches each pop to the append of its element.
func (q *queue) collect(ops []op) (f *violation, unknown string) {
	q.at = make(map[uint64]int32, len(ops)/2)
	for i := range ops {
		o := &ops[i]
		switch {
		case o.kind == bench.Append:
			if _, twice := q.at[o.arg]; twice || o.arg == bench.IdleValue {
				return nil, fmt.Sprintf("its elements are not unique: %s", q.h.describe(o))
			}
			q.at[o.arg] = int32(len(q.all))
			q.all = append(q.all, element{in: o})
		case o.kind != bench.Pop && o.kind != bench.List:
			return nil, fmt.Sprintf("it is not a queue: %s", q.h.describe(o))
		case o.kind == bench.List && q.list != nil && !slices.Equal(o.found.List, q.list.found.List):
			return nil, fmt.Sprintf("two reads of the remaining elements differ: %s, and %s", q.h.describe(q.list), q.h.describe(o))
		case o.kind == bench.List && q.list == nil:
			q.list = o
		}
	}
	if o := q.overlapsFinalRead(ops); o != nil {
		return nil, fmt.Sprintf("it was still in use when the remaining elements were read: %s had not finished when %s began", q.h.describe(o), q.h.describe(q.list))
	}
	for i := range ops {
		o := &ops[i]
		if o.kind != bench.Pop || q.list != nil && o.sent > q.list.done {
			continue
		}
		switch {
		case !o.answered():
			q.unansweredPops = append(q.unansweredPops, o)
		case o.found.Value == bench.IdleValue:
			q.empty = append(q.empty, o)
		default:
			if f := q.take(o, o.found.Value, o.sent, o.done); f != nil {
				return f, ""
			}
		}
	}
	if q.list == nil {
		return nil, ""
	}
	for i, e := range q.list.found.List {
		after := q.list.done + time.Duration(i) + 1
		if f := q.take(q.list, e, after, after); f != nil {
			return f, ""
		}
	}
	return nil, ""
}

// checkDrainOrder looks for elements that one drain (a transaction of pops) returned in the wrong order.
func (q *queue) checkDrainOrder(ops []op) *violation {
	var latest, before *op // the last-sent append among this drain's earlier elements, and the previous pop
	for i := range ops {
		o := &ops[i]
		if o.kind != bench.Pop || !o.answered() || o.found.Value == bench.IdleValue {
			continue
		}
		in := q.all[q.at[o.found.Value]].in
		if before == nil || before.sample != o.sample {
			latest = nil
		}
		if before = o; latest != nil && in.before(latest) {
			return &violation{[]*op{in, latest, o}, fmt.Sprintf("a drain returned the element from %s before the element from %s, which had finished before the other append began", q.h.describe(latest), q.h.describe(in))}
		}
		if latest == nil || in.sent > latest.sent {
			latest = in
		}
	}
	return nil
}

// overlapsFinalRead returns an answered operation that had not finished when the read of the whole list
// began, or nil. On a tie, a read of class final counts as later, because a trial sends it after
// everything else was answered.
func (q *queue) overlapsFinalRead(ops []op) *op {
	for i := range ops {
		o := &ops[i]
		if q.list == nil || o.kind == bench.List || !o.answered() || o.before(q.list) {
			continue
		}
		if o.done > q.list.sent || !q.list.final {
			return o
		}
	}
	return nil
}

// take records that operation o removed an element from the queue.
func (q *queue) take(o *op, value uint64, from, to time.Duration) *violation {
	at, known := q.at[value]
	if !known {
		return q.h.neverAdded(o, value, "appended to this key")
	}
	e := &q.all[at]
	switch {
	case e.out == o:
		return &violation{[]*op{o}, fmt.Sprintf("the element %s appears twice: %s", q.h.Names.Value(value), q.h.describe(o))}
	case e.out != nil:
		return &violation{[]*op{e.in, e.out, o}, fmt.Sprintf("the element %s was dequeued twice: %s, and %s", q.h.Names.Value(value), q.h.describe(e.out), q.h.describe(o))}
	case o.before(e.in):
		return &violation{[]*op{e.in, o}, fmt.Sprintf("the element %s was dequeued before it was appended: %s had finished before %s began", q.h.Names.Value(value), q.h.describe(o), q.h.describe(e.in))}
	}
	e.out, e.from, e.to = o, from, to
	return nil
}

// DurableQueues checks that acknowledged elements survived. Each element acknowledged before the final
// read of its queue was sent must have been returned by a pop or by that read, except that each
// unanswered pop may have removed one. Linearizability implies this property, but DurableQueues reports
// it as data loss. The verdict is [linear.Unknown] if a queue has undequeued acknowledged elements and
// no answered final read. In the result, Ops counts acknowledged elements.
func DurableQueues(samples []bench.Sample, records []bench.TxnRecord, opts linear.Options) linear.Result {
	h, why := newHistory(samples, records, opts, bench.Append, bench.Pop)
	if why != "" {
		return linear.Result{Verdict: linear.Unknown, Why: why}
	}
	acknowledged, lost := 0, []int(nil)
	t := h.checkKeys("queues", func(ops []op) (*violation, string) {
		n, missing, f, unknown := h.lostElements(ops)
		acknowledged += n
		for _, o := range missing {
			lost = append(lost, int(o.sample))
		}
		return f, unknown
	})
	t.Ops, t.Says.Legal = acknowledged, "%d acknowledged elements of %d queues were dequeued or are present at the end"
	r := t.Result()
	r.Lost = lost
	return r
}

// lostElements checks one queue. missing has the appends of the lost elements, without as many of the oldest
// as unanswered pops may have removed.
func (h *history) lostElements(ops []op) (acknowledged int, missing []*op, f *violation, unknown string) {
	seen := map[uint64]bool{} // the elements that were dequeued, or found by the final read
	var list *op
	loose := 0
	for i := range ops {
		switch o := &ops[i]; {
		case o.kind == bench.Pop && o.answered():
			seen[o.found.Value] = true
		case o.kind == bench.Pop:
			loose++
		case o.kind == bench.List && o.final && list == nil:
			list = o
			for _, e := range o.found.List {
				seen[e] = true
			}
		}
	}
	var lost []*op
	for i := range ops {
		o := &ops[i]
		if o.kind != bench.Append || !o.answered() {
			continue
		}
		acknowledged++
		if !seen[o.arg] && (list == nil || o.done <= list.sent) {
			lost = append(lost, o)
		}
	}
	switch {
	case list == nil && len(lost) > 0:
		unknown = fmt.Sprintf("no final read accounts for %d acknowledged elements that were never dequeued", len(lost))
	case len(lost) > loose:
		first := lost[0]
		missing = lost[loose:]
		f = &violation{[]*op{first, list}, fmt.Sprintf("acknowledged elements are lost: the element from %s was returned by no pop, nor by %s",
			h.describe(first), h.describe(list))}
		if len(lost) > 1 {
			f.why += fmt.Sprintf("; %d are missing in total", len(lost))
		}
		if loose > 0 {
			f.why += fmt.Sprintf(", and unanswered pops can have removed at most %d of them", loose)
		}
	}
	return acknowledged, missing, f, unknown
}
