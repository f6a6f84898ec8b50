package paxos

import (
	"fmt"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/internal/humanize"
)

// Reads selects how a node serves reads.
type Reads string

const (
	// ReadIndex serves a batch of reads after a quorum has confirmed that the leader's ballot is still
	// the highest (Ongaro's thesis, section 6.4, which also applies to Paxos). Reads are linearizable.
	ReadIndex Reads = "linearizable"
	// ReadLease serves reads from the leader's state while it holds a lease, during which a quorum
	// rejects other candidates. Reads are linearizable as long as no node's clock runs more than 25%
	// faster than another's.
	ReadLease Reads = "lease"
	// ReadLocal serves reads from the node's own state, which may be stale.
	ReadLocal Reads = "local"
)

// Quorums holds the quorum size of each phase; 0 means a majority. Every phase-1 quorum must intersect
// every phase-2 quorum, but quorums of the same phase need not intersect (Howard, Malkhi, Spiegelman,
// "Flexible Paxos", 2016).
type Quorums struct {
	Phase1 int // to become leader
	Phase2 int // to choose a value, and to confirm a leader
}

// withDefaults replaces sizes of 0 with a majority of the given number of nodes.
func (q Quorums) withDefaults(nodes int) Quorums {
	if q.Phase1 == 0 {
		q.Phase1 = nodes/2 + 1
	}
	if q.Phase2 == 0 {
		q.Phase2 = nodes/2 + 1
	}
	return q
}

// Config holds the protocol's settings.
type Config struct {
	Reads   Reads // default ReadIndex
	Quorums Quorums
	// Classic runs the protocol without a stable leader: every node proposes the calls it receives, and
	// every proposal runs both phases. Reads are also proposals, unless they are local.
	Classic bool
}

// DefaultConfig returns a configuration with majority quorums and linearizable reads.
func DefaultConfig() Config { return Config{Reads: ReadIndex} }

// Validate returns an error if the configuration is invalid for a cluster of the given size.
func (c Config) Validate(nodes int) error {
	if nodes < 1 || nodes > step.MostMembers {
		return fmt.Errorf("%d nodes: want 1 to %d", nodes, step.MostMembers)
	}
	if err := c.check(); err != nil {
		return err
	}
	q := c.Quorums.withDefaults(nodes)
	for phase, size := range []int{q.Phase1, q.Phase2} {
		if size < 1 || size > nodes {
			return fmt.Errorf("quorums: %d nodes in phase %d: the cluster has %d", size, phase+1, nodes)
		}
	}
	if q.Phase1+q.Phase2 <= nodes {
		return fmt.Errorf("quorums: %s in phase 1 and %d in phase 2 need not share one of %d, "+
			"so a new leader could miss what was chosen: their sum must be at least %d",
			humanize.Count(q.Phase1, "node"), q.Phase2, nodes, nodes+1)
	}
	return nil
}

// check validates the settings that do not depend on the cluster size.
func (c Config) check() error {
	switch c.Reads {
	case ReadIndex, ReadLocal:
	case ReadLease:
		if c.Classic {
			return fmt.Errorf("reads: lease needs a leader that keeps its ballot, and with classic: true there is none: want linearizable or local")
		}
	default:
		return fmt.Errorf("reads: %q is not a read mode: want linearizable, lease or local", c.Reads)
	}
	return nil
}

// Names of the protocol points (failpoints).
const (
	// PointElected is reached by a new leader before its first proposal.
	PointElected = "elected"
	// PointPromised is reached by an acceptor after its promise is durable and before it is sent.
	PointPromised = "promised"
)

// Points returns the protocol points at which faults can be injected.
func Points() []string { return []string{PointElected, PointPromised} }

// New returns a constructor for the machines of a cluster.
func New(cfg Config) step.New {
	return func(env step.Config) (step.Machine, error) {
		if err := cfg.Validate(len(env.Members)); err != nil {
			return nil, fmt.Errorf("paxos: %w", err)
		}
		return newNode(cfg, env), nil
	}
}

// Open returns a function that opens nodes with this configuration. Quorum sizes are validated against
// the membership when a node is opened.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.check(); err != nil {
		return nil, fmt.Errorf("paxos: %w", err)
	}
	return step.Open(New(cfg), Serves(cfg)), nil
}

// Serves returns the driver option that lets a follower serve local reads.
func Serves(cfg Config) step.Option {
	return step.Serves(func(c *replica.Call) bool {
		return cfg.Reads == ReadLocal && c.Op.Kind == bench.Read
	})
}
