package eventloop_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/internal/eventloop"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const ms = time.Millisecond

// withLoop runs a test on an empty loop, and closes the loop.
func withLoop(t *testing.T, test func(t *testing.T, a *eventloop.Loop)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		a := eventloop.New(synctest.Wait)
		test(t, a)
		if err := a.Close(); err != nil {
			t.Error(err)
		}
	})
}

// Timers fire in time order, and ties in the order in which they were set, however often they are reset
// or cancelled.
func TestTimersFireInOrder(t *testing.T) {
	withLoop(t, func(t *testing.T, a *eventloop.Loop) {
		const n = 200
		r := rand.New(rand.NewPCG(1, 2))
		type expiry struct {
			at    time.Duration
			order int
		}
		start := a.Now()
		want := make(map[int]expiry)
		var got []int
		var timers []*eventloop.Timer
		for i := range n {
			timers = append(timers, a.NewTimer(func() {
				if at := a.Since(start); at != want[i].at {
					t.Errorf("timer %d fires at %v, set for %v", i, at, want[i].at)
				}
				got = append(got, i)
			}))
		}
		a.Update("", func() {
			for order := range 10 * n {
				i, d := r.IntN(n), time.Duration(r.IntN(50))*ms
				if r.IntN(4) == 0 {
					timers[i].Stop()
					delete(want, i)
					continue
				}
				timers[i].Reset(d)
				want[i] = expiry{d, order}
			}
		})
		time.Sleep(25 * ms)
		early := 0
		a.Update("", func() { early = len(got) })
		time.Sleep(25 * ms)
		a.View(func() {})
		var sorted []int
		for i, w := range want {
			if sorted = append(sorted, i); w.at <= 25*ms {
				early--
			}
		}
		slices.SortFunc(sorted, func(i, j int) int {
			if want[i].at != want[j].at {
				return int(want[i].at - want[j].at)
			}
			return want[i].order - want[j].order
		})
		if !slices.Equal(got, sorted) {
			t.Errorf("timers fired in the order\n%v, want\n%v", got, sorted)
		}
		if early != 0 || len(want) < n/2 {
			t.Errorf("%d more than were due had fired at half time, of %d", early, len(want))
		}
	})
}

// TestTrigger checks that Timer.Trigger fires a pending timer now, and does not delay one that is already due.
func TestTrigger(t *testing.T) {
	withLoop(t, func(t *testing.T, a *eventloop.Loop) {
		var order []string
		record := func(what string) *eventloop.Timer { return a.NewTimer(func() { order = append(order, what) }) }
		late, first, second := record("late"), record("first"), record("second")
		a.Update("", func() {
			late.Reset(time.Hour)
			first.Trigger()
			second.Trigger()
			first.Trigger()
			late.Trigger()
		})
		a.View(func() {})
		if got := strings.Join(order, " "); got != "first second late" {
			t.Error(got)
		}
	})
}

// Each process runs until it sleeps, waits or ends.
func TestProcessesAreCooperative(t *testing.T) {
	withLoop(t, func(t *testing.T, a *eventloop.Loop) {
		var log []string
		record := func(who string) { log = append(log, fmt.Sprintf("%s %v", who, a.Now().Nanosecond()/int(ms))) }
		began := time.Now()
		a.Do("", func() {
			signal := a.NewSignal()
			a.Go(func() {
				record("b")
				signal.Wait()
				record("b")
				signal.Wait() // returns at once, because the signal was already notified
				record("b")
			})
			record("a")
			a.Sleep(3 * ms)
			signal.Notify()
			record("a")
			a.Sleep(0)
			signal.Notify()
			a.Sleep(4 * ms)
			record("a")
		})
		if got := strings.Join(log, ", "); got != "a 0, b 0, a 3, b 3, b 3, a 7" {
			t.Error(got)
		}
		if took := time.Since(began); took != 7*ms {
			t.Errorf("it took %v", took)
		}
	})
}

// A caller sees the state of a continuously running loop, and Play advances the loop only at intervals.
func TestCatchUp(t *testing.T) {
	withLoop(t, func(t *testing.T, a *eventloop.Loop) {
		ticks := 0
		var tick *eventloop.Timer
		tick = a.NewTimer(func() { ticks++; tick.Reset(ms) })
		a.Update("", func() { tick.Reset(ms) })
		for _, d := range []time.Duration{10 * ms, 0, 33 * ms, time.Second} {
			before := ticks
			time.Sleep(d)
			a.Update("", func() {
				if got := time.Duration(ticks-before) * ms; got != d {
					t.Errorf("%v later it has gone on for %v", d, got)
				}
			})
		}
		began := time.Now()
		a.Play(func() { a.Sleep(120 * ms) })
		if took := time.Since(began); took < 120*ms || took > 170*ms {
			t.Errorf("what takes 120 ms was over after %v", took)
		}
		a.Update("", tick.Stop)
	})
}

// Do returns as soon as a change from outside the loop makes its process end.
func TestDoNoticesUpdates(t *testing.T) {
	withLoop(t, func(t *testing.T, a *eventloop.Loop) {
		signal := a.NewSignal()
		began := time.Now()
		time.AfterFunc(7*ms, func() {
			a.Update("", signal.Notify)
		})
		a.Do("", signal.Wait)
		if took := time.Since(began); took != 7*ms {
			t.Errorf("it took %v", took)
		}
	})
}

// Close reports processes that are blocked forever, and lets the others finish.
func TestClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := eventloop.New(synctest.Wait)
		signal, slept := a.NewSignal(), false
		a.Update("", func() {
			a.Go(signal.Wait)
			a.Go(func() { a.Sleep(time.Second); slept = true })
		})
		began := time.Now()
		golden.Open(t).Error(t, "one blocked process", a.Close())
		if !slept {
			t.Error("the sleeper has not ended")
		}
		a.Update("", signal.Notify)
		if err := a.Close(); err != nil || time.Since(began) != 0 {
			t.Errorf("%v, after %v", err, time.Since(began))
		}
	})
}

// A panic surfaces in the caller of the loop, with the stack of the process.
func TestPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := eventloop.New(synctest.Wait)
		defer func() {
			if v := fmt.Sprint(recover()); !strings.Contains(v, "ouch") || !strings.Contains(v, "culprit") {
				t.Errorf("it says %s", v)
			}
		}()
		a.Do("", culprit)
	})
}

func culprit() { panic("ouch") }
