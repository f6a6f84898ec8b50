package omnipaxos

import (
	"fmt"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// Reads selects how a server serves reads.
type Reads string

const (
	// ReadIndex serves a batch of reads after a majority has confirmed that the leader's ballot is still
	// the highest. Reads are linearizable.
	ReadIndex Reads = "linearizable"
	// ReadLocal serves reads from the server's own state, which may be stale.
	ReadLocal Reads = "local"
)

// Config holds the protocol's settings.
type Config struct {
	Reads Reads // default ReadIndex
}

// DefaultConfig returns a configuration with linearizable reads.
func DefaultConfig() Config { return Config{Reads: ReadIndex} }

// Validate returns an error if the configuration is invalid for a cluster of the given size.
func (c Config) Validate(nodes int) error {
	if nodes < 1 || nodes > step.MostMembers {
		return fmt.Errorf("%d nodes: want 1 to %d", nodes, step.MostMembers)
	}
	return c.check()
}

// check validates the settings that do not depend on the cluster size.
func (c Config) check() error {
	switch c.Reads {
	case ReadIndex, ReadLocal:
		return nil
	}
	return fmt.Errorf("reads: %q is not a read mode: want linearizable or local", c.Reads)
}

// PointElected is the protocol point that a new leader reaches after adopting the most up-to-date log of
// a majority, and before synchronizing its followers.
const PointElected = "elected"

// Points returns the protocol points at which faults can be injected.
func Points() []string { return []string{PointElected} }

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New {
	return func(env step.Config) (step.Machine, error) {
		if err := cfg.Validate(len(env.Members)); err != nil {
			return nil, fmt.Errorf("omnipaxos: %w", err)
		}
		return newNode(cfg, env), nil
	}
}

// Open returns a function that opens nodes with this configuration.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.check(); err != nil {
		return nil, fmt.Errorf("omnipaxos: %w", err)
	}
	local := func(c *replica.Call) bool { return cfg.Reads == ReadLocal && c.Op.Kind == bench.Read }
	return step.Open(New(cfg), step.Serves(local)), nil
}
