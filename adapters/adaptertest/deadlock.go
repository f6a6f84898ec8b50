package adaptertest

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/internal/stacks"
)

const (
	// enoughLooks is how often in a row a bubble must be seen waiting for itself.
	enoughLooks = 3
	// mostLooks is how often it may be seen waiting for something outside it.
	mostLooks = 30
	// longestTest is more virtual time than the timeouts of any test allow.
	longestTest = 15 * time.Minute
)

// A deadlockWatch observes a bubble from outside. A deadlock on a mutex stops its clock, and a deadlock on a channel
// lets the clock run for ever.
type deadlockWatch struct {
	interval time.Duration // real time between two looks

	bubble  atomic.Pointer[string] // see [stacks.Goroutine.Bubble]
	elapsed atomic.Int64           // virtual time
}

// A hang is a test in virtual time that does not end.
type hang struct {
	report        string
	needsRealTime bool // a mutex is held during a wait
}

// run runs a test in a bubble. If that hangs, run abandons it, because a bubble cannot be canceled.
func (w *deadlockWatch) run(t *testing.T, test func(*testing.T)) *hang {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		synctest.Test(t, func(t *testing.T) {
			w.bubble.Store(new(stacks.Current().Bubble))
			go w.publishClock(t.Context().Done())
			test(t)
		})
	}()
	return w.watch(t.Name(), ended)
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

func (w *deadlockWatch) watch(test string, ended <-chan struct{}) *hang {
	var last time.Duration
	for blocked := 0; ; {
		select {
		case <-ended:
			return nil
		case <-time.After(w.interval):
		}
		bubble, now := w.bubble.Load(), time.Duration(w.elapsed.Load())
		if now > longestTest {
			return &hang{report: neverEnds(test, longestTest, "virtual", stacks.InBubble(stacks.All(), *bubble))}
		}
		if bubble == nil || now != last {
			last, blocked = now, 0
			continue
		}
		process := stacks.All()
		all := stacks.InBubble(process, *bubble)
		if blocked++; !stacks.IsBlocked(all) {
			blocked = 0
		}
		if blocked >= mostLooks || blocked >= enoughLooks && stacks.WaitsOnlyForItself(process, *bubble) {
			return stuckAt(test, now, all)
		}
	}
}

func stuckAt(test string, at time.Duration, all []stacks.Goroutine) *hang {
	report := fmt.Sprintf("%s: virtual time is stuck at %v", test, at)
	lock, found := stacks.BlockingLock(all)
	if found {
		report += ": " + lock.String()
	}
	return &hang{report: report + "\n" + stacks.Explain(all), needsRealTime: lock.HeldWhileWaiting}
}

func neverEnds(test string, after time.Duration, clock string, all []stacks.Goroutine) string {
	return fmt.Sprintf("%s has not ended after %v of %s time. A call into the system may never return.\n\n%s", test, after, clock, stacks.Distinct(all))
}
