package inproc_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// failing opens replicas, except on one node, where it fails without leaking anything.
type failing struct {
	mu   sync.Mutex
	node string // the node that fails
}

func (f *failing) set(node string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.node = node
}

func (f *failing) open(env replica.Env) (replica.Replica, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if env.ID == f.node {
		return nil, errors.New("it will not")
	}
	return primary(env)
}

func TestStartThatFails(t *testing.T) {
	messages := golden.Open(t)
	for _, tc := range []struct {
		name  string
		spoil func(*inproc.Config, *failing)
	}{
		{"no nodes", func(c *inproc.Config, _ *failing) { c.Nodes = nil }},
		{"two of one name", func(c *inproc.Config, _ *failing) { c.Nodes = []string{"n1", "n1"} }},
		{"bad disk", func(c *inproc.Config, _ *failing) { c.Disk.SyncLatency = -1 }},
		{"the last node will not", func(_ *inproc.Config, f *failing) { f.node = "n3" }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // fails if a goroutine leaks
				cfg, f := config(t, "n1", "n2", "n3"), &failing{}
				tc.spoil(&cfg, f)
				_, err := inproc.Start(cfg, f.open)
				messages.Error(t, tc.name, err)
			})
		})
	}
}

// A node that cannot be restarted stays down, and can be started later.
func TestRestartThatFails(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		f := &failing{}
		c := start(t, f.open, "n1", "n2")
		cl := c.dial("n1", 1)
		c.do(cl, bench.Op{Kind: bench.Write, Key: 1, Arg: 10})
		c.must(c.Kill("n1"))
		f.set("n1")
		for range 2 {
			messages.Error(t, "restart", c.Restart(t.Context(), "n1"))
		}
		if s := c.Status("n1"); s.Up {
			t.Error("the node reports that it is up")
		}
		f.set("")
		c.must(c.Restart(t.Context(), "n1"))
		if got := c.do(cl, bench.Op{Kind: bench.Read, Key: 1}).Value; got != 10 {
			t.Errorf("read %d, want 10", got)
		}
	})
}

// A disk error is reported as an event, unless a kill caused it.
func TestBrokenDiskIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, primary, "n1", "n2")
		now := time.Since(c.began)
		c.must(c.BreakDisk("n1"))
		_, err := c.dial("n1", 1).Do(t.Context(), &bench.Op{Kind: bench.Write, Key: 1, Arg: 10, Size: 100})
		if got := bench.OutcomeOf(err); got != bench.Unknown {
			t.Errorf("a write that the disk failed ends %v (%v), want unknown", got, err)
		}
		c.must(c.Kill("n1"))
		if got := c.eventsOf("n1"); !slices.Equal(got, []string{fmt.Sprintf("%v failed", now), fmt.Sprintf("%v killed", now)}) {
			t.Errorf("events: %v", got)
		}
	})
}

func TestClose(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		c := start(t, primary, "n1", "n2", "n3")
		cl := c.dial("n2", 1)
		c.must(c.Kill("n3"))
		for range 2 {
			if err := c.Close(); err != nil {
				t.Errorf("close: %v", err)
			}
		}
		if _, err := cl.Do(t.Context(), &bench.Op{Kind: bench.Read}); !errors.Is(err, bench.ErrRejected) {
			t.Errorf("an operation after the end: %v, want it rejected", err)
		}
		messages.Error(t, "restart after the end", c.Restart(t.Context(), "n1"))
		if err := c.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	})
}

func TestCaps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if got := chaos.CapsOf(start(t, primary, "n1", "n2")); got != inproc.Caps&^(chaos.CanPoint|chaos.CanTransfer|chaos.CanMember)|chaos.CanHostDown {
			t.Errorf("two nodes support %v, want %v: the system has no failpoints or membership changes", got, inproc.Caps)
		}
		if got, want := chaos.CapsOf(start(t, primary, "n1")), chaos.CanKill|chaos.CanDisk|chaos.CanSkew|chaos.CanDrift|chaos.CanCrash|chaos.CanStop|chaos.CanHostDown; got != want {
			t.Errorf("one node supports %v, want %v: it has no links", got, want)
		}
	})
}
