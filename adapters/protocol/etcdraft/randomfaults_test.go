package etcdraft_test

import (
	"fmt"
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/etcdraft"
	"nines/adapters/replica"
	"nines/internal/testenv"
)

func open(t *testing.T, change func(*etcdraft.Config)) replica.Open {
	t.Helper()
	cfg := etcdraft.DefaultConfig()
	if change != nil {
		change(&cfg)
	}
	o, err := etcdraft.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// TestRandomFaults runs more random fault schedules than the conformance suite does.
func TestRandomFaults(t *testing.T) {
	storms := testenv.Seeds[uint64](5, 20)
	for _, nodes := range []int{3, 5} {
		t.Run(fmt.Sprintf("%d nodes", nodes), func(t *testing.T) {
			t.Parallel()
			testenv.Primary(t)
			adaptertest.Storms(t, adaptertest.System{Open: open(t, nil), Nodes: nodes}, storms)
		})
	}
}

// Synchronous writes have code of their own in both the goroutines and the step machine.
func TestConformanceWithSyncWrites(t *testing.T) {
	testenv.Variant(t)
	syncWrites := func(c *etcdraft.Config) { c.SyncWrites = true }
	adaptertest.Run(t, adaptertest.System{Open: open(t, syncWrites), Nodes: 3, Queues: true})
}

// The conformance suite passes with every configuration.
func TestConformanceOfVariants(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	for _, tc := range []struct {
		name   string
		change func(*etcdraft.Config)
		nodes  int
		stale  bool
	}{
		{"reads: lease", func(c *etcdraft.Config) { c.Reads = etcdraft.ReadLease }, 3, true},
		{"reads: local", func(c *etcdraft.Config) { c.Reads = etcdraft.ReadLocal }, 3, true},
		{"neither prevote nor checkquorum", func(c *etcdraft.Config) { c.PreVote, c.CheckQuorum = false, false }, 3, false},
		{"one node", nil, 1, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			testenv.Variant(t)
			adaptertest.Run(t, adaptertest.System{Open: open(t, tc.change), Nodes: tc.nodes, Stale: tc.stale, Txns: true})
		})
	}
}
