// Package raft implements Raft as described in the paper (Ongaro and Ousterhout, "In search of an
// understandable consensus algorithm", 2014), as a pure [step.Machine].
//
// Production libraries extend the protocol, so they no longer behave as measured in the paper and in
// articles about it. This package has the rules of figure 2, plus the parts of Ongaro's thesis
// ("Consensus: bridging theory and practice", 2014) that a working system needs:
//
//   - Each election timeout is drawn uniformly from a configurable range, with a resolution of 10 µs.
//   - A node answers a message from an earlier term with its own term. A partitioned node keeps starting
//     elections, and therefore deposes the leader when it rejoins. [Config.PreVote], which prevents
//     this, and [Config.CheckQuorum] are off by default.
//   - A new leader appends a no-op entry, because it may not commit entries of earlier terms by counting
//     replicas. Once the no-op commits, it serves reads, each confirmed by a round of heartbeats
//     (thesis, 6.4).
//   - Commands that arrive in the same step are batched, and batches are pipelined. Entries not
//     acknowledged within a heartbeat interval are retransmitted.
//   - Logs are compacted after snapshots, and followers that need compacted entries receive the snapshot
//     (chapter 5). Leadership transfer is supported (3.10); membership changes are not.
//
// Votes and entries are durable before they are reported to another node. The leader counts its own copy
// of an entry only once it is durable.
//
// [New] replicates the key-value store, and a [Log] replicates any other state machine, such as a shard of 2pc-raft.
// The roles of the paper are in election.go, leader.go and follower.go, and the persistent state is in log.go.
// A variant with a deliberate bug, which the checkers must find, is in broken.go.
//
// This package is an implementation detail of nines.
package raft
