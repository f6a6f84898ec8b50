package link

import (
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// link is one direction between two nodes.
type link struct {
	f        *Fabric
	from, to *node
	base     time.Duration // delay from the profile

	// slowPath is true if the link has a delay or a fault. pending counts the in-order messages that are
	// queued and not yet delivered or dropped.
	slowPath        atomic.Bool
	pending         atomic.Int64
	messages, bytes atomic.Uint64

	// Guarded by Fabric.mu:
	rand      *rand.Rand
	faults    []*activeFault
	clogged   bool      // delivery is suspended
	queue     ring      // in-order messages, oldest first
	late      lateQueue // messages held back for reordering
	heapIndex int       // index in Fabric.due, or -1
	sent      uint64    // messages sent on the slow path
	passed    uint64    // the highest message number delivered
	streams   []*stream // see tcp.go
	hadFault  bool      // with Config.TCP: either direction has had a fault, so a stream may be recovering
}

// A message is a payload in flight.
type message struct {
	due     time.Duration // since Fabric.start
	to      *Endpoint     // nil means whichever endpoint is attached on arrival
	payload any
	size    int
	number  uint64 // sequence number on the slow path
}

// Connected marks a payload that is tied to its connection. Even if a fault holds it back, it never
// reaches a later endpoint with the receiver's name.
type Connected interface{ OverConnection() }

// An Appender is a payload that reports whether it carries log entries or a snapshot. A fault can drop
// only such messages. Other payloads are assumed to carry none.
type Appender interface{ Appends() bool }

func appends(payload any) bool {
	a, tells := payload.(Appender)
	return tells && a.Appends()
}

// A delivery is a message that is due. An in-order message counts as pending until its handler has
// returned.
type delivery struct {
	message
	inOrder bool
}

// sendSlow sends over a link that has a delay, a fault or messages in flight.
func (l *link) sendSlow(e *Endpoint, payload any, size int) {
	f := l.f
	f.mu.Lock()
	if l.hadFault && l.sendTCP(e, payload, size) {
		f.mu.Unlock()
		return
	}
	to := l.to.attached.Load()
	fate := l.applyFaults(payload, size)
	if fate.copies == 0 || f.closed || !e.live() {
		f.mu.Unlock()
		return
	}
	l.sent++
	m := message{due: f.now() + fate.delay, to: to, payload: payload, size: size, number: l.sent}
	direct, wake := 0, false
	for range fate.copies {
		by, late := l.holdBack()
		switch {
		case late == 0 && to == nil: // the receiver is detached
		case late == 0 && fate.delay == 0 && !l.clogged && l.pending.Load() == 0:
			l.passed = m.number
			direct++
		case l.inFlight() >= f.queue:
			f.overflow++
		case late > 0:
			held := m
			held.due += late
			if _, connected := payload.(Connected); !connected {
				held.to = nil
			} else if to == nil {
				continue
			}
			l.late.push(lateMessage{held, by})
			wake = f.reschedule(l) || wake
		default:
			l.pending.Add(1)
			l.queue.push(m)
			wake = l.queue.len() == 1 && f.reschedule(l) || wake
		}
	}
	f.mu.Unlock()
	if wake {
		f.waiter.wake()
	}
	for range direct {
		to.receive(e.node.name, payload, size)
	}
}

// inFlight is how many messages are in flight.
func (l *link) inFlight() int { return l.queue.len() + l.late.len() }

// first returns when the next message is due, and whether it is a held-back one.
func (l *link) first() (due time.Duration, late bool) {
	switch {
	case l.late.len() == 0:
		return l.queue.head().due, false
	case l.queue.len() == 0 || l.late.head().due < l.queue.head().due:
		return l.late.head().due, true
	default:
		return l.queue.head().due, false
	}
}

// take dequeues the next message. If it was overtaken, it counts as reordered for the fault that held it
// back. f.mu must be held.
func (l *link) take() delivery {
	if _, late := l.first(); late {
		s := l.late.pop()
		if s.number < l.passed {
			s.by.stats.Reordered++
		}
		l.passed = max(l.passed, s.number)
		if s.to == nil {
			s.to = l.to.attached.Load()
		}
		return delivery{s.message, false}
	}
	m := l.queue.pop()
	l.passed = max(l.passed, m.number)
	return delivery{m, true}
}

// purge drops all messages in flight and returns their number. f.mu must be held.
func (l *link) purge() (lost int) {
	lost = l.inFlight()
	l.late = lateQueue{}
	l.dropQueued()
	return lost
}

// dropQueued drops the in-order messages, but not the held-back ones. f.mu must be held.
func (l *link) dropQueued() {
	l.pending.Add(-int64(l.queue.len()))
	l.queue = ring{}
	l.closeStreams()
	l.f.reschedule(l)
}
