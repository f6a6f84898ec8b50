package twopc

import "nines/adapters/commit"

// Cost returns the cost of a committed transaction with n participants, which is the same in both
// variants. See the package comment.
func Cost(n int) commit.Cost {
	return commit.Cost{Messages: 4 * (n - 1), Forced: 2*n - 1, Delays: 2}
}
