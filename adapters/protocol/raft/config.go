package raft

import (
	"cmp"
	"fmt"
	"time"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// Reads selects how a node serves reads.
type Reads string

const (
	// ReadIndex serves a batch of reads after a majority has confirmed that the node is still the leader
	// (thesis, 6.4). Reads are linearizable.
	ReadIndex Reads = "linearizable"
	// ReadLocal serves reads from the node's own state, which may be stale.
	ReadLocal Reads = "local"
)

// Config holds the protocol's settings.
type Config struct {
	Reads Reads // default ReadIndex
	// PreVote makes a node check that it could win before it starts an election. Nodes that hear from a
	// leader reject the pre-vote (thesis, 9.6).
	PreVote bool
	// CheckQuorum makes nodes that hear from a leader ignore candidates (4.2.3), and makes a leader step
	// down if it has not heard from a majority for an election timeout (6.2).
	CheckQuorum bool
	// Lease applies only to a [Log]; see [Log.Leased].
	Lease bool
	// Election is the range of election timeouts. The zero value selects the range that all systems
	// share, which by default is one to two times the election timeout.
	Election Range
}

// Range is an inclusive range from which timeouts are drawn.
type Range struct{ Least, Most time.Duration }

// String formats the range as, for example, 150ms..300ms.
func (r Range) String() string { return fmt.Sprintf("%v..%v", r.Least, r.Most) }

// DefaultConfig returns the configuration of the paper: linearizable reads, without PreVote or
// CheckQuorum.
func DefaultConfig() Config { return Config{Reads: ReadIndex} }

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	if c.Reads != ReadIndex && c.Reads != ReadLocal {
		return fmt.Errorf("reads: %q is not a read mode: want linearizable or local", c.Reads)
	}
	if r := c.Election; r != (Range{}) && (r.Least <= 0 || r.Most < r.Least) {
		return fmt.Errorf("election: %v: want a minimum above 0 and a maximum that is not below it", r)
	}
	return nil
}

// timeouts returns the bounds of the election timeout in ticks. The lower bound must exceed the
// heartbeat interval, or followers would depose every leader.
func (c Config) timeouts(env step.Config) (least, most uint64, err error) {
	if c.Election == (Range{}) {
		least = uint64(env.ElectionTicks)
		return least, cmp.Or(uint64(env.ElectionMaxTicks), 2*least), nil
	}
	least = uint64(c.Election.Least / env.Tick)
	if beat := uint64(env.HeartbeatTicks); least <= beat {
		const format = "election: %v..%v: want more than the heartbeat interval of %v"
		return 0, 0, fmt.Errorf(format, c.Election.Least, c.Election.Most, time.Duration(beat)*env.Tick)
	}
	return least, uint64(c.Election.Most / env.Tick), nil
}

// PointElected is the protocol point that a new leader reaches before its first heartbeat.
const PointElected = "elected"

// Points returns the protocol points at which faults can be injected.
func Points() []string { return []string{PointElected} }

// New returns a constructor for the nodes of a replicated key-value store.
func New(cfg Config) step.New {
	return func(env step.Config) (step.Machine, error) { return newNode(cfg, env) }
}

// transferRequest is the argument of [step.Transfers].
func transferRequest(to int) any { return &transferLeader{to} }

// tick is the resolution of a machine's clock.
const tick = 10 * time.Microsecond

// Open returns a function that opens nodes with this configuration.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("raft: %w", err)
	}
	local := func(c *replica.Call) bool { return cfg.Reads == ReadLocal && c.Op.Kind == bench.Read }
	return step.Open(New(cfg), step.Serves(local), step.Transfers(transferRequest), step.Tick(tick)), nil
}
