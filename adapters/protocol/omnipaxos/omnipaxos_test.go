package omnipaxos_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/omnipaxos"
	"nines/adapters/replica"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func open(t *testing.T, cfg omnipaxos.Config) replica.Open {
	t.Helper()
	o, err := omnipaxos.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestConformance(t *testing.T) {
	for _, tc := range []struct {
		name  string
		nodes int
		cfg   omnipaxos.Config
	}{
		{"three", 3, omnipaxos.DefaultConfig()},
		{"alone", 1, omnipaxos.DefaultConfig()},
		{"local", 3, omnipaxos.Config{Reads: omnipaxos.ReadLocal}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if testing.Short() && tc.name != "three" {
				t.Skip("adds no coverage for the race detector")
			}
			t.Parallel()
			testenv.MarkEffort(t, tc.name == "three")
			adaptertest.Run(t, adaptertest.System{
				Open: open(t, tc.cfg), Nodes: tc.nodes, Txns: true, Queues: tc.name == "three", Stale: tc.cfg.Reads == omnipaxos.ReadLocal,
				Clock: chaos.CanSkew | chaos.CanDrift, // no guarantee depends on clocks
			})
		})
	}
}

func TestLinkFaults(t *testing.T) {
	testenv.Variant(t)
	adaptertest.LinkFaults(t, adaptertest.System{Open: open(t, omnipaxos.DefaultConfig())})
}

func TestConfig(t *testing.T) {
	if err := omnipaxos.DefaultConfig().Validate(256); err != nil {
		t.Error(err)
	}
	messages := golden.Open(t)
	messages.Error(t, "257 nodes", omnipaxos.DefaultConfig().Validate(257))
	messages.Error(t, "0 nodes", omnipaxos.DefaultConfig().Validate(0))
	messages.Error(t, "lease", omnipaxos.Config{Reads: "lease"}.Validate(3))
	messages.Error(t, "no read mode", omnipaxos.Config{}.Validate(3))
}
