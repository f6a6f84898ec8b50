package paxos_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/paxos"
	"nines/chaos"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	for _, tc := range []struct {
		name  string
		nodes int
		cfg   paxos.Config
	}{
		{"three", 3, paxos.DefaultConfig()},
		{"lease", 3, paxos.Config{Reads: paxos.ReadLease}},
		{"flexible", 5, paxos.Config{Reads: paxos.ReadIndex, Quorums: paxos.Quorums{Phase1: 4, Phase2: 2}}},
		{"alone", 1, paxos.DefaultConfig()},
		{"classic", 3, paxos.Config{Reads: paxos.ReadIndex, Classic: true}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if testing.Short() && tc.name != "three" {
				t.Skip("adds no coverage for the race detector")
			}
			o, err := paxos.Open(tc.cfg)
			if err != nil {
				t.Fatal(err)
			}
			testenv.MarkEffort(t, tc.name == "three")
			adaptertest.Run(t, adaptertest.System{Open: o, Nodes: tc.nodes, Txns: true, Leaderless: tc.cfg.Classic, Clock: clockOf(tc.cfg), Queues: tc.name == "three" || tc.cfg.Classic})
		})
	}
}

// clockOf returns the clock faults that a configuration tolerates. Leases require clocks that run at
// about the same rate.
func clockOf(c paxos.Config) chaos.Caps {
	if c.Reads == paxos.ReadLease {
		return 0
	}
	return chaos.CanSkew | chaos.CanDrift
}
