package threepc

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

// Config holds the protocol's settings. There are none.
type Config struct{}

// DefaultConfig returns the only configuration.
func DefaultConfig() Config { return Config{} }

// Validate returns an error if the cluster size is invalid.
func (Config) Validate(nodes int) error {
	if nodes < 1 {
		return fmt.Errorf("3pc: %d nodes, want 1 or more", nodes)
	}
	return nil
}

// Names of the protocol points (failpoints).
const (
	Prepared     = "prepared"     // a participant's prepare record is durable, but its vote is not yet sent
	Voted        = "voted"        // the coordinator has all votes, but has not sent precommit
	Precommitted = "precommitted" // a participant's precommit record is durable, but not yet acknowledged
	Decided      = "decided"      // all participants have precommitted, but commit is not yet sent
)

// Points returns the protocol points at which faults can be injected.
func Points() []string { return []string{Prepared, Voted, Precommitted, Decided} }

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New {
	return func(sc step.Config) (step.Machine, error) {
		if err := cfg.Validate(len(sc.Members)); err != nil {
			return nil, err
		}
		return commit.New(sc, func(n *commit.Node) commit.Rules {
			return &rules{Node: n, self: sc.Self, members: sc.Members, terminations: make(map[commit.ID]*termination)}
		}), nil
	}
}

// Open returns a function that opens nodes with this configuration.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.Validate(1); err != nil {
		return nil, err
	}
	return step.Open(New(cfg), step.Partitioned()), nil
}
