package sendwindow

import (
	"math/rand/v2"
	"testing"
	"time"
)

const (
	tick  = time.Millisecond
	ticks = 12_000 // the length of a simulation, whose last quarter is measured
)

// A node serves requests in order, and each response then takes a delay. All times are in ticks.
type node struct {
	capacity int // requests per tick
	delay    func(now int, t Ticket) int
	stalls   func(now int) bool
}

type outcome struct {
	throughput           float64 // requests per tick
	mostHeld, mostActive int
	everHeld             bool // at any time, measured or not
}

func (n node) offer(perTick int) (o outcome) {
	type request struct {
		ticket Ticket
		sent   int
	}
	var w Window
	var atNode []request
	responses := map[int][]request{}
	held := 0
	for now := range ticks {
		for _, r := range responses[now] {
			w.Done(r.ticket, time.Duration(now-r.sent)*tick, true)
		}
		w.Tick(time.Duration(now) * tick)
		for range perTick {
			w.Offer()
		}
		for held += perTick; held > 0; held-- {
			ticket, ok := w.Admit()
			if !ok {
				break
			}
			atNode = append(atNode, request{ticket, now})
		}
		if n.stalls == nil || !n.stalls(now) {
			served := min(n.capacity, len(atNode))
			for _, r := range atNode[:served] {
				at := now + n.delay(now, r.ticket)
				responses[at] = append(responses[at], r)
			}
			atNode = atNode[served:]
		}
		o.everHeld = o.everHeld || held > 0
		if now >= ticks*3/4 {
			o.throughput += float64(len(responses[now])) / (ticks / 4)
			o.mostHeld = max(o.mostHeld, held)
			o.mostActive = max(o.mostActive, w.inFlight)
		}
		delete(responses, now)
	}
	return o
}

// Each node has a stall, after which its latency changes. Some of its requests are fast throughout.
func TestGeneratedNodes(t *testing.T) {
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 0))
		before := 1 << r.IntN(8)
		after := 1 << r.IntN(8)
		slowEvery := Ticket(1 + r.IntN(3))
		stall := r.IntN(1000)
		n := node{capacity: 40 + r.IntN(100)}
		n.stalls = func(now int) bool { return now >= 2000-stall && now < 2000 }
		n.delay = func(now int, t Ticket) int {
			switch {
			case t%slowEvery != 0:
				return 1
			case now < 2000:
				return before
			}
			return after
		}
		if o := n.offer(n.capacity * 2 / 3); o.mostHeld > 0 {
			t.Errorf("seed %d: %d requests were held back from a node that could serve them, with delays of %d and %d", seed, o.mostHeld, before, after)
		}
		const least = 0.94 // rechecking the base latency costs up to a fifth in two of seven rounds
		enough := 3*n.capacity*max(before, after) + 6*Burst
		if o := n.offer(n.capacity * 5 / 4); o.throughput < least*float64(n.capacity) || o.mostActive > enough {
			t.Errorf("seed %d: got %+v under overload, want a throughput of %d with at most %d in flight", seed, o, n.capacity, enough)
		}
	}
}

func TestHangingRequestsHoldBackNoOthers(t *testing.T) {
	for _, c := range []struct{ perTick, hangEvery int }{{20, 1}, {100, 10}} {
		n := node{capacity: 1000, delay: func(_ int, t Ticket) int {
			if int(t)%c.hangEvery == 0 {
				return ticks
			}
			return 1
		}}
		if n.offer(c.perTick).everHeld {
			t.Errorf("%+v: requests were held back", c)
		}
	}
}

func TestAStarvedProcessOpensFewerSessions(t *testing.T) {
	for interval, want := range map[time.Duration]int{tick: 20 * Burst, 20 * tick: 2 * Burst} {
		var w Window
		for now := -time.Second; now < 0; now += interval {
			w.Tick(now)
			for admitted := true; admitted; {
				_, admitted = w.Admit()
			}
		}
		if w.inFlight != want {
			t.Errorf("with a tick every %v, a hanging node got %d requests in a second, want %d", interval, w.inFlight, want)
		}
	}
}

func TestSlowNodes(t *testing.T) {
	for _, capacity := range []int{1, 4, 16} {
		for _, delay := range []int{1, 20, 150} {
			n := node{capacity: capacity, delay: func(int, Ticket) int { return delay }}
			o := n.offer(capacity + max(1, capacity/4))
			if latency := o.mostActive / capacity; o.throughput < 0.94*float64(capacity) || latency > 3*delay+200 {
				t.Errorf("capacity %d, delay %d: got %+v, want the full throughput and a short queue at the node", capacity, delay, o)
			}
		}
	}
}

func TestFaultsUnderASustainedLoadHoldNothingBack(t *testing.T) {
	fast := func(int, Ticket) int { return 2 }
	for name, n := range map[string]node{
		"long link":    {capacity: 30, delay: func(int, Ticket) int { return 1100 }},
		"rising delay": {capacity: 30, delay: func(now int, _ Ticket) int { return 1 + max(0, now-2000)/2 }},
		"stall":        {capacity: 30, delay: fast, stalls: func(now int) bool { return now/3000 == 1 }},
		"slow disk":    {capacity: 30, delay: fast, stalls: func(now int) bool { return now > 2000 && now%10 > 0 }},
	} {
		if n.offer(10).everHeld {
			t.Errorf("%s: requests were held back", name)
		}
	}
}
