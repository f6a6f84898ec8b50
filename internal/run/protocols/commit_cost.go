package protocols

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/paxoscommit"
	"nines/adapters/threepc"
	"nines/adapters/twopc"
	"nines/results"
)

// grayLamport is the source of the published commit costs that are shown next to ours. Like nines, the
// paper co-locates the acceptors and the leader with participants.

const grayLamport = "Gray and Lamport 2006, Consensus on Transaction Commit, ACM TODS 31(1)"

func expectTwopc(n int) results.Expected {
	return results.Expected{
		Formula: txnCost(twopc.Cost(n)),
		Paper:   results.TxnCost{Messages: float64(3*n - 3), Forced: float64(n + 1), Delays: 3},
		Source:  grayLamport,
		Differs: "The paper omits the other participants' n−1 acknowledgements and n−1 commit records, which a coordinator needs before it can forget a transaction. " +
			"It counts an fsync for the coordinator's own prepare, which the decision record covers here. It counts message delays until all participants know the outcome; the client knows it one delay earlier.",
	}
}

func expectThreepc(n int) results.Expected {
	return results.Expected{
		Formula: txnCost(threepc.Cost(n)),
		Source:  "Skeen 1981, Nonblocking Commit Protocols",
		Differs: "Gray and Lamport give no costs for three-phase commit. Compared with two-phase commit, it adds one round of messages, one fsync per participant and two message delays.",
	}
}

func expectPaxosCommit(cfg paxoscommit.Config) func(n int) results.Expected {
	return func(n int) results.Expected {
		e := results.Expected{
			Formula: txnCost(cfg.Cost(n)),
			Paper:   results.TxnCost{Messages: float64(n*(cfg.F+3) - 3), Forced: float64(n + cfg.F + 1), Delays: 4},
			Source:  grayLamport,
			Differs: "The paper counts message delays until all participants know the outcome; the client knows it one delay earlier. Neither formula includes the end-of-transaction notices, " +
				"which nodes write and send in one batch per heartbeat. They explain why the measured cost exceeds the formula.",
		}
		switch {
		case cfg.F == 0: // the paper treats this case as two-phase commit
			e.Paper.Delays = 3
		case cfg.F+1 > n:
			e.Paper = results.TxnCost{Forced: e.Paper.Forced, Delays: e.Paper.Delays}
			e.Differs += fmt.Sprintf(" With %d participants some of the %d acceptors are on other nodes, for which the paper gives no count of messages.", n, cfg.F+1)
		}
		return e
	}
}

func txnCost(c commit.Cost) results.TxnCost {
	return results.TxnCost{Messages: float64(c.Messages), Forced: float64(c.Forced), Delays: float64(c.Delays)}
}
