package raft_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/chaos"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func open(t *testing.T, cfg raft.Config) replica.Open {
	t.Helper()
	o, err := raft.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestConformance(t *testing.T) {
	for _, tc := range []struct {
		name  string
		nodes int
		cfg   raft.Config
	}{
		{"three", 3, raft.DefaultConfig()},
		{"prevote and checkquorum", 5, raft.Config{Reads: raft.ReadIndex, PreVote: true, CheckQuorum: true}},
		{"local reads", 3, raft.Config{Reads: raft.ReadLocal}},
		{"alone", 1, raft.DefaultConfig()},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if testing.Short() && tc.name != "three" {
				t.Skip("adds no coverage for the race detector")
			}
			testenv.MarkEffort(t, tc.name == "three")
			adaptertest.Run(t, adaptertest.System{
				Open: open(t, tc.cfg), Nodes: tc.nodes, Txns: true, Queues: tc.name == "three", Stale: tc.cfg.Reads == raft.ReadLocal, Clock: chaos.CanSkew | chaos.CanDrift,
			})
		})
	}
}

func TestLinkFaults(t *testing.T) {
	testenv.Variant(t)
	adaptertest.LinkFaults(t, adaptertest.System{Open: open(t, raft.DefaultConfig())})
}
