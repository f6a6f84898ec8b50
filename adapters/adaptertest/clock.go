package adaptertest

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"nines/internal/stacks"
)

// A clock runs the tests of a suite in virtual time, until the system turns out to need real time.
type clock struct{ real atomic.Bool }

// withClock returns the system with a clock, which all tests that derive from it share.
func (s System) withClock() System {
	s.clock = new(clock)
	s.clock.real.Store(s.RealTime)
	return s
}

// run runs a test. If the system holds a mutex while it waits, that test starts again in real time, and the later ones
// follow. Any other hang ends the process, as the timeout of go test would much later.
func (c *clock) run(t *testing.T, test func(*testing.T)) {
	if !c.real.Load() {
		w := deadlockWatch{interval: time.Second}
		stuck := w.run(t, test)
		if stuck == nil {
			return
		}
		if !stuck.needsRealTime {
			panic(stuck.report + "\n\nTo run the suite in real time, set RealTime in the result of adaptertest.Of.")
		}
		// Package testing shows the log of a passing test only with -v.
		fmt.Printf("Warning: the suite goes on in real time, which takes several minutes. To skip this attempt, "+
			"set RealTime in the result of adaptertest.Of.\n%s\n", stuck.report)
		c.real.Store(true)
		for range 2 { // this empties every sync.Pool, whose timers and channels must not be used outside their bubble
			runtime.GC()
		}
	}
	name := t.Name()
	hung := time.AfterFunc(longestRealTest, func() { panic(neverEnds(name, longestRealTest, "real", stacks.All())) })
	defer hung.Stop()
	test(t)
}

// longestRealTest is far more than a test takes if its calls return, and less than the default timeout of go test.
const longestRealTest = 5 * time.Minute

// slack is how much later than its due time something may happen. In real time, the machine may be busy.
func (c *clock) slack() time.Duration {
	if c.real.Load() {
		return 5 * time.Second
	}
	return 0
}
