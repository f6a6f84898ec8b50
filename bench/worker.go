package bench

import (
	"time"

	"nines/bench/internal/sendwindow"
)

// A worker performs operations on one node, opening a new session whenever the previous one is retired.
type worker struct {
	pool   *pool
	slot   slot
	op     Op
	due    time.Duration
	sent   time.Duration
	queued time.Duration // when op entered the backlog, or Never
	ticket sendwindow.Ticket
	sample Sample
	wake   chan struct{}      // signals that op and due are set; closed to stop the worker
	onDone func(Reply, error) // completion callback, used instead of wake on a Timeline
	busy   bool               // an operation is in flight
}

// start sends the assigned operation without waiting for it. It does nothing if w is nil.
func (w *worker) start() {
	switch {
	case w == nil:
	case w.pool.stream.run.timeline != nil:
		w.begin()
	default:
		w.wake <- struct{}{}
	}
}

// performHere performs the assigned operation in the calling goroutine, while the worker's own goroutine
// sleeps. It does nothing if w is nil.
func (w *worker) performHere() {
	if w == nil {
		return
	}
	again := false
	defer func() {
		if !again {
			close(w.wake)
		}
	}()
	defer w.pool.stream.run.recovered("a session")
	again = w.perform()
}

func (w *worker) run() {
	defer w.end()
	defer w.pool.stream.run.recovered("a session")
	for range w.wake {
		if !w.perform() {
			return
		}
	}
}

// perform runs the worker's operation, and then those that it takes from the backlog. It reports whether
// the worker should continue.
func (w *worker) perform() bool {
	for {
		w.sent = w.pool.stream.run.now()
		w.busy = true
		w.slot.perform(&w.op, w.due, w.sent, &w.sample)
		w.busy = false
		if state := w.pool.release(w); state != assigned {
			return state == idle
		}
	}
}

func (w *worker) end() {
	if w.busy {
		w.slot.recordPanic(&w.op, w.due, w.sent, &w.sample)
		w.pool.discard(w)
	}
	w.slot.retire()
}
