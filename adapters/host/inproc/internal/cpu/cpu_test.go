package cpu

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/internal/eventloop"
	"nines/results"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const ms = time.Millisecond

var costs = results.CPUCosts{PerMessage: ms, PerRequest: 10 * ms, PerKiB: 2 * ms, PerCommand: 3 * ms, PerDependency: 100 * ms}

// A node records what leaves its CPU, and when.
type node struct {
	*CPU
	port    *Port
	loop    *eventloop.Loop
	receive func(from string, payload any, size int)
	log     []string
}

func (n *node) Send(_ string, payload any, _ int)                       { n.note(fmt.Sprint("sent ", payload)) }
func (n *node) HandleSized(fn func(from string, payload any, size int)) { n.receive = fn }
func (n *node) note(what string)                                        { n.log = append(n.log, fmt.Sprint(what, " at ", n.now())) }
func (n *node) request(name string)                                     { n.port.QueueRequest(0, func() { n.note(name) }) }

// sleep returns after everything that is due by then.
func (n *node) sleep(d time.Duration) {
	n.loop.Sleep(d)
	if n.loop == nil {
		synctest.Wait()
	}
}

func (n *node) want(t *testing.T, log ...string) {
	t.Helper()
	if !slices.Equal(n.log, log) {
		t.Errorf("got %q, want %q", n.log, log)
	}
}

func newNode(c results.CPUCosts, loop *eventloop.Loop) *node {
	n := &node{CPU: New(c, loop), loop: loop}
	n.port = n.Port("n1", n)
	n.port.Handle(func(_ string, payload any) { n.note(fmt.Sprint("got ", payload)) })
	return n
}

func onLoop(t *testing.T, c results.CPUCosts, test func(*testing.T, *node)) {
	synctest.Test(t, func(t *testing.T) {
		loop := eventloop.New(synctest.Wait)
		loop.Do("test", func() { test(t, newNode(c, loop)) })
		if err := loop.Close(); err != nil {
			t.Error(err)
		}
	})
}

func onBothEngines(t *testing.T, test func(*testing.T, *node)) {
	t.Run("event loop", func(t *testing.T) { onLoop(t, costs, test) })
	t.Run("goroutines", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, newNode(costs, nil)) })
	})
}

type forwarded bool

func (f forwarded) Forwarded() (resent bool) { return bool(f) }

type reminder string

func (reminder) RedundantOverTCP() {}

func TestEachInputHasItsCost(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		n.receive("n1", "from itself", 1024)
		n.receive("n2", "small", 0)
		n.receive("n2", reminder("reminder"), 1024)
		n.receive("n2", "large", 1536)
		n.sleep(2 * ms)
		n.request("request")
		n.receive("n2", forwarded(false), 0)
		n.receive("n2", forwarded(true), 1024)
		n.sleep(time.Second)
		n.want(t, "got from itself at 0s", "got small at 1ms", "got reminder at 1ms", "got large at 5ms",
			"request at 15ms", "got false at 16ms", "got true at 16ms")
		work := results.CPUWork{Messages: 3, Requests: 1, Bytes: 1536}
		if got, want := n.Usage(), (Usage{Used: 16 * ms, Busy: 16 * ms, Work: work}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestOwnWorkDelaysResponsesAndMessages(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		n.port.Respond(func() { n.note("rejected") })
		n.Charge(2, 0)
		n.port.Send("n2", "x", 0)
		n.Charge(0, 1)
		n.port.Respond(func() { n.note("responded") })
		n.request("next")
		n.sleep(time.Second)
		n.want(t, "rejected at 0s", "responded at 106ms", "sent x at 107ms", "next at 117ms")
		if got, want := n.Usage().Work, (results.CPUWork{Messages: 1, Requests: 1, Commands: 2, Dependencies: 1}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestInputsFormABatchWhileTheNodeSends(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		n.request("a")
		n.port.Send("n2", "x", 0)
		n.port.Send("n3", "y", 512)
		n.request("b")
		n.sleep(time.Second)
		n.want(t, "sent x at 1ms", "sent y at 3ms", "a at 23ms", "b at 23ms")
	})
}

func TestMessageDoesNotWaitForTheBacklogOfRequests(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		n.request("a")
		n.request("b")
		n.request("c")
		n.sleep(ms)
		n.receive("n2", "x", 0)
		n.sleep(time.Second)
		n.want(t, "a at 10ms", "got x at 21ms", "b at 21ms", "c at 31ms")
	})
}

func TestNeitherDirectionStarves(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		for range 2 * maxTurn {
			n.port.Send("n2", "x", 0)
			n.receive("n2", "y", 0)
		}
		n.sleep(time.Second)
		var turns []string
		for _, line := range n.log {
			turns = append(turns, strings.Fields(line)[0])
		}
		if got := slices.Compact(turns); len(n.log) != 4*maxTurn || !slices.Equal(got, []string{"sent", "got", "sent", "got"}) {
			t.Errorf("%d jobs in the turns %q", len(n.log), got)
		}
	})
}

func TestLowestQuotaSlowsTheWorkInProgress(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		n.request("a")
		n.sleep(2 * ms)
		liftHalf, liftTenth := n.Limit(0.5), n.Limit(0.1)
		n.Limit(4)
		n.sleep(20 * ms)
		liftTenth()
		n.sleep(4 * ms)
		liftHalf()
		n.sleep(time.Second)
		n.want(t, "a at 30ms")
		if got, want := n.Usage(), (Usage{Used: 10 * ms, Busy: 30 * ms, Throttled: 20 * ms, Work: results.CPUWork{Requests: 1}}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestPauseStopsTheWorkInProgress(t *testing.T) {
	onLoop(t, costs, func(t *testing.T, n *node) {
		n.request("a")
		n.sleep(4 * ms)
		n.Pause()
		n.sleep(100 * ms)
		n.Resume(func() { n.note("timers") })
		n.sleep(time.Second)
		n.want(t, "a at 110ms", "timers at 110ms")
		if got := n.Usage().Busy; got != 10*ms {
			t.Errorf("busy for %v", got)
		}
	})
}

func TestFreeCPUQueuesOnlyWhilePaused(t *testing.T) {
	onLoop(t, results.CPUCosts{}, func(t *testing.T, n *node) {
		n.receive("n2", 1, 0)
		n.want(t, "got 1 at 0s")
		n.Pause()
		n.receive("n2", 2, 0)
		n.sleep(ms)
		n.Resume(func() {})
		n.receive("n2", 3, 0) // it must not overtake
		n.sleep(ms)
		n.receive("n2", 4, 0)
		n.want(t, "got 1 at 0s", "got 2 at 1ms", "got 3 at 1ms", "got 4 at 2ms")
	})
}

func TestResetDiscardsTheWork(t *testing.T) {
	onBothEngines(t, func(t *testing.T, n *node) {
		n.request("a")
		n.receive("n2", "x", 0)
		n.sleep(ms)
		n.port.Send("n2", "y", 0)
		requests := n.Reset()
		n.sleep(time.Second)
		n.want(t)
		for _, serve := range requests {
			serve()
		}
		n.request("b")
		n.sleep(time.Second)
		n.want(t, "a at 1.001s", "b at 1.011s")
	})
}

func TestFullQueueDropsRequestsButNotMessages(t *testing.T) {
	onLoop(t, costs, func(t *testing.T, n *node) {
		served := 0
		serve := func() { served++ }
		for range maxWaiting + 3 {
			n.port.QueueRequest(0, serve)
		}
		n.receive("n2", "x", 0)
		n.sleep(time.Hour)
		if dropped := n.Usage().Dropped; served != maxWaiting || dropped != 3 || len(n.log) != 1 {
			t.Errorf("served %d, dropped %d, and %q", served, dropped, n.log)
		}
	})
}
