package downtime

import (
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
	"nines/results/measure/outage"
)

// An application recovers later than the service that it uses, because of its connection pool, its
// timeouts and any proxy in between. An outage therefore has two lengths. The service's outage lasts
// until the first node answers a direct probe. The application's outage lasts until the workload
// succeeds again through [results.Facts].Route.
//
// The workload has no period, so the mean interval between its responses takes that place.

// minResponses is the number of responses before the first fault that is needed to estimate their usual
// interval.
const minResponses = 20

// application returns the periods in which no workload operation succeeded. They are not measured if
// clients connect to the nodes directly.
func (t *trial) application() outages {
	out := outages{gaps: notMeasured, slo: notMeasured}
	healthy := t.HealthyUntil()
	n := t.Done.Count(0, healthy)
	if t.Facts.Route == "" || t.Thinned != nil || n < minResponses || t.ClientFailed() {
		return out
	}
	mean := healthy / time.Duration(n)
	st := t.newStream(outage.Cadence{Period: mean, Step: mean}, t.Requests, func(*bench.Sample) bool { return false })
	out = t.replay(st, t.ruleOfRun(st.Cadence), t.blind, nil)
	out.slo = notMeasured
	out.gapSlack = max(out.gapSlack, number.Duration(out.gaps.Floor))
	return out
}
