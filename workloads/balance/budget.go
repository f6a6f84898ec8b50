package balance

import (
	"math"
	"sync/atomic"
)

// A budget is a token bucket that limits retries or hedges to a fraction of the operations. Each
// operation deposits that fraction of a token, and each extra request withdraws a whole one. Any n
// consecutive operations therefore cause at most share·n + burst extra requests. Without a budget,
// retries would multiply the load on an overloaded system (Beyer et al., Site Reliability Engineering,
// 2016, chapter 21). A nil budget allows everything.
type budget struct {
	share  int64 // deposit per operation, in thousandths of a request
	tokens atomic.Int64
}

// burst is the capacity and the initial content of a budget, in requests.
const (
	burst       = 10
	requestCost = 1000 // the price of one extra request; budgets count in thousandths of a request
)

func newBudget(share float64) *budget {
	if math.IsInf(share, 1) {
		return nil
	}
	b := &budget{share: int64(share*requestCost + 0.5)}
	b.tokens.Store(burst * requestCost)
	return b
}

// deposit credits one operation.
func (b *budget) deposit() {
	if b == nil {
		return
	}
	for {
		have := b.tokens.Load()
		more := min(have+b.share, burst*requestCost)
		if more == have || b.tokens.CompareAndSwap(have, more) {
			return
		}
	}
}

// withdraw debits one request and reports whether the budget allowed it.
func (b *budget) withdraw() bool {
	if b == nil {
		return true
	}
	for {
		have := b.tokens.Load()
		if have < requestCost {
			return false
		}
		if b.tokens.CompareAndSwap(have, have-requestCost) {
			return true
		}
	}
}
