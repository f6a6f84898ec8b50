// Package twopc implements two-phase commit (Gray 1978, "Notes on data base operating systems", section
// 5.8.3.3; Mohan, Lindsay, Obermarck 1986, "Transaction management in the R* distributed database
// management system"). The parts shared with the other atomic commit systems are in package commit.
// 2pc-raft and Percolator use its rules too, as a [Variant].
//
// # The protocol
//
// The node that receives a transaction coordinates it, and sends each participant its part with a
// prepare request. A participant locks, executes, fsyncs a prepare record and votes yes. It is then in
// doubt, and may not decide unilaterally. A participant that cannot prepare votes no and forgets the
// transaction. If all vote yes, the coordinator fsyncs its decision, replies to the client and notifies
// the participants. They fsync a commit record and acknowledge, and once all have done so the
// coordinator forgets the transaction.
//
// Presumed nothing ([Nothing]; the basic protocol of the 1986 paper, section 2) treats an abort the same
// way. Presumed abort ([Abort]; section 3) exploits that a coordinator answers "aborted" for any
// transaction it does not know. The coordinator does not log an abort, announces it once and forgets it.
// Participants neither fsync nor acknowledge it. Commits are the same in both variants.
//
// A read-only participant fsyncs its prepare record, because its locks must survive until all other
// participants have theirs. It is sent the outcome, but neither fsyncs nor acknowledges it. A read-only
// transaction has no decision record. A coordinator that is also a participant does not fsync its own
// prepare record, and so never reaches the point prepared: the decision record follows it in the same
// log and makes it durable, and without a decision the part is aborted. An abort that is followed by a
// retry, after a lock conflict, is not logged either, but participants acknowledge that they have
// released their locks.
//
// # Failures
//
// Unanswered messages are retransmitted every heartbeat interval. A coordinator aborts a transaction
// that lacks votes after an election timeout. After a restart, it resends its decisions and aborts
// everything else. An in-doubt participant polls the coordinator every heartbeat interval, and after an
// election timeout also the other participants (cooperative termination). One that knows the outcome
// reports it, and one that has not voted aborts. If all are in doubt, they block until the coordinator
// returns, which is the protocol's well-known weakness.
//
// # Cost
//
// The table shows the cost of a committed transaction with n writing participants, without failures.
// Messages from a node to itself are not counted.
//
//	                                messages   fsyncs          delays to the reply
//	coordinator participates        4(n-1)     2n-1            2
//	coordinator does not            4n         2n+1            2
//	presumed abort                  the same
//
// For the first row, Gray and Lamport 2006, "Consensus on transaction commit", count 3n-3 messages and
// n+1 fsyncs (sections 3.2 and 5). They omit the acknowledgements and commit records of the n-1
// other participants, without which a coordinator could never forget a transaction. They include the
// fsync of the coordinator's own part, which is saved here. They count 3 delays until the
// participants know the outcome; the client knows it after 2, the prepare request and the vote. Two
// sequential fsyncs precede the reply.
//
// This package is an implementation detail of nines.
package twopc
