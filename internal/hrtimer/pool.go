//go:build linux

package hrtimer

import (
	"sync"
	"time"
)

// A Pool calls functions after a delay, with the precision of a [Timer]. Each of its goroutines waits on
// its own timer, which the caller of AfterFunc arms. Passing work to such a goroutine therefore wakes no
// thread until the work is due. The zero value is an empty pool. It is safe for concurrent use.
type Pool struct {
	mu      sync.Mutex
	idle    []*sleeper // a stack: the most recently used goroutine is reused first
	size    int
	closed  bool
	running sync.WaitGroup
}

// maxPoolSize limits the goroutines of a Pool, because each holds a file descriptor.
const maxPoolSize = 64

// AfterFunc calls fn in another goroutine after d. It returns false, and does not call fn, if the pool
// is closed, or if all its goroutines are in use and it cannot grow.
func (p *Pool) AfterFunc(d time.Duration, fn func()) bool {
	s := p.take()
	if s != nil {
		s.arm(d, fn)
	}
	return s != nil
}

func (p *Pool) take() *sleeper {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		s := p.idle[last]
		p.idle = p.idle[:last]
		return s
	}
	if p.closed || p.size == maxPoolSize {
		return nil
	}
	t, err := New()
	if err != nil {
		return nil
	}
	p.size++
	s := &sleeper{timer: t}
	p.running.Go(func() { p.serve(s) })
	return s
}

// serve calls the functions that s is armed with, until the pool is closed.
func (p *Pool) serve(s *sleeper) {
	defer s.timer.Close()
	isDue := s.isDue
	for {
		_ = s.timer.polled.Read(isDue) // an error means that the deadline has passed or the timer is closed
		fn := s.disarm()
		if fn == nil {
			return
		}
		fn()
		if !p.put(s) {
			return
		}
	}
}

// put makes s available again. It returns false if the pool is closed.
func (p *Pool) put(s *sleeper) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closed {
		p.idle = append(p.idle, s)
	}
	return !p.closed
}

// Close waits until all functions have been called and have returned, and ends the pool's goroutines.
func (p *Pool) Close() {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	for _, s := range idle {
		s.timer.Close()
	}
	p.running.Wait()
}

// A sleeper is one goroutine of a Pool.
type sleeper struct {
	timer *Timer

	mu  sync.Mutex
	fn  func() // nil unless armed
	due time.Time
}

func (s *sleeper) arm(d time.Duration, fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fn, s.due = fn, time.Now().Add(d)
	// Neither call can fail, because a timer is closed only while it is idle.
	_ = s.timer.timer.SetReadDeadline(s.due)
	_ = s.timer.polled.Control(func(fd uintptr) { setTimerfd(fd, max(d, 1)) })
}

// isDue is the callback of the raw read. It also rejects the late expiration of an earlier setting.
func (s *sleeper) isDue(uintptr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fn != nil && time.Until(s.due) <= 0
}

// disarm returns the function to call, or nil if the sleeper was not armed.
func (s *sleeper) disarm() (fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn, s.fn = s.fn, nil
	_ = s.timer.timer.SetReadDeadline(time.Time{})
	return fn
}
