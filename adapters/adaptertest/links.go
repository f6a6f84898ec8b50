package adaptertest

import (
	"sync"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/chaos"
	"nines/internal/testenv"
)

// An effect is a set of things that happen to messages.
type effect int

const (
	dropped effect = 1 << iota
	delayed
	duplicated
	reordered
	entriesDropped
)

// effectOf returns the effects that a link has counted.
func effectOf(h chaos.LinkHarm) (e effect) {
	counts := map[effect]uint64{dropped: h.Dropped, delayed: h.Delayed, duplicated: h.Duplicated, reordered: h.Reordered, entriesDropped: h.Appends}
	for one, n := range counts {
		if n > 0 {
			e |= one
		}
	}
	return e
}

// A linkFault is a network fault, and what it must do to a five-node cluster.
type linkFault struct {
	fault    string
	effect   effect // the effects that it must have
	optional effect // those that it may have besides
	links    int    // number of links that it is injected into
	all      bool   // each of them carries a message that is affected
	phased   bool   // it changes while it lasts
}

// linkFaults lists partition patterns and intermittent or probabilistic network faults.
var linkFaults = []linkFault{
	{fault: "bridge(follower)", effect: dropped, links: 8},
	{fault: "ring()", effect: dropped, links: 10},
	{fault: "quorum-loss(follower)", effect: dropped, links: 12},
	{fault: "constrained(follower, 250ms)", effect: dropped, links: 14, phased: true},
	{fault: "chained(follower)", effect: dropped, links: 2, all: true},
	{fault: "duplicate(all, 20%)", effect: duplicated, links: 20},
	{fault: "reorder(all, 20%, 20ms)", effect: reordered, links: 20},
	{fault: "duplicate(all, 50%) + reorder(all, 50%, 30ms)", effect: duplicated | reordered, links: 20},
	{fault: "rate(leader -> rest, 100kB/s)", effect: delayed, links: 4, all: true},
	{fault: "rate(leader -> rest, 5kB/s)", effect: delayed, optional: dropped, links: 4, all: true},
	{fault: "flaky(leader, 200ms ± 100ms)", effect: dropped, links: 8, phased: true},
	{fault: "swizzle(all, 150ms)", effect: delayed, links: 20, phased: true},
	{fault: "reset(leader, 200ms)", effect: dropped, links: 8, phased: true},
	{fault: "reset(all, 100ms)", effect: dropped, links: 20, phased: true},
	{fault: "append-loss(follower)", effect: entriesDropped, links: 4},
	{fault: "isolate(lagging)", effect: dropped, links: 8},
}

// watchedLinks is a cluster that records the faults of its links.
type watchedLinks struct {
	*inproc.Cluster

	mu       sync.Mutex
	effects  map[[2]string]effect // by the ends of each link that had a fault
	instants map[int64]bool       // when faults were injected, in Unix nanoseconds
}

// HurtLink implements [chaos.Linker].
func (w *watchedLinks) HurtLink(from, to string, f chaos.LinkFault) (func() chaos.LinkHarm, error) {
	heal, err := w.Cluster.HurtLink(from, to, f)
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.instants[time.Now().UnixNano()] = true
	return func() chaos.LinkHarm {
		harm := heal()
		w.mu.Lock()
		defer w.mu.Unlock()
		w.effects[[2]string{from, to}] |= effectOf(harm)
		return harm
	}, nil
}

// run injects the fault, and checks what it did to the links.
func (f linkFault) run(c *cluster, fault chaos.Fault) {
	w := &watchedLinks{Cluster: c.host.(*inproc.Cluster), effects: map[[2]string]effect{}, instants: map[int64]bool{}}
	c.host = w
	c.runFault(fault)

	got := linkFault{fault: f.fault, optional: f.optional, links: len(w.effects), all: f.all, phased: len(w.instants) > 1}
	if c.s.clock.real.Load() { // no two injections have the same instant
		got.phased = f.phased
	}
	for _, e := range w.effects {
		got.effect |= e &^ f.optional
		got.all = got.all && e != 0
	}
	if got != f {
		c.t.Errorf("got %+v, want %+v", got, f)
	}
}

// LinkFaults injects each network fault into a five-node cluster under load.
func LinkFaults(t *testing.T, s System) {
	if testing.Short() {
		t.Skip("too slow for -short: runs a five-node cluster under load for each fault")
	}
	s = s.withClock()
	s.Nodes = 5
	s.effort = testenv.EffortOf(t)
	for i, f := range linkFaults {
		if s.effort.EveryFault || i%4 == 2 { // this sample includes append-loss, for which each protocol has its own code
			s.testFault(t, f.fault, f.run)
		}
	}
}
