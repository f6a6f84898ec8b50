package eventloop

import (
	"cmp"
	"slices"
	"sync"
)

// A sequencer releases goroutines one at a time, in the order of their keys. The runtime wakes
// goroutines whose timers expire at the same instant of a bubble in random order, and without a sequencer
// that order would decide, for example, which of two nodes restarts first.
type sequencer struct {
	idle func() // blocks until all other goroutines of the bubble are blocked; nil disables the sequencer

	mu      sync.Mutex
	waiting []*ticket // only the first ticket's goroutine calls idle, which allows one caller at a time
}

// A ticket represents a goroutine that waits for the sequencer to release it.
type ticket struct {
	key      string
	released chan bool // receives true on release, or false when this ticket reaches the head of the list
}

// wait returns when all other goroutines are blocked and none of them waits here with a smaller key.
func (s *sequencer) wait(key string) {
	if s.idle == nil {
		return
	}
	own := &ticket{key, make(chan bool, 1)}
	s.mu.Lock()
	s.waiting = append(s.waiting, own)
	first := len(s.waiting) == 1
	s.mu.Unlock()
	if !first && <-own.released {
		return
	}
	for {
		s.idle()
		if s.releaseNext() == own {
			return
		}
	}
}

// releaseNext releases and returns the ticket with the smallest key.
func (s *sequencer) releaseNext() *ticket {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := slices.MinFunc(s.waiting, func(a, b *ticket) int { return cmp.Compare(a.key, b.key) })
	i := slices.Index(s.waiting, next)
	s.waiting = slices.Delete(s.waiting, i, i+1)
	switch {
	case i > 0:
		next.released <- true
	case len(s.waiting) > 0:
		s.waiting[0].released <- false
	}
	return next
}
