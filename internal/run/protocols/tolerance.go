package protocols

import (
	"fmt"

	"nines/adapters/paxos"
	"nines/results"
)

// This file gives the theoretical fault tolerance of each protocol.

// unreplicatedTolerance describes a single node.
func unreplicatedTolerance(int) results.Tolerance {
	return results.Tolerance{Serve: 1, Elect: 1, Reads: 1, Formula: "0", Source: "one copy on one node"}
}

// MajorityTolerance describes a system that needs a majority for everything except local reads.
func MajorityTolerance(source string, localReads bool) func(n int) results.Tolerance {
	return func(n int) results.Tolerance {
		m := n/2 + 1
		t := results.Tolerance{Serve: m, Elect: m, Reads: m, Killed: n - m, Formula: "⌊(n−1)/2⌋", Source: source}
		if localReads {
			t.Reads = 1
		}
		return t
	}
}

// RaftSource is the source of Raft's fault tolerance.
const RaftSource = "Ongaro and Ousterhout 2014, In Search of an Understandable Consensus Algorithm, section 5: a majority elects and commits"

const omniPaxosSource = "Ng, Haridi and Carbone 2023, Omni-Paxos, sections 4 and 5: a server that reaches a majority is elected, and a majority accepts"

// flexibleQuorumTolerance describes Paxos with separate quorum sizes for its two phases. To tolerate
// arbitrary failures, both quorums must remain. If the leader survives, a phase 2 quorum is enough.
func flexibleQuorumTolerance(cfg paxos.Config) func(n int) results.Tolerance {
	localReads := cfg.Reads == paxos.ReadLocal
	if cfg.Quorums == (paxos.Quorums{}) {
		return MajorityTolerance("Lamport 2001, Paxos Made Simple: a majority promises and accepts", localReads)
	}
	return func(n int) results.Tolerance {
		q := cfg.Quorums
		t := results.Tolerance{
			Serve: q.Phase2, Elect: q.Phase1, Reads: q.Phase2, Killed: n - max(q.Phase1, q.Phase2), Formula: "n − max(P1, P2)",
			Source: fmt.Sprintf("Howard, Malkhi, Spiegelman 2016, Flexible Paxos: P1 = %d to elect, P2 = %d to serve; n − P2 while the leader stays up", q.Phase1, q.Phase2),
		}
		if localReads {
			t.Reads = 1
		}
		return t
	}
}

// ShardedTolerance describes a system in which each key needs only its own shard.
func ShardedTolerance(int) results.Tolerance {
	return results.Tolerance{
		Serve: 1, Elect: 1, Reads: 1, Formula: "0",
		Source: "one copy of each key, on its shard: any failure makes some keys unavailable; with k nodes down, (n−k)/n of the keys are served",
	}
}
