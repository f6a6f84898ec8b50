package objects

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// dequeued returns the elements that are known to have been dequeued.
func (q *queue) dequeued() []*element {
	var out []*element
	for i := range q.all {
		if e := &q.all[i]; e.out != nil {
			out = append(out, e)
		}
	}
	return out
}

// checkFIFO looks for two elements that were dequeued in the opposite order of their appends. It visits
// the elements in the order in which their appends were sent, and tracks the last-dequeued element among
// those whose appends had already finished.
func (q *queue) checkFIFO() *violation {
	elements := q.dequeued() // sorted by the send time of their appends
	done := slices.Clone(elements)
	slices.SortStableFunc(done, func(a, b *element) int { return cmp.Compare(a.in.done, b.in.done) })
	var last *element
	for _, b := range elements {
		for len(done) > 0 && done[0].in.before(b.in) {
			if last == nil || done[0].from > last.from {
				last = done[0]
			}
			done = done[1:]
		}
		if last != nil && b.to < last.from {
			return q.reordered(last, b)
		}
	}
	return nil
}

// reordered explains that b overtook a.
func (q *queue) reordered(a, b *element) *violation {
	h := q.h
	return &violation{[]*op{a.in, b.in, a.out, b.out}, fmt.Sprintf("the element %s was appended before %s but dequeued after it: %s had finished before %s began; and %s before %s",
		h.Names.Value(a.in.arg), h.Names.Value(b.in.arg), h.describe(a.in), h.describe(b.in), h.describe(b.out), h.describe(a.out))}
}

// overdue returns one of the elements that had to be gone at t, and that no pop sent by t removed. Its out is
// nil unless the whole history dequeues it later. There must be more appends than unanswered pops sent by t.
func (q *queue) overdue(appends []*op, t time.Duration) *element {
	removals := q.h.laterRemovals(appends[0].key)
	at := slices.IndexFunc(appends, func(in *op) bool { return removals[in.arg] == nil || removals[in.arg].sent > t })
	in := appends[max(at, 0)] // a pop that returned a whole list can account for all of them
	return &element{in: in, out: removals[in.arg]}
}

// fate says that an overdue element was not dequeued in time.
func (q *queue) fate(e *element) string {
	if e.out == nil {
		return "was never dequeued"
	}
	return "was not dequeued until " + q.h.describe(e.out)
}

// excess gives the counts which show that unanswered pops cannot explain the overdue elements.
func excess(elements, pops int) string {
	return fmt.Sprintf("(elements that had to be gone by then: %d; unanswered pops that may have removed one: %d)", elements, pops)
}

// neverDequeued returns the acknowledged appends whose elements no known operation removed, ordered by
// finish time.
func (q *queue) neverDequeued() []*op {
	var out []*op
	for i := range q.all {
		if e := &q.all[i]; e.out == nil && e.in.answered() {
			out = append(out, e.in)
		}
	}
	slices.SortStableFunc(out, func(a, b *op) int { return cmp.Compare(a.done, b.done) })
	return out
}

// doneBefore counts the operations that finished before t. ops must be ordered by finish time.
func doneBefore(ops []*op, t time.Duration) int {
	n, _ := slices.BinarySearchFunc(ops, t, func(o *op, t time.Duration) int { return cmp.Compare(o.done, t) })
	return n
}

// sentUntil counts the operations that were sent at or before t. ops must be ordered by send time.
func sentUntil(ops []*op, t time.Duration) int {
	n, _ := slices.BinarySearchFunc(ops, t+1, func(o *op, t time.Duration) int { return cmp.Compare(o.sent, t) })
	return n
}

// checkMissing looks for more elements that must have left the queue, without a known pop, than
// unanswered pops can account for.
//
// Such an element must be gone at time t if an element appended strictly after it was dequeued by t, if
// the remaining elements were read by t, or if a pop found the queue empty at t. The elements that must
// be gone at t are thus always those whose appends finished before some time. An unanswered pop sent by
// t has no end, so it can have removed any of them. A valid assignment therefore exists if and only if,
// at every t, there are at least as many such pops as such elements (Hall's theorem for nested sets),
// and none of these elements was behind one that the final read found (see [queue.checkMissingBehind]).
// Pops that found the queue empty are handled by [queue.checkEmptyPops].
func (q *queue) checkMissing() *violation {
	stayed := q.neverDequeued()
	if len(stayed) == 0 {
		return nil
	}
	taken := q.dequeued()
	slices.SortStableFunc(taken, func(a, b *element) int { return cmp.Compare(a.to, b.to) })
	var latest *element // among the elements dequeued so far, the one whose append was sent last
	for _, e := range taken {
		if latest == nil || e.in.sent > latest.in.sent {
			latest = e
		}
		must, can := doneBefore(stayed, latest.in.sent), sentUntil(q.unansweredPops, e.to)
		if must <= can {
			continue
		}
		passed := q.overdue(stayed[:must], e.to)
		if passed.out != nil {
			return q.reordered(passed, latest)
		}
		return &violation{[]*op{passed.in, latest.in, latest.out}, fmt.Sprintf("the element from %s was never dequeued, although %s came after it and was dequeued: %s %s",
			q.h.describe(passed.in), q.h.describe(latest.in), q.h.describe(latest.out), excess(must, can))}
	}
	if q.list == nil {
		return nil
	}
	if f := q.checkMissingBehind(stayed); f != nil {
		return f
	}
	if len(stayed) > len(q.unansweredPops) {
		e := q.overdue(stayed, q.list.done)
		return &violation{[]*op{e.in, q.list}, fmt.Sprintf("the element from %s %s, and is missing from %s %s",
			q.h.describe(e.in), q.fate(e), q.h.describe(q.list), excess(len(stayed), len(q.unansweredPops)))}
	}
	return nil
}

// checkMissingBehind looks for an element that is missing from the final read although it was appended
// after one that is present. Any pop would have had to remove the earlier one first.
func (q *queue) checkMissingBehind(stayed []*op) *violation {
	var first *op // among the elements still present, the append that finished first
	for _, e := range q.list.found.List {
		if in := q.all[q.at[e]].in; first == nil || in.done < first.done {
			first = in
		}
	}
	for _, o := range stayed {
		if first != nil && first.before(o) {
			return &violation{[]*op{first, o, q.list}, fmt.Sprintf("the element from %s is missing at the end, although the earlier element from %s is still present: %s",
				q.h.describe(o), q.h.describe(first), q.h.describe(q.list))}
		}
	}
	return nil
}

// checkEmptyPops looks for a pop that found the queue empty although it cannot have been empty at any
// time during the pop.
//
// A dequeued element was certainly present in the open interval between the end of its append and the
// start of its pop. Any other acknowledged element was present from the end of its append, unless an
// unanswered pop removed it. The queue may have been empty at t if no interval of the first kind
// contains t, and enough unanswered pops had been sent by t to remove all elements of the second kind.
func (q *queue) checkEmptyPops() *violation {
	if len(q.empty) == 0 {
		return nil
	}
	s := q.spans()
	free := make([]int, len(s.instants)+1) // prefix counts of the instants at which the queue may have been empty
	for i, t := range s.instants {
		free[i+1] = free[i]
		if s.free(t) {
			free[i+1]++
		}
	}
	for _, o := range q.empty {
		first, _ := slices.BinarySearch(s.instants, o.sent)
		after, _ := slices.BinarySearch(s.instants, o.done+1)
		if free[after] == free[first] {
			return s.occupied(o)
		}
	}
	return nil
}

// spans holds the intervals in which elements were certainly in the queue.
type spans struct {
	*queue
	stays []*op
	// The sorted start times and end times of the intervals in which dequeued elements were certainly in
	// the queue.
	starts, stops []time.Duration
	// instants are the times at which the state changes or an empty pop begins or ends. The queue can be
	// empty between two of them only if it can be empty at the later one.
	instants []time.Duration
}

func (q *queue) spans() *spans {
	s := &spans{queue: q, stays: q.neverDequeued()}
	for _, e := range q.dequeued() {
		if e.in.done < e.from {
			s.starts, s.stops = append(s.starts, e.in.done), append(s.stops, e.from)
		}
	}
	slices.Sort(s.starts)
	slices.Sort(s.stops)
	s.instants = slices.Concat(s.starts, s.stops)
	for _, ops := range [][]*op{s.stays, q.unansweredPops, q.empty} {
		for _, o := range ops {
			s.instants = append(s.instants, o.sent, o.done)
		}
	}
	slices.Sort(s.instants)
	s.instants = slices.Compact(s.instants)
	return s
}

// free reports whether the queue may have been empty at t.
func (s *spans) free(t time.Duration) bool {
	began, _ := slices.BinarySearch(s.starts, t)
	ended, _ := slices.BinarySearch(s.stops, t+1)
	return began == ended && doneBefore(s.stays, t) <= sentUntil(s.unansweredPops, t)
}

// occupied explains why the queue was not empty during o, with a chain of elements whose presence
// overlaps.
func (s *spans) occupied(o *op) *violation {
	f := &violation{ops: []*op{o}, why: fmt.Sprintf("%s, although the queue was never empty during it", s.h.describe(o))}
	for t := o.sent; t <= o.done; {
		var next *element
		for _, e := range s.dequeued() {
			if e.in.done < t && e.from > t && (next == nil || e.from > next.from) {
				next = e
			}
		}
		if next == nil { // an element that was never dequeued
			must := doneBefore(s.stays, t)
			e := s.overdue(s.stays[:max(must, 1)], t)
			f.ops = append(f.ops, e.in)
			f.why += fmt.Sprintf(": it held the element from %s, which %s %s", s.h.describe(e.in), s.fate(e), excess(must, sentUntil(s.unansweredPops, t)))
			return f
		}
		f.ops = append(f.ops, next.in, next.out)
		if len(f.ops) <= 7 {
			f.why += fmt.Sprintf(": it held the element from %s until %s", s.h.describe(next.in), s.h.describe(next.out))
		}
		t = next.from
	}
	return f
}
