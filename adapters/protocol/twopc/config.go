package twopc

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

// Presume selects the protocol variant by what is presumed of a transaction that its coordinator does
// not know.
type Presume string

// The supported variants.
const (
	Nothing Presume = "nothing" // an abort is logged and acknowledged like a commit
	Abort   Presume = "abort"   // the coordinator does not log an abort, and participants do not acknowledge it
)

// Config holds the protocol's settings.
type Config struct {
	Presume Presume
}

// DefaultConfig returns a configuration for the presumed-nothing variant.
func DefaultConfig() Config { return Config{Presume: Nothing} }

// Validate returns an error if the configuration is invalid for a cluster of the given size.
func (c Config) Validate(nodes int) error {
	switch {
	case c.Presume != Nothing && c.Presume != Abort:
		return fmt.Errorf("2pc: presume %q, want %q or %q", c.Presume, Nothing, Abort)
	case nodes < 1:
		return fmt.Errorf("2pc: %d nodes, want 1 or more", nodes)
	}
	return nil
}

// Names of the protocol points (failpoints).
const (
	Prepared = "prepared" // a participant's prepare record is durable, but its vote is not yet sent
	Voted    = "voted"    // the coordinator has all votes, but has not decided
	Decided  = "decided"  // the coordinator's decision is durable, but not yet announced
)

// Points returns the protocol points at which faults can be injected.
func Points() []string { return []string{Prepared, Voted, Decided} }

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New {
	return func(sc step.Config) (step.Machine, error) {
		if err := cfg.Validate(len(sc.Members)); err != nil {
			return nil, err
		}
		return commit.New(sc, Variant{PresumeAbort: cfg.Presume == Abort}.Rules), nil
	}
}

// Open returns a function that opens nodes with this configuration.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.Validate(1); err != nil {
		return nil, err
	}
	return step.Open(New(cfg), step.Partitioned()), nil
}
