// Package system has the declaration of an in-process system. One declaration serves the conformance suite in package
// adaptertest, the Go benchmarks in package benchtest, and the command line in package cmd. The built-in protocols are
// declared in the same way, such as by [nines/adapters/protocol/raft.System].
//
// docs/guides/enter-the-comparison.md leads from an empty module to a scorecard.
package system

import (
	"time"

	"nines/adapters/replica"
	"nines/chaos"
	"nines/results"
)

// A System declares an implementation of a protocol. Only Name and Open are required. The zero values of the other
// fields describe a system like Raft: it has one leader, needs a majority of any number of nodes, is linearizable, and
// keeps every acknowledged write.
type System struct {
	Name string       // the name that scenarios and --systems use
	Open replica.Open // starts one node; Configure may set it instead
	// Deduplicates declares that the system applies a command only once, however often it is submitted with the same
	// session and sequence number, as [nines/adapters/kv.State] does. Only then is a write with an unknown outcome
	// sent again. If it is false for a system with one leader, nines finds out before a trial: it opens a separate
	// cluster, and repeats commands there. A system without a leader that never returns [replica.ErrLost] may set it too,
	// because it gets no duplicates.
	Deduplicates bool
	About        string // one line for nines list
	// Qualifiers are conditions that change the rank of the system, each in a few words, such as "no leases".
	// A scorecard shows them beside the name.
	Qualifiers []string

	// Settings are the options that a scenario can set.
	Settings []Setting
	// Configure gets a copy of the declaration and the value of every setting, and sets the fields that depend on them.
	// Name, Nodes, Resizable, Sharded and OwnFiles must stay as they are. It is called often, and must start nothing.
	Configure func(s *System, settings map[string]string) error

	Nodes     int  // the size of every cluster, or 0 if the scenario chooses it
	Resizable bool // whether Nodes is only the default size
	// CheckNodes, if set, returns an error if the system cannot run on that many nodes.
	CheckNodes func(nodes int) error

	// Leaderless means that each node proposes the requests that it receives.
	Leaderless bool
	// Sharded means that each key belongs to one shard, and that any node coordinates the requests that it receives.
	Sharded bool
	// Replicas is the number of consecutive nodes that form a shard and elect its leader. If it is 0, each node is a shard.
	Replicas int
	// Owner returns the shard of a key, from 0 to shards-1. The default is [nines/adapters/commit.Owner].
	Owner  func(key uint64, shards int) int
	Quorum Quorum

	Guarantees Guarantees
	Elections  Elections
	Library    Library

	// Unsupported are the faults that cannot affect the system, and so are not injected. A trial also finds by itself
	// that the nodes do not use their clock, disk or links, or lack an optional interface of package replica.
	Unsupported chaos.Caps
	// Failpoints are those of [chaos.PointWords] that the nodes pass to Env.Points.
	Failpoints []string
	// EventLoop means that the nodes start no goroutine if Env.Agenda is set, like those of
	// [nines/adapters/replica/step.Open]. Trials in virtual time then repeat exactly, and can pause the nodes.
	EventLoop bool
	// OwnFiles means that the nodes write ordinary files to Env.Dir, instead of using Env.Disk. Power loss and disk faults
	// are then not injected, and fsyncs are neither counted nor modeled.
	OwnFiles bool
	// CommitCost, if set, returns the theoretical cost of a transaction, which reports show beside the measured cost.
	CommitCost func(participants int) results.Expected
}

// A Setting is an option of a system.
type Setting struct {
	Name, Default, About string
}

// A Quorum says how many nodes of the cluster, or of each shard, must be running and connected. A size is a number,
// [Majority] or [All].
type Quorum struct {
	Elect  int    // to elect a leader
	Serve  int    // to accept writes, including the leader
	Source string // where the sizes are published
}

// The sizes of a quorum that depend on the number of nodes.
const (
	Majority = 0
	All      = -1
)

// Guarantees decide which anomalies are violations.
type Guarantees struct {
	Reads Reads // the default is LinearizableReads
	// Isolation is strict-serializable, which is the default, or serializable, snapshot-isolation or read-committed.
	// It is [NoTransactions] if the system has none.
	Isolation string
	// Survives is the most severe failure of all nodes that acknowledged writes survive. The default is a power loss.
	Survives results.DurabilityLevel
	// Acknowledged completes the words "answered when" in reports, as in "a majority has it on disk".
	Acknowledged string
	// Synchronous means that the system is correct only while messages and disks are never slow.
	Synchronous bool
	// ReportsOutcomes means that replicated shards report an in-doubt event with the outcome of each transaction that was
	// in doubt, so that atomicity can be checked.
	ReportsOutcomes bool
}

// NoTransactions is the isolation of a system without transactions.
const NoTransactions = "none"

// Reads is what a read guarantees.
type Reads string

// The guarantees of reads.
const (
	LinearizableReads Reads = "linearizable"
	LeaseReads        Reads = "lease"                           // linearizable while the clocks are accurate
	StaleLeaseReads   Reads = "lease that outlives an election" // a former leader may serve stale values
	LocalReads        Reads = "local"                           // any node serves them, so they may be stale
)

// Elections describes a system that does not take both election timeouts from Env.Timing.
type Elections struct {
	// Ratio, unless it is 0, is the fixed ratio of the longest timeout to the shortest. Timing.ElectionMax is then unused.
	Ratio int
	// Timeout, unless it is 0, is the shortest timeout, which the system uses instead of Timing.Election.
	Timeout time.Duration
	// Check, if set, returns an error if the system cannot run with the scenario's timeouts.
	Check func(replica.Timing) error
}

// Library describes the library that an adapter wraps.
type Library struct {
	Module string // its path in go.mod
	// Defaults are the values of settings with which the system behaves as the library does by default, if that is not
	// the default of those settings. A scorecard applies them.
	Defaults map[string]string
	// Departures returns the options that the adapter changes from the library's defaults. Reports list them.
	Departures func(replica.Timing, replica.Batch) []Departure
}

// A Departure is an option that differs from a library's default. It has the string fields Option, Value and Default.
type Departure = results.Departure
