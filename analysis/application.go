package analysis

import (
	"math"
	"time"

	"nines/internal/outage"
)

// An application recovers later than the service that it uses, because of its connection pool, its
// timeouts and any proxy in between. An outage therefore has two lengths. The service's outage lasts
// until the first node answers a direct probe. The application's outage lasts until the workload
// succeeds again through [results.Facts].Route.
//
// The workload is less regular than probes. A period without a response counts as an outage if it is
// longer than would occur by chance in 1 of 100 trials, and longer than the usual gap before the first
// fault, capped at the deadline. One mean interval between responses is subtracted, because the last
// response came that much before the outage.

// minResponses is the number of responses before the first fault that is needed to estimate their usual
// interval.
const minResponses = 20

// application returns the periods in which no workload operation succeeded. They are not measured if
// clients connect to the nodes directly.
func (t *trial) application() outages {
	out := outages{gaps: notMeasured, slo: notMeasured}
	healthy := t.healthyUntil()
	n := countBetween(t.done, 0, healthy)
	if t.Facts.Route == "" || t.Thinned != nil || n < minResponses || t.clientFailed() {
		return out
	}
	mean := healthy / time.Duration(n)
	st := probeStream{Cadence: outage.Cadence{Period: mean, Step: mean, Probes: 1}}
	for _, s := range t.load {
		st.add(s, t.Facts.Deadline, false)
	}
	threshold := time.Duration(float64(mean) * math.Log(100*float64(len(t.done))))
	threshold = max(threshold, min(usualPause(t.done, healthy), t.Facts.Deadline))
	out.gaps, out.gapSlack = t.gaps(&st, outage.Rule{Cadence: st.Cadence, Threshold: threshold}, t.blind), threshold
	return out
}
