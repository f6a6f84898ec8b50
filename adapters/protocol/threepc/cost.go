package threepc

import "nines/adapters/commit"

// Cost returns the cost of a committed transaction with n participants. See the package comment.
func Cost(n int) commit.Cost {
	return commit.Cost{Messages: 6 * (n - 1), Forced: 3 * n, Delays: 4}
}
