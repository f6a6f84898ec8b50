package link

import (
	"container/heap"
	"time"
)

// deliver delivers delayed messages when they are due, until Close.
func (f *Fabric) deliver() {
	defer close(f.done)
	defer f.waiter.close()
	for f.deliverDue() {
	}
}

// deliverDue delivers all due messages and then waits. It returns false once the fabric is closed.
func (f *Fabric) deliverDue() bool {
	for {
		l, m, wait := f.next()
		switch {
		case l != nil:
			m.handOver(l.from.name)
			if m.inOrder {
				l.pending.Add(-1)
			}
		case wait == 0:
			return false
		default:
			f.waiter.wait(wait)
			return true
		}
	}
}

// handOver calls the receiver's handler.
func (m *message) handOver(from string) {
	segments, ok := m.payload.(batch)
	if !ok {
		m.to.receive(from, m.payload, m.size)
	}
	for _, g := range segments {
		m.to.receive(from, g.payload, g.size)
	}
}

// forever makes a waiter wait until it is woken.
const forever time.Duration = 1<<63 - 1

// next dequeues a due message, or returns how long to wait for one. The wait is 0 if the fabric is
// closed.
func (f *Fabric) next() (*link, delivery, time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sleep = 0
	for {
		if f.closed {
			return nil, delivery{}, 0
		}
		if len(f.due) == 0 {
			f.sleep = forever
			return nil, delivery{}, forever
		}
		l := f.due[0]
		now := f.now()
		if at, _ := l.first(); at > now {
			f.sleep = at
			return nil, delivery{}, at - now
		}
		if l == f.timers {
			timer := l.late.pop()
			f.reschedule(l)
			timer.payload.(*stream).onWakeUp(timer.due)
			continue
		}
		m := l.take()
		f.reschedule(l)
		if l.cutNow(m.payload) || m.to == nil || !receiveTCP(&m.message) {
			if m.inOrder {
				l.pending.Add(-1)
			}
			continue
		}
		return l, m, 0
	}
}

// reschedule updates l's position in f.due after its queue or clog state changed. It reports whether the
// delivery goroutine must be woken. f.mu must be held.
func (f *Fabric) reschedule(l *link) (wake bool) {
	waits := l.inFlight() > 0 && !l.clogged
	switch {
	case !waits && l.heapIndex >= 0:
		heap.Remove(&f.due, l.heapIndex)
	case waits && l.heapIndex < 0:
		heap.Push(&f.due, l)
	case waits:
		heap.Fix(&f.due, l.heapIndex)
	}
	if !waits {
		return false
	}
	due, _ := l.first()
	if wake = due < f.sleep; wake {
		f.sleep = 0 // one wake-up is enough
	}
	return wake
}

// dueHeap orders links by when their first message is due.
type dueHeap []*link

func (h dueHeap) Len() int { return len(h) }
func (h dueHeap) Less(i, j int) bool {
	a, _ := h[i].first()
	b, _ := h[j].first()
	return a < b
}
func (h dueHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}
func (h *dueHeap) Push(x any) {
	l := x.(*link)
	l.heapIndex = len(*h)
	*h = append(*h, l)
}
func (h *dueHeap) Pop() any {
	l := (*h)[len(*h)-1]
	(*h)[len(*h)-1] = nil
	*h = (*h)[:len(*h)-1]
	l.heapIndex = -1
	return l
}
