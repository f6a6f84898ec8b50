package paxoscommit_test

import (
	"fmt"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/paxoscommit"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestSystem(t *testing.T) {
	for _, c := range []struct{ f, nodes int }{{0, 3}, {1, 3}} {
		t.Run(fmt.Sprintf("f=%d", c.f), func(t *testing.T) {
			open, err := paxoscommit.Open(paxoscommit.Config{F: c.f})
			if err != nil {
				t.Fatal(err)
			}
			testenv.MarkEffort(t, c.f == 1)
			adaptertest.Run(t, adaptertest.System{Open: open, Nodes: c.nodes, Partitioned: true, Txns: true, Clock: chaos.CanSkew | chaos.CanDrift, Queues: true})
		})
	}
}

func TestConfig(t *testing.T) {
	messages := golden.Open(t)
	for _, tc := range []struct {
		f, nodes int
		valid    bool
	}{
		{0, 1, true},
		{1, 3, true},
		{2, 5, true},
		{1, 2, false},
		{2, 4, false},
		{-1, 3, false},
		{1, 65, false},
	} {
		name := fmt.Sprintf("F = %d, %d nodes", tc.f, tc.nodes)
		err := paxoscommit.Config{F: tc.f}.Validate(tc.nodes)
		if !tc.valid {
			messages.Error(t, name, err)
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := paxoscommit.DefaultConfig().Validate(3); err != nil {
		t.Error(err)
	}
}
