package sim

import (
	"math/rand/v2"
	"time"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

// Rough returns a one-second run with the faults that a replicated state machine must tolerate. Nodes
// crash, even all at once, and are partitioned, while messages are lost, duplicated, reordered, and
// delivered after their sender crashed.
func Rough(seed uint64, nodes int, machines step.New) Config {
	const ms = time.Millisecond
	rng := rand.New(rand.NewPCG(seed, 0))
	cfg := Config{
		Nodes: nodes, New: machines, Seed: seed, HeartbeatTicks: 2, ElectionTicks: 10, Tick: 2 * ms,
		Batch:    replica.Batch{MaxEntries: 1 + rng.IntN(8), SnapshotEvery: uint64(5 + rng.IntN(50)), Trailing: uint64(rng.IntN(5))},
		Network:  Network{Jitter: time.Duration(rng.IntN(5000)) * time.Microsecond, Drop: 0.05, Duplicate: 0.05, Late: 0.02, Ghosts: 0.2},
		Force:    time.Duration(rng.IntN(5)+1) * ms,
		Clients:  4,
		Duration: time.Second,
		Storm: Storm{
			Kill: time.Duration(20+rng.IntN(200)) * ms, Isolate: 200 * ms, Split: 300 * ms, OneWay: 300 * ms,
			For: time.Duration(5+rng.IntN(100)) * ms, Most: nodes,
		},
	}
	cfg.Registers(3)
	return cfg
}
