package paxoscommit

import "nines/adapters/commit"

// Cost returns the messages, fsyncs and message delays of a committed transaction with n
// participants. See the package comment.
func (c Config) Cost(n int) commit.Cost {
	cost := commit.Cost{
		Messages: n*(c.F+3) + c.F - 2 - min(n, c.F+1),
		Forced:   n + c.F + 1,
		Delays:   3,
	}
	// One message delay is saved if the coordinator is the only acceptor, or if the second acceptor is
	// the only other participant, which receives the coordinator's vote before casting its own.
	if c.F == 0 || c.F == 1 && n == 2 {
		cost.Delays = 2
	}
	return cost
}
