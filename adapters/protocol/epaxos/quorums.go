package epaxos

import (
	"math/bits"

	"nines/adapters/replica/step"
)

// quorums has the sizes for n nodes that stay available with f failures, and keep the fast path with e.
type quorums struct {
	slow    int // n-f, which is a majority
	fast    int // n-e
	overlap int // n-f-e, the fewest nodes that a fast quorum and a slow quorum share
}

// quorumsOf takes the largest f and e that satisfy the paper's bound, n >= max(2e+f-1, 2f+1).
func quorumsOf(n int) quorums {
	f := (n - 1) / 2
	e := min(f, (n-f+1)/2)
	return quorums{slow: n - f, fast: n - e, overlap: n - f - e}
}

// A nodeSet is a set of member indexes.
type nodeSet [step.MostMembers / 64]uint64

func (s *nodeSet) add(node int)      { s[node/64] |= 1 << (node % 64) }
func (s *nodeSet) has(node int) bool { return s[node/64]&(1<<(node%64)) != 0 }

func (s *nodeSet) len() (count int) {
	for _, word := range s {
		count += bits.OnesCount64(word)
	}
	return count
}
