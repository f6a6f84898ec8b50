package validity

import (
	"fmt"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Databases abort transactions that conflict, and nines does not retry them. They count as failed
// requests, but they do not show that a system is unhealthy.

// AbortsCheck is the name of the warning about them.
const AbortsCheck = "aborted transactions"

// isAbort reports whether a request that no fault affected is an aborted transaction.
func isAbort(s *bench.Sample) bool { return s.Kind == bench.Transact && s.Outcome == bench.Rejected }

// withoutAborts returns the requests other than aborted transactions.
func withoutAborts(ops record.Ops) record.Ops {
	return ops.Where(func(s *bench.Sample) bool { return !isAbort(s) })
}

// checkAborts warns if so many transactions abort without a fault that they distort the metrics which
// count failed requests.
func (t *trial) checkAborts(c *checklist) {
	before := t.DueIn(0, t.UnaffectedUntil(t.HealthyUntil()))
	aborted := before.Len() - withoutAborts(before).Len()
	if float64(aborted) <= (1-healthyRatio)*float64(before.Len()) {
		return
	}
	c.add(warning(AbortsCheck, false,
		fmt.Sprintf("With no fault active, %d of %d requests were aborted transactions. They count as failed in error rates and partial outages.", aborted, before.Len()),
		"Transactions abort when they conflict. That helps to test isolation. To measure availability, use more keys or a lower rate."),
		always(flaws.Errors, flaws.SLO, flaws.Recovery))
}
