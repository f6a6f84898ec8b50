// Package replica defines the interface that a protocol implements to become a system under test, and
// has the code that all such systems share: client sessions, forwarding to the leader, and retries.
//
// An adapter is an [Open] function, which starts a [Replica] from an [Env]. A [Node] supplies what most adapters need besides
// their library. docs/guides/enter-the-comparison.md has the rules for all adapters.
//
// # A system without a leader or a single log
//
// Such a system implements [Replica] without a [Node], and follows these rules too:
//
//   - Report any leader through Env.Events, because requests are forwarded to that node. Report installing and
//     installed around saving a received snapshot.
//   - Messages can be lost, so retransmit them.
//   - At shutdown, reject the calls that never entered the log. End all others with [ErrLost], which means that the
//     outcome is unknown. Rejecting a call that took effect makes a correct system look incorrect, and the opposite
//     mistake can hide a bug.
//   - Status must return while the disk is stalled, so publish a copy. Make Digest independent of the order of commands
//     that commute, and count the undecided commands in InDoubt.
//
// # A commit protocol
//
// Replicas, Guarantees, Failpoints and Deduplicates below are fields of the system's declaration in package system.
//
//   - Any node must coordinate a request for any keys. Without Replicas, shard i is Env.Members[i]. kv.Execute runs a
//     shard's part of a transaction. A single compare-and-swap that finds another value returns that value, and no
//     error.
//   - After a conflict, wait or retry, because the conformance suite needs half of its conflicting transactions to
//     commit.
//   - Status has the number of locked keys and of undecided transactions. Both must return to 0.
//   - Report bench.EventInDoubt when a participant learns an outcome late, except for a request that only reads. Set
//     Txn to the request's Op.Arg, and give each retry a higher Term. Otherwise the atomicity check confuses different
//     transactions. With Replicas, that check runs only if Guarantees.ReportsOutcomes is set.
//   - List voted in Failpoints, and pass it to Env.Points when the coordinator has all votes and has not decided.
//     Without it, the scorecard's coordinator rows are n/a.
//   - Duplicates are not tested. Set Deduplicates only if a running node never returns [ErrLost], or if it removes
//     duplicates.
package replica
