// Package calvin implements Calvin (Thomson and others, SIGMOD 2012, section 3) with synchronous replication.
//
// As in the paper, a replica is a whole copy of the database: node i of every shard. The nodes of one replica are each
// other's counterparts.
//
// # Sequencing
//
// Each shard is a Raft group of package raftshard. At the end of each epoch, its leader appends the requests that it
// has received, for any keys, and then a seal. Every node sends the committed batch to its counterparts. The global
// order is by epoch, then by the sequencer's shard, then by the order in its log. Clocks decide only when an epoch is
// sealed, so wrong clocks cost time and never correctness.
//
// # Execution
//
// Once a node has the batches of all shards for an epoch, it requests the locks of their transactions in order, and
// each lock is granted in that order. A transaction that has its locks reads its local keys. A micro-operation depends
// only on its own key, so all that another shard needs from these reads is a verdict: whether the transaction's own
// logic aborts it. Shards that write wait for the verdicts, which are sent one way and never logged.
//
// The sequencer replies when it has the results of all participants. A result exists only after every shard has
// committed its seal for the epoch, so any later request gets a later epoch. That makes the order strictly serializable.
// Reads are sequenced like writes.
//
// # Failures
//
// Batches, verdicts and results are the same in all replicas. A node that misses some, or whose counterpart lags,
// therefore subscribes to all nodes of that shard for a while.
//
// A node recovers from a checkpoint, by executing the later epochs again. Batches and verdicts are kept, also in
// snapshots, until a majority of the shard that needs them has a later checkpoint on disk. Any running majority thus
// includes a node that can recover, and the others copy its state. While a shard has no leader, no epoch is complete
// and nothing executes. The other sequencers then reject requests after a while, which bounds the backlog.
//
// # Differences from the paper
//
// Raft replaces ZooKeeper, and shards exchange only whether their reads abort a transaction. A node that waits for a
// heartbeat interval turns to the other regions. Checkpoints include what other shards need for recovery.
//
// # Latency
//
// A request waits for these steps, and for forwarding unless it arrives at a leader:
//
//   - The epoch ends, after half an epoch on average.
//   - The slowest shard replicates its batch, in two message delays and one fsync.
//   - That commit reaches the request's region, in one delay unless that shard's leader is there.
//   - The participants get the batch and return their results, in two delays within the region.
//
// Locks are held for one such local delay. The failpoint decided follows the commit of a batch.
//
// This package is an implementation detail of nines.
package calvin
