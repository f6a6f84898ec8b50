package bench

import (
	"sync"
	"time"

	"nines/bench/internal/sendwindow"
)

// A pool holds the workers of one stream for one node. It grows when an operation is sent while all
// workers are busy, and never shrinks.
type pool struct {
	stream *openStream
	node   int

	mu       sync.Mutex
	free     []*worker          // a stack: the most recently used worker is reused first
	samples  sampleBuffer       // shared by the pool's workers, so that thousands of sessions do not need a chunk each
	window   *sendwindow.Window // nil without [Open.Backpressure]
	backlog  backlog
	draining bool    // a goroutine runs drain
	expired  counter // operations that were dropped from the backlog
	closed   bool
}

// assign gives op to a worker. It returns nil if op has to wait in the backlog.
func (p *pool) assign(op *Op, due, now time.Duration) *worker {
	p.mu.Lock()
	ticket, admitted := p.admit(now)
	if !admitted {
		p.enqueue(op, due)
		p.mu.Unlock()
		return nil
	}
	w := p.takeFree()
	p.mu.Unlock()
	return p.hand(w, queuedOp{*op, due, Never}, ticket)
}

// takeFree returns a free worker, or nil. p.mu must be held.
func (p *pool) takeFree() *worker {
	last := len(p.free) - 1
	if last < 0 {
		return nil
	}
	w := p.free[last]
	p.free = p.free[:last]
	return w
}

// hand gives an operation to w, or to a new worker if w is nil.
func (p *pool) hand(w *worker, q queuedOp, ticket sendwindow.Ticket) *worker {
	if w == nil {
		s := p.stream
		w = &worker{pool: p, wake: make(chan struct{}, 1)}
		w.slot = newSlot(s.run, &s.count, s.cfg.Class, s.cfg.Source, s.cfg.Dialer, p.node)
		s.run.startWorker(w)
	}
	w.op = q.op
	w.due = q.due
	w.queued = q.since
	w.ticket = ticket
	return w
}

// A workerState is what a worker does after an operation.
type workerState int

const (
	idle     workerState = iota // it is in the free list
	assigned                    // it has another operation
	stopping                    // the pool is closed
)

// release records w's sample, and decides what w does next.
func (p *pool) release(w *worker) workerState {
	p.stream.finished(p.node)
	p.mu.Lock()
	full := p.complete(w)
	state := stopping
	if ticket, ok := p.admitQueued(); ok {
		p.hand(w, p.backlog.pop(), ticket)
		state = assigned
	} else if !p.closed || p.draining {
		p.free = append(p.free, w)
		state = idle
	}
	p.mu.Unlock()
	p.stream.run.submit(full)
	return state
}

// discard records the sample of a worker that cannot be used again.
func (p *pool) discard(w *worker) {
	p.stream.finished(p.node)
	p.mu.Lock()
	full := p.complete(w)
	p.mu.Unlock()
	p.stream.run.submit(full)
}

// complete ends w's operation, and returns the chunk if it is full. p.mu must be held.
func (p *pool) complete(w *worker) (full *chunk) {
	s := &w.sample
	if w.queued != Never {
		s.Queued = w.sent - w.queued
	}
	if p.window != nil {
		p.window.Done(w.ticket, s.Done-s.Sent, s.Outcome == OK)
	}
	return p.samples.add(p.stream.run, s)
}

func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	p.stopFreeIfDone()
}

// stopFreeIfDone stops the free workers if no operation will need them. p.mu must be held.
func (p *pool) stopFreeIfDone() {
	if !p.closed || p.draining {
		return
	}
	for _, w := range p.free {
		p.stream.run.stopWorker(w)
	}
	p.free = nil
}
