//go:build linux

package hrtimer_test

import (
	"sync/atomic"
	"testing"
	"time"

	"nines/internal/hrtimer"
)

// Each function schedules the next, so goroutines are armed while they are still returning to the pool.
func TestPoolNeverCallsEarly(t *testing.T) {
	var p hrtimer.Pool
	defer p.Close()
	done := make(chan struct{})
	var schedule func(i int)
	schedule = func(i int) {
		d := time.Duration(i%5-1) * 50 * time.Microsecond
		due := time.Now().Add(d)
		scheduled := i < 500 && p.AfterFunc(d, func() {
			if early := time.Until(due); early > 0 {
				t.Errorf("call %d was %v early", i, early)
			}
			schedule(i + 1)
		})
		if !scheduled {
			if i < 500 {
				t.Errorf("call %d was refused", i)
			}
			close(done)
		}
	}
	schedule(0)
	<-done
}

// A pool refuses work beyond its size and after Close, which waits for the work that it has accepted.
func TestPoolLimits(t *testing.T) {
	var p hrtimer.Pool
	var called atomic.Int64
	release := make(chan struct{})
	accepted := int64(0)
	for accepted < 1000 && p.AfterFunc(5*time.Millisecond, func() { <-release; called.Add(1) }) {
		accepted++
	}
	close(release)
	p.Close()
	if accepted != 64 || called.Load() != accepted {
		t.Errorf("accepted %d functions and called %d, want 64", accepted, called.Load())
	}
	if p.AfterFunc(0, func() {}) {
		t.Error("a closed pool accepted a function")
	}
}
