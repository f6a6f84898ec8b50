package twopcraft

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/internal/protocol/raftcore"
	"nines/internal/protocol/twophase"
)

// DefaultShards is the number of shards in a cluster of the default size.
const DefaultShards = 3

// Config holds the protocol's settings.
type Config struct {
	Replicas int // consecutive nodes that form a shard
	Parallel bool
	Raft     raftcore.Config
}

// DefaultConfig returns three replicas, with Raft configured as databases run it.
func DefaultConfig() Config {
	return Config{Replicas: 3, Raft: raftcore.Config{PreVote: true, CheckQuorum: true}}
}

// Validate returns an error unless the nodes can be divided into shards.
func (c Config) Validate(nodes int) error {
	switch {
	case c.Replicas < 1:
		return fmt.Errorf("replicas: %d: want 1 or more", c.Replicas)
	case nodes%c.Replicas != 0:
		const format = "%d nodes cannot form shards of %d replicas: set nodes to a multiple of %[2]d, such as %d"
		return fmt.Errorf(format, nodes, c.Replicas, DefaultShards*c.Replicas)
	}
	return nil
}

// Points returns the protocol points at which faults can be injected.
func Points() []string {
	return []string{twophase.Prepared, twophase.Voted, twophase.Decided, raftcore.PointElected}
}

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New { return cfg.machines(cfg.protocol().Rules) }

// AbortsFromMemory is like New, with the bug of [twophase.Config.AbortsFromMemory].
func AbortsFromMemory(cfg Config) step.New { return cfg.machines(cfg.protocol().AbortsFromMemory) }

// VotesEarly is like New, with the bug of [twophase.Config.VotesEarly].
func VotesEarly(cfg Config) step.New { return cfg.machines(cfg.protocol().VotesEarly) }

func (c Config) protocol() twophase.Config {
	return twophase.Config{PresumeAbort: true, Replicated: true, Parallel: c.Parallel}
}

func (c Config) machines(rules func(*commit.Node) commit.Rules) step.New {
	return func(env step.Config) (step.Machine, error) { return newNode(c, env, rules) }
}

// Serves is the argument of [step.Serves]: every node accepts every call.
func Serves(*replica.Call) bool { return true }

// Open returns a function that opens nodes with the machines of this package.
func Open(machines step.New) replica.Open {
	transfer := func(to int) any { return transferRequest{to} }
	return step.Open(machines, step.Partitioned(), step.Serves(Serves), step.Transfers(transfer))
}
