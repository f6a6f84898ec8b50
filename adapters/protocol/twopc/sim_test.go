package twopc_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/commit"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica/sim"
	"nines/testbed/support/committest"
)

// stormy adds crashes, partitions and message loss, which only a protocol without timing assumptions
// tolerates.
func stormy(cfg sim.Config) sim.Config {
	rnd := rand.New(rand.NewPCG(cfg.Seed, 8))
	cfg.Network.Drop, cfg.Network.Duplicate = rnd.Float64()*0.1, rnd.Float64()*0.1
	cfg.Storm = sim.Storm{Kill: 60 * time.Millisecond, Isolate: 150 * time.Millisecond, Split: 150 * time.Millisecond, For: 40 * time.Millisecond, Most: cfg.Nodes}
	cfg.Network.Late = 0.2
	if cfg.Seed%8 == 0 {
		committest.Relapse(&cfg)
	}
	return cfg
}

// TestRandomFaults runs many short simulations with every kind of fault.
func TestRandomFaults(t *testing.T) {
	committest.Lives(t, func(seed uint64, a *commit.Audit) sim.Config {
		p := []twopc.Presume{twopc.Nothing, twopc.Abort}[seed%2]
		return stormy(committest.World(seed, a.Watch(twopc.New(twopc.Config{Presume: p}))))
	})
}
