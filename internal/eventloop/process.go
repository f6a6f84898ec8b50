package eventloop

import (
	"context"
	"fmt"
	"iter"
	"runtime/debug"
	"time"
)

// process is a reusable coroutine.
type process struct {
	wake   *Timer // resumes the process
	resume func() (struct{}, bool)
	end    func()
	park   func(struct{}) bool // suspends the process until it is resumed
	work   func()
}

// Go starts fn as a process, which runs once the current event has finished or blocked. If l is nil, fn
// runs in a goroutine.
func (l *Loop) Go(fn func()) {
	if l == nil {
		go fn()
		return
	}
	var p *process
	if last := len(l.idle) - 1; last >= 0 {
		p, l.idle = l.idle[last], l.idle[:last]
	} else {
		p = l.newProcess()
	}
	l.busy++
	p.work = fn
	p.wake.group = l.group
	p.wake.Reset(0)
}

func (l *Loop) newProcess() *process {
	p := &process{}
	p.resume, p.end = iter.Pull(func(yield func(struct{}) bool) {
		p.park = yield
		for more := true; more; more = yield(struct{}{}) {
			p.perform()
			p.work = nil
			l.busy--
			l.idle = append(l.idle, p)
		}
	})
	p.wake = l.NewTimer(func() {
		l.running = p
		p.resume()
		l.running = nil
	})
	return p
}

// perform runs the process's function. A panic propagates to the goroutine that advances the loop, so
// perform adds the stack of the process to the panic message.
func (p *process) perform() {
	defer func() {
		if v := recover(); v != nil {
			panic(fmt.Sprintf("%v\n\nin a process of the event loop:\n%s", v, debug.Stack()))
		}
	}()
	p.work()
}

// wait suspends the running process until its timer fires.
func (l *Loop) wait() {
	p := l.running
	if p == nil {
		panic("eventloop: only a process can wait")
	}
	p.park(struct{}{})
}

// Sleep suspends the running process for d. If l is nil, it calls [time.Sleep].
func (l *Loop) Sleep(d time.Duration) {
	if l == nil {
		time.Sleep(d)
		return
	}
	if l.running != nil {
		l.running.wake.Reset(d)
	}
	l.wait()
}

// SleepContext is like Sleep, but returns an error if ctx ends first. A process notices the deadline of
// ctx on time, and a cancellation only after d.
func (l *Loop) SleepContext(ctx context.Context, d time.Duration) error {
	if l == nil {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	// The deadline is compared with the loop's time, because the context's own timer may fire before
	// or after the events of that instant.
	if deadline, ok := ctx.Deadline(); ok && deadline.Sub(l.Now()) <= d {
		l.Sleep(deadline.Sub(l.Now()))
		return context.DeadlineExceeded
	}
	l.Sleep(d)
	return context.Cause(ctx)
}

// A Signal is a wake-up signal for one process, like a channel with a buffer of one. On a nil Signal, Notify
// does nothing and Wait returns at once.
type Signal struct {
	loop     *Loop
	notified bool
	waiter   *process // the waiting process, or nil
}

// NewSignal returns a Signal, or nil if l is nil.
func (l *Loop) NewSignal() *Signal {
	if l == nil {
		return nil
	}
	return &Signal{loop: l}
}

// Wait blocks until the signal has been notified since the previous Wait.
func (s *Signal) Wait() {
	if s == nil {
		return
	}
	if !s.notified {
		s.waiter = s.loop.running
		s.loop.wait()
	}
	s.notified = false
}

// Notify wakes the waiting process, or makes the next Wait return at once.
func (s *Signal) Notify() {
	if s == nil {
		return
	}
	s.notified = true
	if p := s.waiter; p != nil {
		s.waiter = nil
		p.wake.Reset(0)
	}
}
