package balance

import (
	"math/rand/v2"
	"sync/atomic"

	"nines/bench"
)

// outstanding counts the operations of one load that are in flight at each node. It excludes probes and
// other loads.
type outstanding []atomic.Int64

// Sent implements [bench.Tracker].
func (o outstanding) Sent(node int) { o[node].Add(1) }

// Done implements [bench.Tracker].
func (o outstanding) Done(node int) { o[node].Add(-1) }

// least returns the node other than except with the fewest operations in flight. Ties go to the first
// such node, starting at from.
func (o outstanding) least(from, except int) int {
	best, fewest := -1, int64(0)
	for i := range o {
		node := (from + i) % len(o)
		if n := o[node].Load(); node != except && (best < 0 || n < fewest) {
			best, fewest = node, n
		}
	}
	return best
}

// trackingPicker adds in-flight counts to a picker that does not keep them.
type trackingPicker struct {
	bench.Picker
	outstanding
}

// leastLoadedPicker picks the node with the fewest operations in flight, and breaks ties round-robin.
type leastLoadedPicker struct {
	outstanding
	turn roundRobinPicker
}

func (p *leastLoadedPicker) Pick(op *bench.Op) int { return p.least(p.turn.Pick(op), -1) }

// twoChoicesPicker picks the less loaded of two random nodes (Mitzenmacher, "The Power of Two Choices in
// Randomized Load Balancing", 2001).
type twoChoicesPicker struct {
	outstanding
	rng *rand.Rand
}

func (p *twoChoicesPicker) Pick(*bench.Op) int {
	n := len(p.outstanding)
	a := p.rng.IntN(n)
	if n == 1 {
		return a
	}
	b := (a + 1 + p.rng.IntN(n-1)) % n
	if p.outstanding[b].Load() < p.outstanding[a].Load() {
		return b
	}
	return a
}
