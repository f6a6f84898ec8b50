//go:build linux

package hrtimer_test

import (
	"runtime"
	"runtime/pprof"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/internal/hrtimer"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t testing.TB) *hrtimer.Timer {
	a, err := hrtimer.New()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return a
}

// lateness returns how late each of n waits ended, in ascending order. No wait may end early.
func lateness(t *testing.T, n int, d time.Duration) (late []time.Duration) {
	t.Helper()
	a := open(t)
	for range n {
		began := time.Now()
		a.Wait(d)
		late = append(late, time.Since(began)-d)
	}
	if slices.Sort(late); late[0] < 0 {
		t.Errorf("a wait took %v, want at least %v", d+late[0], d)
	}
	return late
}

func TestWaitIsNeverEarly(t *testing.T) { lateness(t, 200, 250*time.Microsecond) }

// TestAccuracyWait checks that Wait usually returns soon after its time.
func TestAccuracyWait(t *testing.T) {
	testenv.Accuracy(t)
	const limit = 700 * time.Microsecond // time.Sleep would be 0.75 ms late
	if median := lateness(t, 200, 250*time.Microsecond)[100]; median > limit {
		t.Errorf("the median wait ended %v late, want at most %v", median, limit)
	}
}

// TestWake checks that Wake ends the current wait, or else the next one.
func TestWake(t *testing.T) {
	a := open(t)
	var wakers sync.WaitGroup
	for range 1000 {
		wakers.Go(a.Wake)
		a.Wait(hrtimer.Forever)
	}
	wakers.Wait() // a Wake that is still running would end one of the waits below
	a.Wake()
	a.Wait(time.Hour)
	began := time.Now()
	a.Wait(time.Millisecond) // waits in full, because the previous Wait consumed the wake-up
	if took := time.Since(began); took < time.Millisecond {
		t.Errorf("the wait took %v, want at least 1ms", took)
	}
}

// whileBusy waits and wakes while goroutines occupy all CPUs. It returns the median lateness of the waits,
// and the mean time that Wake takes to end a wait.
func whileBusy(t *testing.T, n int) (medianLate, wakeLatency time.Duration) {
	stop := make(chan struct{})
	var busy sync.WaitGroup
	for range 2 * runtime.GOMAXPROCS(0) {
		busy.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
					runtime.Gosched()
				}
			}
		})
	}
	defer busy.Wait()
	defer close(stop)
	late := lateness(t, n, time.Millisecond)
	a := open(t)
	var wakers sync.WaitGroup
	defer wakers.Wait()
	began := time.Now()
	for range n {
		wakers.Go(a.Wake)
		a.Wait(hrtimer.Forever)
	}
	return late[n/2], time.Since(began) / time.Duration(n)
}

// With all CPUs busy, no wait ends early and no wake-up is lost.
func TestWaitWhileBusy(t *testing.T) { whileBusy(t, 20) }

// With all CPUs busy, a wait ends when a goroutine yields, and not only when the runtime next polls the
// network.
func TestAccuracyWaitWhileBusy(t *testing.T) {
	testenv.Accuracy(t)
	const limit = 3 * time.Millisecond // with only the timerfd, both take 9 to 10 ms
	late, wake := whileBusy(t, 100)
	if late > limit {
		t.Errorf("the median wait ended %v late, want at most %v", late, limit)
	}
	if wake > limit {
		t.Errorf("Wake ends a wait after %v, want at most %v", wake, limit)
	}
}

// A waiter that blocked in a system call would need a thread of its own.
func TestWaitersHoldNoThreads(t *testing.T) {
	const waiters = 200
	threads := pprof.Lookup("threadcreate")
	before := threads.Count()
	var all sync.WaitGroup
	for range waiters {
		a := open(t)
		all.Go(func() { a.Wait(300 * time.Millisecond) })
	}
	all.Wait()
	if got, limit := threads.Count()-before, runtime.GOMAXPROCS(0)+waiters/4; got > limit {
		t.Errorf("%d waiters created %d threads, want at most %d", waiters, got, limit)
	}
}

// Many waiting goroutines do not delay others.
func TestAccuracyWaitersDelayNobody(t *testing.T) {
	testenv.Accuracy(t)
	stop := make(chan struct{})
	done := make(chan struct{})
	for range 8 {
		a := open(t)
		go func() {
			defer func() { done <- struct{}{} }()
			for {
				select {
				case <-stop:
					return
				default:
					a.Wait(5 * time.Millisecond)
				}
			}
		}()
	}
	ping, pong := make(chan struct{}), make(chan struct{})
	go func() {
		for range ping {
			pong <- struct{}{}
		}
		close(pong)
	}()
	var took []time.Duration
	for range 2000 {
		began := time.Now()
		ping <- struct{}{}
		<-pong
		took = append(took, time.Since(began))
	}
	close(ping)
	<-pong
	close(stop)
	for range 8 {
		<-done
	}
	slices.Sort(took)
	if p99 := took[len(took)*99/100]; p99 > 2*time.Millisecond {
		t.Errorf("the p99 of a round trip between goroutines is %v, want at most 2ms", p99)
	}
}
