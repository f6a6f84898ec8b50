package twopcraft

import (
	"nines/adapters/commit"
	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica/step"
)

// Config holds the protocol's settings.
type Config struct {
	raftshard.Config
	Parallel bool
}

// DefaultConfig returns the default Raft groups, without parallel commits.
func DefaultConfig() Config { return Config{Config: raftshard.DefaultConfig()} }

// Points returns the protocol points at which faults can be injected.
func Points() []string {
	return []string{twopc.Prepared, twopc.Voted, twopc.Decided, raft.PointElected}
}

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New { return cfg.machines(cfg.protocol().Rules) }

// AbortsFromMemory is like New, with the bug of [twopc.Variant.AbortsFromMemory].
func AbortsFromMemory(cfg Config) step.New { return cfg.machines(cfg.protocol().AbortsFromMemory) }

// VotesEarly is like New, with the bug of [twopc.Variant.VotesEarly].
func VotesEarly(cfg Config) step.New { return cfg.machines(cfg.protocol().VotesEarly) }

func (c Config) protocol() twopc.Variant {
	return twopc.Variant{PresumeAbort: true, Replicated: true, Parallel: c.Parallel}
}

func (c Config) machines(rules func(*commit.Node) commit.Rules) step.New {
	open := func(n *raftshard.Node) (raftshard.Protocol, error) {
		s := &shard{node: n, rules: rules}
		return s, s.Restore(nil)
	}
	return func(env step.Config) (step.Machine, error) { return raftshard.NewNode(c.Config, env, open) }
}
