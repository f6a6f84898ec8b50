package protocols

import (
	"time"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// A Control is a negative control, which calibrates the checkers. It is a system with one deliberate bug, with a fault
// schedule and a seed known to expose it. The correct system must pass under the same schedule and seed.
//
// It runs in the deterministic simulator of package sim, so its history is the same on every machine. Its broken system
// also runs on other hosts, where the verdict is not known in advance.
//
// After a change to a protocol, the same seed produces a different run, and a control may no longer expose its bug. The
// tests report that. To search for new seeds, run:
//
//	go test ./bench/run/protocols -run TestSearch -search 500 -v
type Control struct {
	Name    string // name of the broken system
	Planted string // one-line description of the bug
	Of      string // name of the correct system
	Seed    uint64 // seed known to expose the bug
	// Points are the protocol points of both systems.
	Points []string
	// Workload describes the clients' operations, and Txns is true if they are transactions.
	Workload string
	Txns     bool
	// Object is the data type of the keys. Empty means registers, or the lists that transactions use.
	Object bench.Object
	// Guarantees are those that the correct system provides and the broken one claims.
	Guarantees results.Guarantees
	// Broken and Right construct the broken and the correct machines.
	Broken, Right step.New
	// Serves is passed to [step.Serves] for the broken machines only.
	Serves func(*replica.Call) bool
	// Owner maps a key to its node in a sharded system, and is otherwise nil.
	Owner func(key uint64, nodes int) int
	// Replicas is the size of each shard if the shards are Raft groups, and otherwise 0.
	Replicas int

	schedule schedule
	// brokenOnly, if not nil, changes the simulation of the broken system only. It is used when the
	// violation is caused by a fault instead of a bug.
	brokenOnly func(*sim.Config)
}

// schedule builds a simulation's load and faults from a seed.
type schedule func(seed uint64, machine step.New) sim.Config

// Config returns the simulation for a seed: of the broken system if planted is true, and otherwise of
// the correct one.
func (c *Control) Config(planted bool, seed uint64) sim.Config {
	if !planted {
		return c.schedule(seed, c.Right)
	}
	cfg := c.schedule(seed, c.Broken)
	if c.Serves != nil {
		cfg.Serves = c.Serves
	}
	if c.brokenOnly != nil {
		c.brokenOnly(&cfg)
	}
	return cfg
}

// Open returns a function that opens nodes on a host: of the broken system if planted is true, and
// otherwise of the correct one.
func (c *Control) Open(planted bool) replica.Open {
	machines := c.Right
	if planted {
		machines = c.Broken
	}
	switch {
	case c.Replicas > 0:
		return raftshard.Open(machines)
	case c.Guarantees.Partitioned:
		return step.Open(machines, step.Partitioned())
	case planted && c.Serves != nil:
		return step.Open(machines, step.Serves(c.Serves))
	default:
		return step.Open(machines)
	}
}

// Run simulates the broken or the correct system with the control's seed. It returns the facts and the
// history so far even if a machine fails.
func (c *Control) Run(planted bool) (results.Facts, sim.History, error) {
	cfg := c.Config(planted, c.Seed)
	h, err := sim.Run(cfg)
	f := results.Facts{
		Kind:    results.RunKind,
		Adapter: c.Name, Guarantees: c.Guarantees, Repeat: 1, Seed: c.Seed, Host: Host, Virtual: true, Engine: results.Simulator, Nodes: h.Nodes,
		Expect: Expected(planted), Planted: c.Planted,
		Duration: cfg.Duration, Deadline: time.Second, Abandon: cfg.Abandon,
		Arrivals: "closed", Workload: c.Workload, Txns: c.Txns, Object: c.Object, SLOTarget: 0.95, SLOBin: 100 * time.Millisecond, Cost: h.Cost,
	}
	if !planted {
		f.Planted = ""
	}
	if c.Replicas > 0 {
		f.Shards = shard.Consecutive(h.Nodes, c.Replicas)
	}
	if c.Object == bench.Locks {
		f.Lease = lease
	}
	for i := range h.Samples {
		if s := &h.Samples[i]; s.Class == bench.Main && s.Due < cfg.Duration {
			f.Offered++
		}
	}
	for i, s := range h.Statuses {
		f.Statuses = append(f.Statuses, results.Final{Node: h.Nodes[i], Status: s})
	}
	if err != nil {
		f.Failure = err.Error()
	}
	return f, h, err
}

// Host is the name of the deterministic simulator in [results.Facts].
const Host = "sim"

// Expected returns the verdict that the history of the broken or the correct system should get.
func Expected(planted bool) string {
	if planted {
		return "illegal"
	}
	return "ok"
}
