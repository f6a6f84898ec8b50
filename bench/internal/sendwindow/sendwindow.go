// Package sendwindow decides how many requests an open-loop load may have in flight at one node.
//
// Every request in flight needs a session, and opening one takes several times the CPU time of a request
// to a fast system. Without a limit, a backlog therefore slows the system down, which enlarges the backlog,
// until hardly any request completes. A [Window] holds back the requests that would only wait at the node.
//
// That happens in two situations:
//
//   - The node is offered a higher rate than it has sustained so far, and has been falling behind for half a second.
//   - The node has not responded to 1,024 of the requests of the last 50 ms.
//
// The node then gets about twice as many requests in flight as its throughput needs, and at least 64. On a long link,
// that limit can take a few round trips to grow.
package sendwindow

import (
	"cmp"
	"time"
)

// A node that is not overloaded may be sent Burst more requests per Period than it responds to. That is about 20,000 per
// second, a rate at which new sessions take a fraction of one CPU. A slower load is thus not limited, even
// if the node hangs, unless this process is short of CPU time; see [Window.Tick].
const (
	Burst  = 1024
	Period = 50 * time.Millisecond
)

// A node that has become slower looks like one with a queue. So after recheckRounds rounds with a queue, the
// base latency is measured again, under a limit that is slightly less than the node seems to need.
const (
	recheckRounds   = 5
	recheckFraction = 0.8
)

// A Window limits the requests in flight to twice as many as the node needs for its throughput. By Little's
// law, it needs its throughput times its latency without queueing. So the limit doubles for as long as more
// requests do not raise the latency, as on a long link, and stops growing once they only form a queue.
//
// The zero value is ready to use. It is not safe for concurrent use.
type Window struct {
	sent     Ticket // the ticket of the next request
	inFlight int
	limit    int           // 0 while the node needs no more than the floor
	base     time.Duration // the mean latency with the least queueing; 0 if the current round measures it
	queueing int           // consecutive rounds that reached the limit with a latency well above base
	lastTick time.Duration
	period   period
	round    round
	overload overload
}

// A Ticket identifies a request. Tickets are consecutive.
type Ticket uint64

// A period counts the requests that are exempt from the limit.
type period struct {
	elapsed  time.Duration
	first    Ticket
	inFlight int
}

// A round measures the latency of the first requests that are sent under a limit. It waits for all of them,
// because the earliest responses are those of the fastest requests.
type round struct {
	first           Ticket
	size            int
	done, succeeded int
	latency         time.Duration // the sum over the requests that succeeded
	peak            int           // the most requests in flight
	punctual, late  time.Duration // the length of the round, divided as in [Window.Tick]
}

// TickInterval is how often Tick must be called while requests are waiting.
const TickInterval = time.Millisecond

// Tick advances the time. Call it from a goroutine that a timer wakes. Late calls mean that the process has
// no CPU time to spare for more sessions. Their delay does not count towards the period, and a round that
// mostly consists of it does not raise the limit above twice the floor.
func (w *Window) Tick(now time.Duration) {
	if w.sent == 0 { // times may be negative
		w.lastTick = now
	}
	if now <= w.lastTick {
		return
	}
	punctual := min(now-w.lastTick, 2*TickInterval)
	w.period.elapsed += punctual
	w.round.punctual += punctual
	w.round.late += now - w.lastTick - punctual
	floor := w.floor()
	w.overload.advance(now-w.lastTick, w.inFlight)
	w.lastTick = now
	if w.floor() < floor {
		w.fallToFloor()
		w.startRound()
	}
	if w.period.elapsed >= Period {
		w.period = period{first: w.sent}
	}
}

func (w *Window) overloaded() bool { return w.overload.floor > 0 }

// floor is the lowest limit.
func (w *Window) floor() int { return cmp.Or(w.overload.floor, Burst) }

// Offer counts a request that has become due.
func (w *Window) Offer() { w.overload.offered++ }

// Admit reports whether a request may be sent now. If so, the caller must pass its ticket to Done.
func (w *Window) Admit() (Ticket, bool) {
	exempt := !w.overloaded() && w.period.inFlight < Burst
	if w.inFlight >= max(w.limit, w.floor()) && !exempt {
		w.overload.held = true
		return 0, false
	}
	w.inFlight++
	w.period.inFlight++
	w.round.peak = max(w.round.peak, w.inFlight)
	w.sent++
	return w.sent - 1, true
}

// Done ends a request that took the given time since it was sent.
func (w *Window) Done(t Ticket, took time.Duration, succeeded bool) {
	w.inFlight--
	if t >= w.period.first {
		w.period.inFlight--
	}
	if succeeded {
		w.overload.addSuccess(took)
	}
	r := &w.round
	if t < r.first || t >= r.first+Ticket(w.size()) {
		return
	}
	r.done++
	if succeeded {
		r.succeeded++
		r.latency += took
	}
	if r.done == w.size() {
		w.adjust()
		w.startRound()
	}
}

func (w *Window) startRound() { w.round = round{first: w.sent, size: max(w.limit, w.floor())} }

// size is the number of requests in a round.
func (w *Window) size() int { return cmp.Or(w.round.size, Burst) }

// adjust sets the limit from a complete round.
func (w *Window) adjust() {
	r := &w.round
	if r.succeeded == 0 {
		w.fallToFloor()
		return
	}
	if w.queueing == recheckRounds { // the queue was still draining in this round
		w.queueing = 0
		return
	}
	mean := max(1, r.latency/time.Duration(r.succeeded))
	if w.base == 0 || mean < w.base {
		w.base = mean
	}
	needed := float64(min(r.peak, w.size())) * float64(w.base) / float64(mean)
	if r.peak >= w.size() && mean > w.base*3/2 {
		w.queueing++
	} else {
		w.queueing = 0
	}
	if r.late > r.punctual {
		w.limit = min(int(2*needed), max(w.limit, 2*w.floor()))
	} else {
		w.limit = int(2 * needed)
	}
	if w.queueing == recheckRounds {
		w.limit = int(recheckFraction * needed)
		w.base = 0
	}
	if w.limit <= w.floor() {
		w.fallToFloor()
	}
}

// fallToFloor sets the lowest limit, under which the base latency is measured again.
func (w *Window) fallToFloor() {
	w.limit = 0
	w.base = 0
}
