// Package paxoscommit implements Paxos Commit (Gray and Lamport, "Consensus on Transaction Commit", ACM
// Transactions on Database Systems 31(1), 2006), an atomic commit protocol that no single crash can
// block, as a step machine. Sharding, locks, the log and single-participant transactions come from
// package commit.
//
// # The protocol
//
// Each participant's vote, Prepared or Aborted, is a separate instance of Paxos, and all instances of a
// transaction share 2F+1 acceptors. The transaction commits if Prepared is chosen in every instance.
// Without failures:
//
//  1. The coordinator sends each participant its part.
//  2. A participant locks, executes, fsyncs its record (point prepared), and sends
//     phase 2a of ballot 0 directly to F+1 acceptors. It is the only proposer in
//     ballot 0 of its instance, and only ever proposes Prepared there.
//  3. An acceptor that has all votes fsyncs them in one record, and sends one phase 2b
//     message to the coordinator.
//  4. When F+1 acceptors have all votes, the transaction is committed (points voted
//     and decided). The coordinator needs no fsync, because the votes are durable at
//     the acceptors. It replies to the client and notifies the participants.
//
// A participant that refuses records this durably, so that it can never propose Prepared, and notifies
// the coordinator, which can then abort unilaterally. The coordinator's own refusal need not be durable,
// because no other node could ask it again.
//
// # Acceptors
//
// The acceptors of a transaction are its coordinator, then its other participants, then other nodes, in
// ring order. Normally only the first F+1 are used. This co-locates acceptors with participants and
// spreads the load. (The paper allows any nodes to be acceptors; here there is no fixed set.) With F = 0
// the coordinator is the only acceptor: its record of the votes is the decision record of two-phase
// commit, and the protocol blocks in the same way. If one of the first F+1 is silent, the coordinator
// asks for the votes to be sent to all 2F+1, still in ballot 0. It does so from the start for later
// transactions, until it hears from that acceptor.
//
// # Failures
//
// A participant that has been in doubt for an election timeout starts a ballot of its own, as does a
// coordinator that has waited for three quarters of one. The leader runs phase 1 for all instances of
// the transaction at once. In phase 2 it proposes the value with the highest ballot in each instance, or
// Aborted if no value can have been chosen. The participants' timeouts are staggered by a heartbeat
// interval, and a preempted leader backs off for a random time. A ballot needs F+1 acceptors, so every
// transaction terminates with up to F of the 2F+1 down. A ballot consists of its round, its leader and
// the leader's durable epoch, so proposals from before and after a crash are never confused. Phase 2 is
// skipped if F+1 acceptors have accepted all of ballot 0, or if a participant reports that it has
// committed.
//
// The client sees an abort if a participant refused or Aborted was chosen, and a commit if Prepared was
// chosen in every instance. The outcome is unknown if the coordinator stops, or if the transaction's
// results were lost with a participant.
//
// # The log
//
// An acceptor's record of a transaction holds its promise and votes, and replaces earlier records.
// Participants use the records of package commit. The record that a transaction has finished needs no
// fsync of its own: once per heartbeat interval, a node makes all such records durable with one fsync
// and sends one message to each coordinator. When a transaction has finished everywhere, the coordinator
// piggybacks that on later transactions, and the acceptors forget it. A coordinator may be idle or have
// restarted, so after four election timeouts the acceptors query the participants themselves.
//
// # Cost
//
// The table shows the cost of a committed transaction with N participants: messages between different
// nodes, fsyncs, and message delays until the client has its reply and until the last
// participant knows the outcome. TestCost verifies it for F = 0 to 2 and N = 2 to 6.
//
//	coordinator participates        N(F+3) + F − 2 − min(N, F+1)  messages
//	  prepare                         N−1
//	  phase 2a                        N(F+1) − min(N, F+1)
//	  phase 2b                        F
//	  decision                        N−1
//	  for F+1 ≤ N                     N(F+3) − 3
//	coordinator does not            N(F+3) + F − min(N, F)        messages
//	fsyncs                          N + F + 1
//	message delays                  3, and 4 for the participants; one less if F = 0
//	                                (or if F = 1, N = 2, and the coordinator participates)
//
// This agrees with Gray and Lamport's comparison with two-phase commit. They count N + F + 1
// fsyncs, and N(F+3) − 3 messages if each acceptor is co-located with a participant and the first also
// with the leader. Their 5 message delays start with a participant asking the leader to begin; here that
// is the client's call, which leaves 4. Neither count includes the participants' commit records or the
// messages that report a transaction finished. Both are paid once per heartbeat interval, regardless of
// the number of transactions. An abort by refusal costs less, and one that needs a higher ballot costs
// more.
//
// This package is an implementation detail of nines.
package paxoscommit
