package eventloop_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/internal/eventloop"
)

func TestSuspendedGroupWaitsWhileOthersRun(t *testing.T) {
	withLoop(t, func(t *testing.T, loop *eventloop.Loop) {
		var log []string
		logs := func(name string) func() {
			return func() { log = append(log, fmt.Sprint(name, " at ", loop.Elapsed())) }
		}
		group := loop.NewGroup()
		loop.Do("test", func() {
			timer := func(name string, d time.Duration) *eventloop.Timer {
				timer := group.Loop().NewTimer(logs(name))
				timer.Reset(d)
				return timer
			}
			timer("second", 3*ms)
			timer("first", 2*ms)
			timer("after the pause", 12*ms)
			stopped, postponed, triggered := timer("stopped", ms), timer("postponed", ms), timer("triggered", 4*ms)
			group.Loop().Go(func() {
				loop.Sleep(5 * ms) // as a disk does, which has the loop of the cluster
				logs("process")()
			})
			loop.Sleep(0)

			group.Suspend()
			loop.NewTimer(logs("outsider")).Reset(ms)
			loop.Sleep(6 * ms)
			stopped.Stop()
			postponed.Reset(5 * ms)
			triggered.Trigger()
			loop.Sleep(4 * ms)
			group.Resume()
			loop.Sleep(10 * ms)

			group.Suspend()
			loop.Go(logs("reused process"))
			loop.Sleep(ms)
		})
		want := []string{
			"outsider at 1ms", "first at 10ms", "second at 10ms", "triggered at 10ms", "process at 10ms", "postponed at 11ms",
			"after the pause at 12ms", "reused process at 20ms",
		}
		if !slices.Equal(log, want) {
			t.Errorf("got %q, want %q", log, want)
		}
	})
}
