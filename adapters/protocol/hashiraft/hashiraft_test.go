package hashiraft_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/hashiraft"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	local, plain := hashiraft.DefaultConfig(), hashiraft.DefaultConfig()
	local.Reads = hashiraft.ReadLocal
	plain.PreVote, plain.Pipeline = false, 16
	for _, test := range []struct {
		name  string
		nodes int
		cfg   hashiraft.Config
	}{
		{"default", 3, hashiraft.DefaultConfig()},
		{"five nodes", 5, hashiraft.DefaultConfig()},
		{"alone", 1, hashiraft.DefaultConfig()},
		{"local reads", 3, local},
		{"no pre-vote and a deep pipeline", 3, plain},
	} {
		t.Run(test.name, func(t *testing.T) {
			if testing.Short() && test.name != "default" {
				t.Skip("adds no coverage for the race detector")
			}
			o, err := hashiraft.Open(test.cfg)
			if err != nil {
				t.Fatal(err)
			}
			txns := !testing.Short() // Paxos covers the transaction code under the race detector
			testenv.MarkEffort(t, test.name == "default")
			adaptertest.Run(t, adaptertest.System{Open: o, Nodes: test.nodes, Stale: test.cfg.Reads == hashiraft.ReadLocal, Txns: txns})
		})
	}
}
