// Package omnipaxos implements Omni-Paxos (Ng, Haridi and Carbone, "Omni-Paxos: Breaking the Barriers of
// Partial Connectivity", EuroSys 2023) as a pure [step.Machine]. Section and figure numbers refer to
// that paper.
//
// Two loosely coupled protocols run side by side:
//
//   - Ballot Leader Election (section 5, figure 4) considers only connectivity. In heartbeat rounds,
//     each server learns the ballots of the servers it can reach, and whether they are quorum-connected,
//     that is, can reach a majority. It elects the highest ballot of a quorum-connected server, or
//     raises its own ballot if its leader is gone. Servers do not gossip whom they elected, so two that
//     cannot reach each other do not depose each other forever. Logs play no part, so the only
//     quorum-connected server is elected even if it lacks the latest entries.
//   - Sequence Paxos (section 4, figure 3) replicates a log without gaps. An elected server prepares its
//     ballot, adopts the most up-to-date log of a majority, synchronizes each server that has promised,
//     and then replicates new entries.
//
// The paper assumes reliable FIFO links within a session. Here, messages can be lost, reordered, or
// delivered after their sender has crashed. Every message therefore names its ballot and log positions
// and is idempotent, unanswered messages are retransmitted after a heartbeat interval, and a follower
// that detects missing state requests it as if its session had dropped.
//
// Two rules are added, without which the cluster can be unavailable although a server is
// quorum-connected. A server never elects a ballot below its promise. A server whose promised ballot has
// no live leader reports that ballot to a leader with a lower one (see refuse).
//
// Decided entries are final in every ballot. They are fetched in batches or as a snapshot before logs
// are synchronized, so Promise and AcceptSync carry only undecided entries.
//
// Promises and accepted entries are durable before they are reported to another server. An adopted log
// is written as one record, because a partial one would not count as accepted. The leader counts its own
// copy of an entry only once it is durable.
//
// Reads are linearizable by default: for each batch of reads, a majority confirms that the leader's
// ballot is still the highest.
//
// Ballot Leader Election is in election.go. The phases and roles of Sequence Paxos are in prepare.go,
// leader.go and follower.go, and log synchronization is in suffix.go.
//
// This package is an implementation detail of nines.
package omnipaxos
