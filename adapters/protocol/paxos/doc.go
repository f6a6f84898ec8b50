// Package paxos implements Multi-Paxos, with the optimizations of a production system, as a pure
// [step.Machine].
//
// The log is a sequence of slots. Each slot is one instance of single-decree Paxos (Lamport, "Paxos made
// simple", 2001): a value is chosen when a phase-2 quorum has accepted it in one [Ballot]. On top of
// that:
//
//   - A stable leader runs phase 1 once for all open slots. After that, a command costs one round trip
//     to a quorum and one fsync on each of its members. Commands that arrive in the same step are
//     batched, and batches are pipelined.
//   - The leader's messages carry the commit index, up to which every slot is chosen. A follower treats
//     such a slot as chosen if it accepted the value in that leader's ballot, since a leader proposes
//     one value per slot. It fetches values that it lacks or that it accepted in another ballot.
//   - A new leader proposes again the values found in phase 1, fills gaps with no-ops, and appends a
//     no-op of its own. Once that no-op commits, the leader has every acknowledged write and starts
//     serving reads.
//   - A node that has heard from a leader within the election timeout rejects other candidates. A
//     candidate runs a pre-vote first, so a node that was partitioned away does not depose a healthy
//     leader.
//
// Promises and accepted values are durable before they are reported to another node. The leader counts
// its own acceptance only once it is durable.
//
// The roles of the papers are in acceptor.go, election.go, proposer.go and learner.go. The protocol
// without a stable leader is in classic.go, and broken.go has variants with deliberate bugs that the
// checkers must find.
//
// This package is an implementation detail of nines.
package paxos
