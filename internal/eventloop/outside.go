package eventloop

import (
	"slices"
	"time"
)

// This file holds the methods for goroutines outside the loop. They are safe for concurrent use.
//
// A method that changes the loop takes a key, which describes the change. Changes that several
// goroutines make at the same instant are applied in the order of their keys.

// View runs all events that are due and then calls fn, which must neither block nor change anything.
func (l *Loop) View(fn func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.catchUp()
	fn()
}

// Update runs all events that are due and then calls fn, which must not block. If l is nil, it only
// calls fn.
func (l *Loop) Update(key string, fn func()) {
	if l == nil {
		fn()
		return
	}
	l.Sequence(key)
	l.View(func() {
		fn()
		l.noteChange()
	})
}

// Sequence blocks until the rest of the bubble is idle and no caller with a smaller key is waiting. It
// takes no simulated time.
func (l *Loop) Sequence(key string) { l.order.wait(key) }

// noteChange wakes everything that waits for a change from outside. The caller holds l.mu.
func (l *Loop) noteChange() {
	if l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
	l.watched = slices.DeleteFunc(l.watched, func(w watchedChannel) bool {
		select {
		case <-w.done:
			w.timer.Trigger()
			return true
		default:
			return false
		}
	})
}

// Do runs fn as a process and returns at the simulated time at which it ends. Until then, every event
// runs when the bubble's clock reaches its time.
func (l *Loop) Do(key string, fn func()) { l.follow(key, fn, true) }

// pollInterval is how often Play advances the loop. Each wake-up costs as much as several events.
const pollInterval = 50 * time.Millisecond

// Play is like Do for a long-running process. It is cheaper, but returns up to 50 ms late.
func (l *Loop) Play(fn func()) { l.follow("", fn, false) }

// follow runs fn as a process and advances the loop until fn has returned: at every event if exact is
// true, and otherwise every pollInterval.
func (l *Loop) follow(key string, fn func(), exact bool) {
	ended := false
	l.Update(key, func() {
		l.Go(func() {
			defer func() { ended = true }()
			fn()
		})
	})
	var timer *time.Timer
	for {
		var done bool
		var changed chan struct{}
		wait := pollInterval
		l.View(func() {
			if done = ended; done || !exact {
				return
			}
			if len(l.queue) > 0 {
				wait = l.queue[0].at - l.now
			}
			if l.changed == nil {
				l.changed = make(chan struct{})
			}
			changed = l.changed
		})
		if done {
			return
		}
		if timer == nil {
			timer = time.NewTimer(wait)
		} else {
			timer.Reset(wait)
		}
		select {
		case <-timer.C:
		case <-changed:
			timer.Stop()
		}
		l.Sequence(key)
	}
}
