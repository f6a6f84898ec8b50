package protocols

import (
	"time"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
)

const ms = time.Millisecond

// stormy crashes and partitions nodes at random throughout the run, even all at once.
func stormy(seed uint64, machine step.New) sim.Config {
	cfg := replicated(seed, machine, 6)
	cfg.Batch = replica.Batch{MaxEntries: 16, SnapshotEvery: 200, Trailing: 20}
	cfg.Duration = 4 * time.Second
	cfg.Network = sim.Network{Jitter: ms, Drop: 0.02, Duplicate: 0.02}
	cfg.Storm = sim.Storm{Kill: 300 * ms, Isolate: 400 * ms, Split: time.Second, OneWay: time.Second, For: 200 * ms, Most: 3}
	return cfg
}

// contended delays messages so much that elections overlap, and crashes nodes during them.
func contended(seed uint64, machine step.New) sim.Config {
	cfg := stormy(seed, machine)
	cfg.Force = 3 * ms
	cfg.Network = sim.Network{Delay: ms, Jitter: 10 * ms, Drop: 0.05}
	cfg.Storm = sim.Storm{Kill: 25 * ms, For: 5 * ms, Most: 3}
	return cfg
}

// isolatedLeaders is like contended, but also isolates each new leader before it sends anything, so that
// only its own log has the first entry of its term. Messages carry one entry each.
func isolatedLeaders(seed uint64, machine step.New) sim.Config {
	cfg := contended(seed, machine)
	cfg.Batch = replica.Batch{MaxEntries: 1}
	for at := time.Duration(0); at < cfg.Duration; at += 100 * ms {
		cfg.Faults = append(cfg.Faults, sim.Fault{At: at, Point: "elected", Do: sim.Isolate, Whom: sim.Here, For: 60 * ms})
	}
	return cfg
}

// twoVotes has n3 campaign for a term that another node has just won, and ask n2, which has restarted
// since it voted.
func twoVotes(seed uint64, machine step.New) sim.Config {
	cfg := replicated(seed, machine, 4)
	cfg.Duration = time.Second
	cfg.Faults = []sim.Fault{
		{Do: sim.Isolate, Whom: "n3", For: 60 * ms},
		{Point: "elected", Do: sim.Isolate, Whom: sim.Here, For: 100 * ms},
		{Point: "elected", Do: sim.Kill, Whom: "n2", For: 1 * ms},
	}
	return cfg
}

// coordinatorCrash kills a coordinator that has all votes but has not decided.
func coordinatorCrash(seed uint64, machine step.New) sim.Config {
	cfg := partitioned(seed, machine)
	cfg.Faults = []sim.Fault{{At: 50 * ms, Point: twopc.Voted, Do: sim.Kill, Whom: sim.Coordinator, For: 100 * ms}}
	return cfg
}

// crashes kills coordinators and participants at random.
func crashes(seed uint64, machine step.New) sim.Config {
	cfg := partitioned(seed, machine)
	cfg.Storm = sim.Storm{Kill: 40 * ms, For: 50 * ms}
	return cfg
}

// splitShards partitions three shards of three replicas at random. The links are slow enough for participants to ask
// for outcomes.
func splitShards(seed uint64, machine step.New) sim.Config {
	cfg := partitioned(seed, machine)
	cfg.Nodes = 9
	cfg.Serves = raftshard.Serves
	cfg.Duration = 2 * time.Second
	cfg.Abandon = 100 * ms
	cfg.Network = sim.Network{Delay: 2 * ms, Jitter: 2 * ms}
	cfg.Storm = sim.Storm{Split: 200 * ms, Isolate: 100 * ms, For: 150 * ms}
	return cfg
}
