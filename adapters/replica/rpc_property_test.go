package replica

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/link"
	"nines/bench"
	"nines/chaos"
	"nines/internal/testenv"
)

func TestRequestsUnderRandomFaults(t *testing.T) {
	for seed := range testenv.SeedRange(40, 1000) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { requestUnderFaults(t, seed, timing) })
		})
	}
}

func TestRequestsUnderRandomFaultsInRealTime(t *testing.T) {
	// The election timeout is so long that no request times out on a busy machine.
	for seed := range testenv.SeedRange(2, 20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			requestUnderFaults(t, seed, Timing{Heartbeat: time.Millisecond, Election: time.Hour})
		})
	}
}

// requestUnderFaults has both nodes send requests while links fail, and for odd seeds also while nodes restart.
func requestUnderFaults(t *testing.T, seed uint64, timing Timing) {
	const callers, faults = 6, 30
	random := rand.New(rand.NewPCG(seed, 0))
	restarts := seed%2 == 1
	p := newPair(t, link.Config{Seed: seed, TCP: seed%8 >= 6}, timing)
	time.Sleep(timing.Heartbeat)
	direction := func(i int) (from, to string) { return "ab"[i%2:][:1], "ba"[i%2:][:1] }

	var lastID atomic.Int64
	var healed atomic.Bool
	var running sync.WaitGroup
	for i := range callers {
		own := rand.New(rand.NewPCG(seed, uint64(i+1)))
		size := func() int {
			return []int{10, PacketSize, 20 * PacketSize, BytesPerTimeout}[own.IntN(4)]
		}
		from, to := direction(i)
		running.Go(func() {
			for last := false; !last; time.Sleep(upTo(own, timing.Heartbeat)) {
				last = healed.Load()
				e := echo{id: int(lastID.Add(1)), work: upTo(own, 2*timing.Heartbeat), responseSize: size(), entries: own.IntN(2) == 0}
				_, err := p.request(from, to, e, size())
				restarted := errors.Is(err, errPeerRestarted) || errors.Is(err, errNodeStopped)
				excused := restarts && restarted || errors.Is(err, errRPCTimeout)
				switch {
				case errors.Is(err, bench.ErrRejected), err != nil && (last || !excused):
					t.Errorf("request %d, sent after healing %v: %v", e.id, last, err)
				case err == nil && p.timesHandled(e.id) == 0:
					t.Errorf("request %d succeeded without being handled", e.id)
				}
			}
		})
	}

	var active []func()
	for range faults {
		from, to := direction(random.Int())
		active = append(active, p.hurt(from, to, randomFault(random, timing.Heartbeat)))
		if len(active) > 3 {
			active[0]()
			active = active[1:]
		}
		if restarts && random.IntN(3) == 0 {
			p.restart(from)
		}
		time.Sleep(upTo(random, 5*timing.Heartbeat))
	}
	for _, heal := range active {
		heal()
	}
	time.Sleep(timing.Heartbeat)
	healed.Store(true)
	running.Wait()

	for id := range int(lastID.Load()) + 1 {
		if times := p.timesHandled(id); times > 1 {
			t.Errorf("request %d was handled %d times", id, times)
		}
	}
	checkResponsesAreDiscarded(t, p)
}

// checkResponsesAreDiscarded sends one more request, which tells b that a awaits no earlier one.
func checkResponsesAreDiscarded(t *testing.T, p *pair) {
	if _, err := p.request("a", "b", echo{id: -1}, 1); err != nil {
		t.Fatal(err)
	}
	server := p.node("b").server
	server.mu.Lock()
	defer server.mu.Unlock()
	if kept := len(server.callers[p.node("a").self].received); kept != 1 {
		t.Errorf("b keeps %d responses", kept)
	}
}

func upTo(random *rand.Rand, most time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(most)))
}

func randomFault(random *rand.Rand, heartbeat time.Duration) chaos.LinkFault {
	all := []chaos.LinkFault{
		{Cut: true},
		{Loss: 0.4},
		{Duplicate: 0.5},
		{Reorder: 0.5, Late: 20 * heartbeat},
		{Delay: 2 * heartbeat, Jitter: heartbeat},
		{Rate: int64(10 * PacketSize * time.Second / heartbeat)},
		{Clog: true},
		{Reset: true},
		{Appends: true},
	}
	return all[random.IntN(len(all))]
}
