// Package replica defines the interface that a protocol implements to become a system under test, and
// has the code that all such systems share: client sessions, forwarding to the leader, and retries.
//
// An adapter is an [Open] function, which starts a [Replica] from an [Env]. A [Node] supplies what most adapters need besides
// their library. docs/guides/enter-the-comparison.md is the guide, and has the rules for reads, duplicates and time.
//
// # Rules for all adapters
//
//   - Replay the log with env.Disk.Replay, and only in Open.
//   - A panic would end all nodes, because they share a process. If the library panics on a disk error, pass the error
//     to Fail, and tell the library that the write succeeded. The node then sends no more messages and serves no more
//     calls, so it acknowledges nothing that the disk refused.
//   - Close must end every goroutine of the node and the library, or virtual time ends with a deadlock panic.
//     Node.Close waits for your handlers and proposals. If those block until the library stops, stop it from a function
//     that you pass to Go, once its context ends.
//   - You may hold your lock while you report an event, send a message or complete a call, because none of these calls
//     back into the node.
//   - A message's Appends method says whether it carries log entries. If your real transport has several connections to
//     a peer, a method Connection() uint8 chooses one.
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
