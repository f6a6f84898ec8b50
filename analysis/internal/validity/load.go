package validity

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/internal/humanize"
	"nines/results"
)

// Validity checks of whether the system got the load that the scenario specifies.

// Thresholds of these checks.
const (
	// unsentShare is the fraction of operations that may be dropped before the first fault.
	unsentShare = 0.01
	// lagOfResponse is the ratio of p99 send lag to p99 response time above which the results describe
	// the load generator as much as the system.
	lagOfResponse = 0.5
	// busyShare is the fraction of time for which the single-threaded load generator may be busy. Above
	// it, arrivals queue up.
	busyShare = 0.8
	// Thresholds for CPU pressure, steal time and other processes, as fractions of the machine's time.
	stalledShare, stealShare = 0.25, 0.02
	// The index of dispersion of arrivals may deviate by this much, plus twice the width that chance
	// explains at 95% confidence.
	dispersionSlack = 0.25
	// perArrivalBin is the mean number of arrivals per bin that the chi-squared approximation needs.
	// leastArrivalBins is the minimum number of bins.
	perArrivalBin, leastArrivalBins = 5, 30
	arrivalBin                      = 10 * time.Millisecond
)

// checkLoad adds the checks of the load generator and the machine.
func (t *trial) checkLoad(c *checklist, late *lateness) {
	s := c.measured
	lag := t.generator(s)
	if t.Kind().OnlyProbesService() || len(t.Forgotten) > 0 {
		c.add(t.skippedRequests())
	} else {
		c.add(t.sent(s))
	}
	if g, ok := t.backpressure(); ok {
		c.add(g, always())
	}
	c.add(lag, late.all)
	if !t.Facts.Virtual {
		t.checkLagInLatency(c, lag.Pass, late)
	}
	if g, affects, ok := t.arrivals(lag.Pass, late); ok {
		c.add(g, affects)
	}
	if g, ok := t.agentsGate(); ok {
		groups := flaws.WorkloadGroups()
		if s.Application != nil { // the application's outages are measured from the agents' requests
			groups = append(groups, flaws.OutageGroups()...)
		}
		c.add(g, always(groups...))
	}
	u := t.usage()
	if u == nil || t.End <= 0 {
		return
	}
	c.add(t.busy(u), late.all)
	c.add(t.collector(u), func(p *metricPeriod) []flaws.Impact {
		return slices.Concat(late.all(p), flaws.ByTime(number.Millis(u.PauseMax), flaws.Tail))
	})
	if u.Machine != nil {
		c.add(t.noise(u.Machine, lag.Pass, late))
	}
}

// sent checks that the scheduled requests were sent. Sessions may run out during a fault, and the
// requests that are dropped then count as failed. Drops before the first fault mean that the load was
// not the scenario's. Requests that expired in a node's backlog are a result, and do not count here.
func (t *trial) sent(s *Measured) (Gate, scope) {
	healthy := t.DueIn(0, t.HealthyUntil())
	before := record.CountsOf(healthy, t.Facts.Deadline)
	before.Dropped -= countExpired(healthy)
	unsent := s.Counts.Dropped - countExpired(t.Requests)
	saw := fmt.Sprintf("%d of %d requests were never sent because no client session was free. Before the first fault, it was %d of %d.",
		unsent, s.Counts.Due, before.Dropped, before.Due)
	do := "Raise load.max_in_flight, or lower " + rateToLower(&t.Facts) + "."
	if float64(before.Dropped) > unsentShare*float64(before.Due) {
		return gate(GateSent, false, fmt.Sprintf("%s The threshold is %.0f%%.", saw, 100*unsentShare), do), always(append(flaws.WorkloadGroups(), flaws.OutageGroups()...)...)
	}
	return warning(GateSent, unsent == 0, saw, do), func(p *metricPeriod) []flaws.Impact {
		c, failed, notGood := t.outcomes(p.load)
		dropped := float64(c.Dropped - countExpired(p.load))
		return slices.Concat(
			flaws.ByFraction(number.Ratio(dropped, failed), flaws.Errors),
			flaws.ByFraction(number.Ratio(dropped, notGood), flaws.SLO, flaws.Recovery),
			flaws.ByFraction(number.Ratio(dropped, float64(c.Due)), flaws.SpeedGroups()...))
	}
}

// skippedRequests warns of the requests that nines did not finish outside an outage. They were due while the
// service was slow, so they count against the slowest requests. A single gap that they leave is covered by
// the bounds of the outages, and the errors have bounds too.
func (t *trial) skippedRequests() (Gate, scope) {
	saw := fmt.Sprintf("Outside the outages, nines skipped or canceled %s because all its connections were waiting for responses, or the time was up. That does not count as an error.",
		humanize.Count(len(t.Forgotten), "request"))
	inferred := t.UnfinishedIn(0, t.End).Inferred
	if inferred > 0 {
		saw += fmt.Sprintf(" It canceled another %d among equally slow requests that failed. They are in the estimated error rate, but cannot breach a threshold on it.", inferred)
	}
	do := "Lower the rate, or lower --timeout if requests hang."
	if slices.ContainsFunc(t.Facts.Away, func(a results.Away) bool { return a.Why == results.OutOfSpace }) {
		do = "nines cancels its requests when the cluster is out of space, so free some."
	}
	return warning(GateSent, len(t.Forgotten) == 0 && inferred == 0, saw, do), func(p *metricPeriod) []flaws.Impact {
		c, _, notGood := t.outcomes(p.load)
		skipped := float64(record.CountBetween(t.Forgotten, p.from, p.to))
		share := number.Ratio(skipped, skipped+float64(c.Due))
		tolerated := (1 - healthyRatio) * float64(c.Due) // even a healthy service may have as many that are not good
		return slices.Concat(
			flaws.ByFraction(number.Ratio(skipped, max(tolerated, skipped+notGood)), flaws.SLO, flaws.Recovery),
			flaws.ByFraction(share/(1-0.5), flaws.P50), flaws.ByFraction(share/(1-0.9), flaws.P90),
			flaws.ByFraction(share/(1-0.99), flaws.P99), flaws.ByFraction(share/(1-0.999), flaws.Tail),
			flaws.Hiding(flaws.ByFraction(share, append(flaws.OutageGroups(), flaws.Throughput, flaws.Cost)...)))
	}
}

// lagging compares the p99 of the send lag with the p99 of the response time, which includes it.
func lagging(s *Measured, late *lateness) (Gate, scope) {
	lag, response := float64(s.Lag.P99), float64(s.Response.P99)
	saw := fmt.Sprintf("The p99 of the send lag is %s, and the p99 of the response time, which includes it, is %s.", humanize.Millis(s.Lag.P99), humanize.Millis(s.Response.P99))
	ok := math.IsNaN(lag) || math.IsNaN(response) || lag <= lagOfResponse*response
	return warning("lag against response", ok, saw, "Compare service times, which exclude the lag, or stop other work on the machine."),
		func(p *metricPeriod) []flaws.Impact { return latencyImpacts(late.lag(p), 0) }
}

// independents checks that each percentile rests on enough independent requests.
func independents(s *Measured) (Gate, scope) {
	var weak []string
	var groups []flaws.MetricGroup
	for _, x := range s.Independent {
		if speed.Weak(s.Independent, x.Of, x.Q) {
			weak = append(weak, fmt.Sprintf("%s p%.6g has %.0f of %d", x.Of, 100*x.Q, x.N, x.Need))
			groups = append(groups, flaws.LatencyGroups()[min(3, slices.Index(speed.ShownQuantiles, x.Q))])
		}
	}
	saw := "Every percentile has enough independent requests for a confidence interval."
	if len(weak) > 0 {
		saw = "Some percentiles have fewer independent requests than a 95% confidence interval needs: " + strings.Join(weak, ", ") + "."
	}
	g := warning(GateIndependent, len(weak) == 0, saw, "Slow requests came in clusters, as in an outage. Repeat the trial to see how much these percentiles vary.")
	return g, func(p *metricPeriod) []flaws.Impact {
		if p.kind != wholeTrial {
			return nil
		}
		return flaws.Unbounded(groups...)
	}
}
