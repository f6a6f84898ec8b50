package protocols

import (
	"time"

	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
)

// replicated returns three replicas under reads and writes.
func replicated(seed uint64, machine step.New, clients int) sim.Config {
	cfg := sim.Config{
		Nodes: 3, New: machine, Seed: seed, HeartbeatTicks: 2, ElectionTicks: 10, Tick: 5 * time.Millisecond,
		Clients: clients,
	}
	cfg.Registers(3)
	return cfg
}

// partitioned returns three shards under transactions.
func partitioned(seed uint64, machine step.New) sim.Config {
	cfg := sim.Config{
		Nodes: 3, New: machine, Seed: seed, HeartbeatTicks: 3, ElectionTicks: 12, Tick: 5 * time.Millisecond,
		Batch:   replica.Batch{SnapshotEvery: 15},
		Clients: 4,
		Pause:   8 * time.Millisecond, Duration: 250 * time.Millisecond, Abandon: 500 * time.Millisecond, Settle: 5 * time.Second,
		Network: sim.Network{Jitter: time.Millisecond},
	}
	cfg.Lists(8)
	return cfg
}
