// Package threepc implements three-phase commit with the termination protocol of Skeen 1981,
// "Nonblocking commit protocols". See also Bernstein, Hadzilacos, Goodman 1987, "Concurrency control and
// recovery in database systems", section 7.5. The parts shared with the other atomic commit systems are
// in package commit.
//
// # The protocol
//
// It starts like two-phase commit: the node that receives the transaction coordinates it, and the
// participants prepare, fsync a record and vote. If all vote yes, the coordinator does not decide yet.
// It first has every participant precommit, that is, fsync a record that all voted yes. As a result, no
// participant is uncertain once any has committed. The coordinator then decides, replies to its client
// and sends commit. The participants fsync the commit and acknowledge it, after which the transaction is
// forgotten. A read-only transaction skips the precommit phase. The coordinator logs nothing as such:
// only the participants' states matter, and it is usually a participant too.
//
// # Termination
//
// A participant in doubt polls its coordinator every heartbeat interval. If the coordinator is silent
// for an election timeout, the participants collect each other's states for half an election timeout,
// and presume dead any that do not respond. The first participant, in node order, that has been up since
// it prepared then decides:
//
//   - to adopt the outcome, if any participant knows it;
//   - to commit, if any participant has precommitted, after making all others precommit;
//   - to abort otherwise.
//
// A participant that has not voted aborts when it is queried. The coordinator presumes dead a
// participant that does not precommit within an election timeout, and continues without it. At least one
// participant must have precommitted, or no record of the commit would exist.
//
// A restarted participant does not decide, because the others may have terminated the transaction
// without it. It polls every heartbeat interval until it learns the outcome. Only after a total failure
// do restarted participants decide, by the same rule. All of them must then be up, because the last one
// to fail may have decided alone.
//
// # Limitations
//
// The protocol treats silence as a crash. That is correct if nodes only crash and messages arrive in
// time, but not under a network partition: with precommitted participants on one side and uncertain ones
// on the other, one side commits and the other aborts. Occasional message loss is harmless, because
// messages are retransmitted every heartbeat interval, but no timeout helps against a partition. This
// system is therefore a negative control by itself, and its guarantees hold only for crashes.
//
// # Cost
//
// The table shows the cost of a committed transaction with n participants, at least one of which writes,
// without failures. Messages from a node to itself are not counted.
//
//	                                messages   fsyncs          delays to the reply
//	coordinator participates        6(n-1)     3n              4
//	coordinator does not            6n         3n              4
//
// Two sequential fsyncs precede the reply. Gray and Lamport 2006, "Consensus on transaction
// commit", give no costs for this protocol. Compared with two-phase commit (package twopc), it needs two
// more message delays, and two more messages and one more fsync per participant. The
// coordinator's own part needs a separate fsync, since there is no decision record to share one with,
// and all n participants must fsync the outcome before it is forgotten.
//
// This package is an implementation detail of nines.
package threepc
