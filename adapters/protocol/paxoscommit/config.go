package paxoscommit

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/internal/humanize"
)

// Config holds the protocol's settings.
type Config struct {
	// F is the number of acceptors that may fail without blocking a transaction. Each transaction has
	// 2F+1 acceptors.
	F int
}

// DefaultConfig returns a configuration that tolerates the failure of one acceptor.
func DefaultConfig() Config { return Config{F: 1} }

// maxNodes limits the cluster size so that a set of nodes fits in a uint64.
const maxNodes = 64

// Validate returns an error if the configuration is invalid for a cluster of the given size.
func (c Config) Validate(nodes int) error {
	switch {
	case c.F < 0:
		return fmt.Errorf("paxoscommit: F is %d, want 0 or more tolerated failures", c.F)
	case c.F >= maxNodes/2 || nodes < 2*c.F+1:
		return fmt.Errorf("paxoscommit: F = %d takes 2F+1 = %d acceptors, and there are %s: want more nodes, or F of at most %d",
			c.F, 2*c.F+1, humanize.Count(nodes, "node"), (nodes-1)/2)
	case nodes > maxNodes:
		return fmt.Errorf("paxoscommit: %d nodes, want at most %d", nodes, maxNodes)
	}
	return nil
}

// Names of the protocol points (failpoints).
const (
	Prepared = "prepared" // a participant's prepare record is durable, but its vote is not yet sent
	Voted    = "voted"    // the coordinator knows that F+1 acceptors have all votes, and has not decided
	Decided  = "decided"  // the decision is final, but has not been announced
)

// Points returns the protocol points at which faults can be injected.
func Points() []string { return []string{Prepared, Voted, Decided} }

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New {
	return func(sc step.Config) (step.Machine, error) {
		if err := cfg.Validate(len(sc.Members)); err != nil {
			return nil, err
		}
		return commit.New(sc, func(n *commit.Node) commit.Rules { return newRules(cfg.F, n, &sc) }), nil
	}
}

// Open returns a function that opens nodes with this configuration.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.Validate(max(1, 2*cfg.F+1)); err != nil {
		return nil, err
	}
	return step.Open(New(cfg), step.Partitioned()), nil
}
