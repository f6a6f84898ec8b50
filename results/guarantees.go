package results

import (
	"slices"
)

// Guarantees are the properties that a system declares, given its settings. They decide the verdict.
// Anomalies are reported whether or not they are guaranteed to be absent.
type Guarantees struct {
	Reads      string `json:"reads"`      // linearizable, lease, committed or local
	Durability string `json:"durability"` // what an acknowledged write survives, in words
	Replicated bool   `json:"replicated"` // every node holds all data, so the replicas must converge
	// Forgets refers to the page of the system's documentation that says acknowledged writes may be lost.
	// Unless Survives is set, lost writes are then never a violation.
	Forgets string `json:"forgets,omitempty"`
	// Leaderless means that the system replicates without a single leader: either every node reports
	// itself as leader, or none does.
	Leaderless bool `json:"leaderless,omitempty"`
	// Partitioned means that the keys are sharded across the nodes, or across groups of them. No lock or
	// in-doubt transaction may remain at the end. At most one of Replicated and Partitioned is set.
	Partitioned bool `json:"partitioned,omitempty"`
	// Txns is the isolation level: strict-serializable, serializable, snapshot-isolation, read-committed
	// or [NotGuaranteed]. It is empty if the system has no transactions.
	Txns string `json:"txns,omitempty"`

	// Survives is the most severe failure that acknowledged writes survive. It is empty for in-process
	// systems and in older files.
	Survives DurabilityLevel `json:"survives,omitempty"`
	// AsyncReplication means that a failover may lose acknowledged writes, whatever Survives says.
	AsyncReplication bool `json:"async_replication,omitempty"`
	// LeaderReads means that reads are served by a node that considers itself the leader.
	LeaderReads bool `json:"leader_reads,omitempty"`
	// UnacknowledgedReads means that a commit which was not acknowledged may be read, and then be undone by
	// a failover.
	UnacknowledgedReads bool `json:"unacknowledged_reads,omitempty"`
	// LinearizableWrites means that writes and successful swaps are linearizable, even if reads are not.
	LinearizableWrites bool `json:"linearizable_writes,omitempty"`
	// CommittedReads means that a value which was read is never rolled back, even if reads may be stale.
	CommittedReads bool `json:"committed_reads,omitempty"`
	// ReportsOutcomes means that replicated shards report how each transaction that was in doubt ended, so that
	// atomicity can be checked.
	ReportsOutcomes bool `json:"reports_outcomes,omitempty"`
	// Watches is what the events of a watch guarantee: every-change or latest-value. It is empty if nines cannot watch
	// the system.
	Watches WatchLevel `json:"watches,omitempty"`
	// Source is the page of the product's documentation that states the guarantees.
	Source string `json:"source,omitempty"`
	// Declared holds the guarantees that the scenario gave. The fields above already reflect them.
	Declared Declared `json:"declared,omitzero"`
	// Design has what the reports need to know about a built-in system.
	Design Design `json:"design,omitzero"`
}

// NotGuaranteed is the value of [Guarantees].Reads and Txns if the scenario turns the guarantee off.
// "none" cannot serve that purpose, because in these fields it means that the system stores no data.
const NotGuaranteed = "not guaranteed"

// Declared is the guarantees field of a scenario's system. An empty field was not given, and "none"
// turns a guarantee off.
type Declared struct {
	Reads       string `json:"reads,omitempty"`
	Durability  string `json:"durability,omitempty"`
	Isolation   string `json:"isolation,omitempty"`
	Convergence string `json:"convergence,omitempty"`
	Writes      string `json:"writes,omitempty"`
}

// A DurabilityLevel names the most severe failure that acknowledged writes survive.
type DurabilityLevel string

// The levels, weakest first.
const (
	DurableNever        DurabilityLevel = "none"       // writes may be lost at any time
	DurableUntilRestart DurabilityLevel = "no-restart" // writes are kept while no process restarts
	DurableOnCrash      DurabilityLevel = "crash"      // writes survive SIGKILL, which spares the page cache
	DurableOnPowerLoss  DurabilityLevel = "power-loss" // writes survive the loss of all data that was not fsynced
	DurableOnCorruption DurabilityLevel = "corruption" // writes survive damage to stored files
)

// Covers reports whether l is at least as strong as other.
func (l DurabilityLevel) Covers(other DurabilityLevel) bool {
	order := []DurabilityLevel{DurableNever, DurableUntilRestart, DurableOnCrash, DurableOnPowerLoss, DurableOnCorruption}
	return slices.Index(order, l) >= slices.Index(order, other)
}

// Linearizable reports whether the history must be linearizable.
func (g Guarantees) Linearizable() bool { return g.Reads == "linearizable" || g.Reads == "lease" }

// Led reports whether the system has a single leader.
func (g Guarantees) Led() bool { return !g.Partitioned && !g.Leaderless }

// WithDurability returns g with the given durability, and with Durability and Forgets set to match.
func (g Guarantees) WithDurability(level DurabilityLevel, asyncReplication bool) Guarantees {
	g.Survives, g.AsyncReplication = level, asyncReplication
	g.Durability = map[DurabilityLevel]string{
		DurableNever:        NotGuaranteed,
		DurableUntilRestart: "acknowledged writes are kept only while no process restarts",
		DurableOnCrash:      "acknowledged writes survive process crashes, but not a power loss",
		DurableOnPowerLoss:  "acknowledged writes survive a power loss of all nodes",
		DurableOnCorruption: "acknowledged writes survive a power loss and damaged files",
	}[level]
	if asyncReplication && level != DurableNever {
		g.Durability += "; a failover may lose them"
	}
	if !asyncReplication && level.Covers(DurableOnPowerLoss) {
		g.Forgets = ""
	} else if g.Forgets == "" {
		g.Forgets = g.Source
	}
	return g
}

// With returns g overridden by the guarantees that a scenario declares. A declared durability includes
// failovers. Turning off the guarantee of reads also turns off that of writes, unless it is declared.
func (g Guarantees) With(d Declared) Guarantees {
	override := func(field *string, declared string) {
		switch {
		case declared == "none":
			*field = NotGuaranteed
		case declared != "":
			*field = declared
		}
	}
	g.Declared = d
	override(&g.Reads, d.Reads)
	if d.Reads != "" {
		g.CommittedReads = d.Reads == "committed"
	}
	if d.Writes != "" || d.Reads == "none" {
		g.LinearizableWrites = d.Writes == "linearizable"
	}
	if g.Txns != "" {
		override(&g.Txns, d.Isolation)
	}
	if d.Durability != "" {
		g = g.WithDurability(DurabilityLevel(d.Durability), false)
	}
	return g
}

// A WatchLevel is what a system guarantees about the events of a watch. At every level, each event is a real write.
type WatchLevel string

// The levels.
const (
	// EveryChange means that each change arrives once, in the order of the revisions, unless the server reports
	// that it has compacted its history.
	EveryChange WatchLevel = "every-change"
	// LatestValue means that a watcher may skip values of a key, but never goes back. It is notified of a change
	// before it can read that change or a later one.
	LatestValue WatchLevel = "latest-value"
	// UncheckedWatches turns the checks of an imported history off.
	UncheckedWatches WatchLevel = "none"
)
