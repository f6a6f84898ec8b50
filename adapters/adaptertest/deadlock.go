package adaptertest

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/internal/base/stacks"
)

// inBubble runs a test in virtual time. A deadlock ends the process, as the timeout of go test would much later: a stuck
// bubble cannot be cancelled.
func inBubble(t *testing.T, test func(*testing.T)) {
	w := deadlockWatch{interval: 10 * time.Second, report: func(message string) { panic(message) }}
	w.run(t, test)
}

const (
	// enoughLooks is how often in a row a bubble must be seen blocked. A lock that is held outside it may be released.
	enoughLooks = 3
	// longestTest is more virtual time than the timeouts of any test allow.
	longestTest = 15 * time.Minute
)

// A deadlockWatch observes a bubble from outside. A deadlock on a mutex stops its clock, and a deadlock on a channel
// lets the clock run for ever.
type deadlockWatch struct {
	interval time.Duration // real time between two looks
	report   func(message string)

	bubble  atomic.Pointer[string] // see [stacks.Goroutine.Bubble]
	elapsed atomic.Int64           // virtual time
}

func (w *deadlockWatch) run(t *testing.T, test func(*testing.T)) {
	ended := make(chan struct{})
	defer close(ended)
	go w.watch(t.Name(), ended)
	synctest.Test(t, func(t *testing.T) {
		w.bubble.Store(new(stacks.Current().Bubble))
		go w.publishClock(t.Context().Done())
		test(t)
	})
}

func (w *deadlockWatch) publishClock(ended <-chan struct{}) {
	for seconds := time.Tick(time.Second); ; {
		select {
		case <-ended:
			return
		case <-seconds:
			w.elapsed.Add(int64(time.Second))
		}
	}
}

func (w *deadlockWatch) watch(test string, ended <-chan struct{}) {
	var last time.Duration
	for blocked := 0; ; {
		select {
		case <-ended:
			return
		case <-time.After(w.interval):
		}
		bubble := w.bubble.Load()
		if bubble == nil {
			continue
		}
		all := stacks.InBubble(stacks.All(), *bubble)
		now := time.Duration(w.elapsed.Load())
		if blocked++; now != last || !stacks.IsBlocked(all) {
			blocked = 0
		}
		last = now
		switch {
		case blocked >= enoughLooks:
			w.report(fmt.Sprintf("%s: virtual time is stuck at %v\n%s", test, now, stacks.Explain(all)))
			return
		case now > longestTest:
			all = stacks.InBubble(stacks.All(), *bubble) // much virtual time can have passed since the last dump
			w.report(fmt.Sprintf("%s has not ended after %v of virtual time. A call into the system may never return.\n\n%s",
				test, longestTest, stacks.Distinct(all)))
			return
		}
	}
}
