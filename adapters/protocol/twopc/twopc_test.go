package twopc_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/twopc"
	"nines/chaos"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestSystem(t *testing.T) {
	for _, p := range []twopc.Presume{twopc.Nothing, twopc.Abort} {
		t.Run("presume="+string(p), func(t *testing.T) {
			if testing.Short() && p != twopc.Abort {
				t.Skip("adds no coverage for the race detector")
			}
			open, err := twopc.Open(twopc.Config{Presume: p})
			if err != nil {
				t.Fatal(err)
			}
			testenv.MarkEffort(t, p == twopc.Abort)
			adaptertest.Run(t, adaptertest.System{Open: open, Nodes: 3, Partitioned: true, Txns: true, Clock: chaos.CanSkew | chaos.CanDrift, Queues: true})
		})
	}
}
