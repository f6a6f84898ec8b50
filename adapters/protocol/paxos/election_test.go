package paxos_test

import (
	"math/rand/v2"
	"testing"

	"nines/adapters/protocol/paxos"
	"nines/adapters/replica/step"
)

// A node without a leader starts an election after a timeout from the configured range.
func TestElectionTimeoutRange(t *testing.T) {
	least, most := 1000, 0
	for seed := range uint64(200) {
		m, err := paxos.New(paxos.DefaultConfig())(step.Config{
			Members: []string{"n1", "n2", "n3"}, Rand: rand.New(rand.NewPCG(seed, 1)), HeartbeatTicks: 10, ElectionTicks: 100, ElectionMaxTicks: 105,
		})
		if err == nil {
			err = m.Recover(step.Stable{})
		}
		if err != nil {
			t.Fatal(err)
		}
		var out step.Output
		ticks := 0
		for ; len(out.Send) == 0; ticks++ {
			m.Step(step.Input{Ticks: 1}, &out)
		}
		least, most = min(least, ticks), max(most, ticks)
	}
	if least != 100 || most != 105 {
		t.Errorf("it waits from %d to %d ticks, want 100 to 105", least, most)
	}
}
