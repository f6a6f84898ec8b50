package eventloop

import (
	"sync"
	"time"
)

// A Stagger gives each microsecond to at most one node, so that the nodes of a cluster are not woken at the same
// instant of virtual time. The zero value is ready for use.
//
// Real machines never start, or receive a broadcast, in the same nanosecond. In virtual time they do, so nodes that
// seed a generator from the clock would draw the same timeouts, and split every vote.
//
// No two nodes of an outside system or a Go service receive a message in the same microsecond. Neither do the nodes of
// an outside system start, get a request or leave a disk stall together. A node waits at most 1 µs for each other node.
// A system with an event loop is not delayed.
type Stagger struct {
	mu   sync.Mutex
	last int64 // the latest microsecond that was given away, in Unix time
}

// A Turn is the access of one node to a schedule. A nil Turn never waits.
type Turn struct {
	schedule *Stagger
	latest   int64 // the latest microsecond that the node was given
}

// NewTurn adds a node. It returns nil if the schedule is nil.
func (s *Stagger) NewTurn() *Turn {
	if s == nil {
		return nil
	}
	return &Turn{schedule: s}
}

// Reserve returns the time until a microsecond of the node. A node holds at most one, so that time is shorter than one
// microsecond for each node.
func (t *Turn) Reserve() time.Duration {
	if t == nil {
		return 0
	}
	s := t.schedule
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if t.latest < now.UnixMicro() {
		s.last = max(s.last+1, now.UnixMicro())
		t.latest = s.last
	}
	return max(0, time.UnixMicro(t.latest).Sub(now))
}

// Await sleeps until a microsecond of the node.
func (t *Turn) Await() { time.Sleep(t.Reserve()) }
