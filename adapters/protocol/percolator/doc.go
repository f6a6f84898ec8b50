// Package percolator implements the optimistic multi-version transactions of Percolator (Peng and Dabek, OSDI 2010,
// sections 2.2 and 2.3) over shards that are Raft groups, as TiDB does. It provides snapshot isolation.
//
// # Transactions
//
// The shard leader that receives a request coordinates it, and keeps nothing about it on disk. It gets a start timestamp,
// reads that snapshot, prewrites on all written shards at once, gets a commit timestamp, and commits on the primary. It
// then replies, and commits on the secondaries. A shard locks all its keys of a transaction in one command, so the
// primary is a shard and not a key.
//
// A read waits for a lock with an earlier start timestamp, because that transaction may commit below the snapshot. A
// prewrite fails on a version or a lock that is newer than its snapshot. As in TiDB, it waits for an older lock. On the
// coordinator's own shard, where the transaction holds nothing yet, it is retried instead.
//
// # Timestamps
//
// The leader of the first shard is the oracle. The high bits of a timestamp are its Raft term, so an election durably
// reserves a range above all earlier ones. Like a read, a timestamp is returned only once the leadership is confirmed,
// by a round of heartbeats or by a lease.
//
// # Abandoned locks
//
// Leaders exchange a [progress] message once per heartbeat interval, in place of the paper's liveness tokens. A lock is
// abandoned if its coordinator was replaced, has finished with it, or has been silent for an election timeout. The lock's
// shard then tries to roll back the primary, and adopts the outcome that the primary has recorded. That is safe even if
// the coordinator is alive. A rollback record keeps a late prewrite from taking the lock again.
//
// # Garbage collection
//
// The safe point of a shard is the oldest snapshot that a live coordinator may use. The shard removes the versions that
// only older snapshots see, and refuses reads and prewrites below it. A primary keeps a commit record until each secondary
// has reported that it has no lock as old.
//
// # Further differences from the paper
//
// Shards resolve a dead coordinator's locks without waiting for a reader. As in TiDB, single-key reads need no
// timestamp.
//
// # Latency
//
// A transfer between two shards takes two round trips each for the start timestamp, the read, the prewrite and the
// commit timestamp, and one to commit the primary. With leases, the timestamps and the read take one each. A
// coordinator in the first shard saves two round trips, and forwarding adds one.
//
// Conflicts are retried for an election timeout, and then count as one abort. Unlike in package twopcraft, slow
// attempts and single-key writes are retried too.
//
// This package is an implementation detail of nines.
package percolator
