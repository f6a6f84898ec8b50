package etcdraft_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/etcdraft"
	"nines/chaos"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	o, err := etcdraft.Open(etcdraft.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	txns := !testing.Short() // Paxos covers the transaction code under the race detector
	testenv.Primary(t)
	adaptertest.Run(t, adaptertest.System{Open: o, Nodes: 3, Txns: txns, Clock: chaos.CanSkew | chaos.CanDrift, Queues: true})
}
