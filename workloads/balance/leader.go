package balance

import (
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
)

// leaderCacheTTL is how long a leader lookup is cached: much shorter than an election, and longer than a
// typical operation.
const leaderCacheTTL = 5 * time.Millisecond

// Leader returns a function for Config.Leads that finds the leader with [bench.Leads]. The result is
// cached for 5 ms and shared by all callers.
func Leader(cluster bench.Inspector, nodes []string) func() int {
	var lead, nextAsk atomic.Int64
	lead.Store(-1)
	loop := eventloop.Of(cluster)
	start := time.Now() // Leader is called from outside the event loop, so it must not read the loop's clock
	return func() int {
		now, due := int64(loop.Since(start)), nextAsk.Load()
		if now >= due && nextAsk.CompareAndSwap(due, now+int64(leaderCacheTTL)) {
			lead.Store(int64(bench.Leads(cluster, nodes)))
		}
		return int(lead.Load())
	}
}
