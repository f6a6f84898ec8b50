package eventloop

import "time"

// A Timer is a reusable timer that calls a function on the loop. Trigger and Stop do nothing on a nil
// Timer.
type Timer struct {
	loop  *state
	group *Group // nil if the timer cannot be suspended
	fire  func()
	index int // index in the queue, or stopped or held
}

// The states of a timer that is not in the queue.
const (
	stopped = -1
	held    = -2 // it came due while its group was suspended
)

// NewTimer returns a timer that is stopped. fn must not block.
func (l *Loop) NewTimer(fn func()) *Timer {
	l.timers.Add(1)
	return &Timer{loop: l.state, group: l.group, fire: fn, index: stopped}
}

// Timers returns the number of timers that have been created.
func (l *Loop) Timers() uint64 { return l.timers.Load() }

// Reset sets the timer to fire after d, replacing any earlier setting.
func (t *Timer) Reset(d time.Duration) {
	l := t.loop
	l.seq++
	e := entry{at: l.now + max(0, d), seq: l.seq, timer: t}
	if t.index < 0 {
		l.queue = append(l.queue, e)
		l.queue.up(len(l.queue)-1, e)
		return
	}
	l.queue.put(t.index, e)
}

// Trigger makes the timer fire now, after the events that are already due.
func (t *Timer) Trigger() {
	if t != nil && (t.index < 0 || t.loop.queue[t.index].at > t.loop.now) {
		t.Reset(0)
	}
}

// TriggerOnClose triggers the timer when a function passed to [Loop.Update] has closed done.
func (t *Timer) TriggerOnClose(done <-chan struct{}) {
	t.loop.watched = append(t.loop.watched, watchedChannel{done, t})
}

type watchedChannel struct {
	done  <-chan struct{}
	timer *Timer
}

// Stop cancels the timer.
func (t *Timer) Stop() {
	if t == nil {
		return
	}
	if t.index >= 0 {
		t.loop.queue.remove(t.index)
	}
	t.index = stopped
}

// queue is a min-heap of the timers that are set. Timers for the same time fire in the order in which
// they were set.
type queue []entry

type entry struct {
	at    time.Duration
	seq   uint64
	timer *Timer
}

func (e *entry) before(o *entry) bool { return e.at < o.at || e.at == o.at && e.seq < o.seq }

// pop removes and returns the earliest entry.
func (q *queue) pop() entry {
	e := (*q)[0]
	q.remove(0)
	return e
}

func (q *queue) remove(i int) {
	old := *q
	old[i].timer.index = stopped
	last := len(old) - 1
	e := old[last]
	old[last] = entry{}
	*q = old[:last]
	if i < last {
		q.put(i, e)
	}
}

// put replaces the entry at i with e and restores the heap order.
func (q queue) put(i int, e entry) {
	if i > 0 && e.before(&q[(i-1)/2]) {
		q.up(i, e)
	} else {
		q.down(i, e)
	}
}

func (q queue) up(i int, e entry) {
	for i > 0 {
		parent := (i - 1) / 2
		if !e.before(&q[parent]) {
			break
		}
		q.set(i, q[parent])
		i = parent
	}
	q.set(i, e)
}

func (q queue) down(i int, e entry) {
	for {
		child := 2*i + 1
		if child >= len(q) {
			break
		}
		if right := child + 1; right < len(q) && q[right].before(&q[child]) {
			child = right
		}
		if !q[child].before(&e) {
			break
		}
		q.set(i, q[child])
		i = child
	}
	q.set(i, e)
}

func (q queue) set(i int, e entry) {
	q[i] = e
	e.timer.index = i
}
