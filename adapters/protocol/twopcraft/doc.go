// Package twopcraft implements two-phase commit over shards that are Raft groups, as in Spanner (Corbett and others,
// OSDI 2012, section 4.2.1). It only connects the rules of package twopc, the locks and records of package commit,
// and the Raft groups of package raftshard.
//
// # Replication
//
// The leader of each shard runs a [commit.Node] with presumed abort, whose members are the shards and whose disk is
// the Raft log. Where that Node waits for an fsync, it now waits until its records are committed and a majority has
// confirmed its leadership. Every node applies the committed records to a [commit.Replica], and takes its snapshots
// from that. A new leader starts from its Replica, so to the commit protocol an election is a restart.
//
// A leader may have been deposed without knowing it. It therefore confirms its leadership before it returns what it
// has read, and before it answers "aborted" for a transaction that it does not know. There are no leases.
//
// # Parallel commits
//
// As in CockroachDB (Taft and others, SIGMOD 2020, section 3.1.1), the coordinator replicates a staging record while the
// participants replicate their votes, and replies as soon as all are durable. It then replicates the decision and
// announces it, so locks are held for as long as without this setting. A successor that finds a staging record
// collects the votes again.
//
// Each fsync of plain two-phase commit becomes a round of consensus, which adds two message delays. The three records
// that it writes without an fsync become rounds too, but no client waits for them. If the coordinator fails before it
// responds, the client does not learn the outcome. After a lock conflict, a coordinator retries for an election
// timeout, as long as each attempt takes less than a heartbeat interval.
//
// This package is an implementation detail of nines.
package twopcraft
