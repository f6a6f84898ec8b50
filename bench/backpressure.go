package bench

import (
	"time"

	"nines/bench/internal/sendwindow"
)

// admit reports whether a new operation may be sent at once. p.mu must be held.
func (p *pool) admit(now time.Duration) (sendwindow.Ticket, bool) {
	if p.window == nil {
		return 0, true
	}
	p.window.Tick(now)
	p.window.Offer()
	if !p.backlog.empty() {
		return 0, false
	}
	return p.window.Admit()
}

// admitQueued reports whether the backlog has an operation that may be sent. p.mu must be held.
func (p *pool) admitQueued() (sendwindow.Ticket, bool) {
	if p.backlog.empty() || p.stream.run.stopped() {
		return 0, false
	}
	return p.window.Admit()
}

// enqueue adds an operation to the backlog. p.mu must be held.
func (p *pool) enqueue(op *Op, due time.Duration) {
	r := p.stream.run
	p.backlog.push(queuedOp{*op, due, r.now()})
	if !p.draining {
		p.draining = true
		r.workers.Go(p.drain)
	}
}

// drain runs until the backlog is empty. Workers take most operations themselves, when they finish one.
// drain sends those for which the window has grown, and keeps the backlog moving if the node hangs.
func (p *pool) drain() {
	for {
		time.Sleep(sendwindow.TickInterval)
		now := p.stream.run.now()
		for p.dropExpired(now) || p.sendQueued(now) {
		}
		if p.stopDrainingIfEmpty() {
			return
		}
	}
}

// dropExpired drops the oldest operation if half of its timeout has passed, and reports whether it did.
// Otherwise a lasting overload would send every operation just before its timeout, and none would succeed.
func (p *pool) dropExpired(now time.Duration) bool {
	r := p.stream.run
	p.mu.Lock()
	if p.backlog.empty() || now-p.backlog.first().due < r.abandon/2 && !r.stopped() {
		p.mu.Unlock()
		return false
	}
	q := p.backlog.pop()
	s := p.stream.droppedSample(&q.op, q.due, p.node)
	s.Queued = r.now() - q.since
	p.expired.due(q.due).Dropped++
	full := p.samples.add(r, &s)
	p.mu.Unlock()
	p.stream.finished(p.node)
	r.submit(full)
	return true
}

// sendQueued sends the oldest operation if the window has room, and reports whether it did.
func (p *pool) sendQueued(now time.Duration) bool {
	p.mu.Lock()
	p.window.Tick(now)
	ticket, ok := p.admitQueued()
	if !ok {
		p.mu.Unlock()
		return false
	}
	q := p.backlog.pop()
	w := p.takeFree()
	p.mu.Unlock()
	p.hand(w, q, ticket).start()
	return true
}

func (p *pool) stopDrainingIfEmpty() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.draining = !p.backlog.empty()
	p.stopFreeIfDone()
	return !p.draining
}
