package bench

import (
	"context"
	"time"
)

// A Timeline is the virtual time of a cluster that runs on a single event loop. The load on such a
// cluster runs on the same loop.
type Timeline interface {
	Now() time.Time
	// Go runs fn as a process. A process is like a goroutine, except that others run only while it
	// sleeps or waits for the cluster.
	Go(fn func())
	// Sleep suspends the calling process for d.
	Sleep(d time.Duration)
}

// Timed is a [Cluster] that runs on a [Timeline]. Its clients implement [Asker].
type Timed interface {
	// Play runs fn as a process and returns when fn has returned.
	Play(fn func(Timeline))
}

// An Asker is a [Client] on a [Timeline], which uses callbacks and explicit cancellation.
type Asker interface {
	Client
	// Ask is the non-blocking form of Do. It calls done with the result, possibly before Ask returns.
	Ask(ctx context.Context, op *Op, done func(Reply, error))
	// GiveUp ends the operation in flight after its context has been canceled.
	GiveUp()
}

// play is like run, but uses timeline processes instead of goroutines.
func (r *run) play(timeline Timeline) {
	r.timeline = timeline
	for _, s := range r.closed {
		s.start()
	}
	if len(r.open) > 0 {
		r.generate(timelinePacer{r})
	}
	var sessions sweepQueue
	for r.processes > 0 {
		now := r.now()
		sessions = r.sweeper.take(sessions, now)
		next := sessions.sweep(now, r.abandon/2)
		if r.stopped() {
			sessions.stop()
		}
		timeline.Sleep(max(time.Millisecond, min(next-now, cancelCheck)))
	}
	for _, s := range r.open {
		s.flush()
	}
}

// stop cancels all sessions.
func (q *sweepQueue) stop() {
	for _, e := range *q {
		e.session.cancel()
	}
	*q = nil
}

// start runs fn, which produces samples, in a goroutine or a timeline process.
func (r *run) start(fn func()) {
	if r.timeline == nil {
		r.workers.Go(fn)
		return
	}
	r.processes++
	r.timeline.Go(func() {
		defer func() { r.processes-- }()
		fn()
	})
}

// startWorker starts a new worker. On a timeline, the worker has no goroutine and is driven by
// callbacks.
func (r *run) startWorker(w *worker) {
	if r.timeline == nil {
		r.workers.Go(w.run)
		return
	}
	r.processes++
	w.onDone = func(reply Reply, err error) {
		w.slot.complete(&w.op, w.due, w.sent, &w.sample, reply, err)
		w.finish()
	}
}

// begin sends the worker's operation without blocking.
func (w *worker) begin() {
	w.sent = w.pool.stream.run.now()
	if !w.slot.ensureSession(&w.op, w.due, w.sent, &w.sample) {
		w.finish()
		return
	}
	c := w.slot.session
	c.client.(Asker).Ask(c.ctx, &w.op, w.onDone)
}

// finish records the operation and frees the worker.
func (w *worker) finish() {
	if w.pool.release(w) == stopping {
		w.pool.stream.run.stopWorker(w)
	}
}

// stopWorker stops an idle worker.
func (r *run) stopWorker(w *worker) {
	if r.timeline == nil {
		close(w.wake)
		return
	}
	r.processes--
	w.end()
}

// timelinePacer waits for due times on the timeline.
type timelinePacer struct{ *run }

// Wait implements [Pacer].
func (p timelinePacer) Wait(until time.Duration) time.Duration {
	if d := until - p.now(); d > 0 {
		p.timeline.Sleep(d)
	}
	return p.now()
}

// withGiveUp wraps cancel so that it also calls the client's GiveUp.
func (c *session) withGiveUp(cancel context.CancelFunc) context.CancelFunc {
	return func() {
		cancel()
		if client, ok := c.client.(Asker); ok {
			client.GiveUp()
		}
	}
}
