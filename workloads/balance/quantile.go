package balance

import (
	"math"
	"slices"
	"sync/atomic"
	"time"
)

// windowQuantile tracks a quantile of the most recent read latencies. It recomputes the quantile
// whenever a quarter of the window has been replaced. It is safe for concurrent use.
type windowQuantile struct {
	q         float64
	latencies [window]atomic.Int64 // ring buffer
	n         atomic.Uint64        // total number of latencies added
	value     atomic.Int64         // 0 until there are enough latencies
}

const (
	window         = 1000
	recomputeEvery = window / 4
)

// add records a read's latency. For a canceled read a lower bound is enough, because it already exceeds
// the quantile.
func (r *windowQuantile) add(took time.Duration) {
	n := r.n.Add(1)
	r.latencies[(n-1)%window].Store(max(1, int64(took)))
	if n%recomputeEvery != 0 {
		return
	}
	all := make([]int64, 0, window)
	for i := range min(n, window) {
		all = append(all, r.latencies[i].Load())
	}
	slices.Sort(all)
	rank := max(1, int(math.Ceil(r.q*float64(len(all)))))
	r.value.Store(all[rank-1])
}

// get returns the quantile. ok is false until there are enough latencies.
func (r *windowQuantile) get() (d time.Duration, ok bool) {
	d = time.Duration(r.value.Load())
	return d, d > 0
}
