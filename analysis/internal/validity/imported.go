package validity

import (
	"fmt"
	"slices"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/internal/humanize"
	"nines/results"
)

// checkImported checks a history that was recorded elsewhere. Nothing is known about how its load was
// generated or its faults were injected, so most checks only warn. Metrics still need operations
// and timestamps.
func (t *trial) checkImported(c *checklist, late *lateness) {
	s := c.measured
	c.add(gate(GateAccounting, s.Counts.Due > 0, fmt.Sprintf("The file has %d operations in the measured period.", s.Counts.Due),
		"Set the length of the measured period with --period."), nil)
	times := "The operations have timestamps."
	if !t.Kind().HasTimes() {
		times = "The operations have no timestamps, so only the consistency verdict is meaningful."
	}
	c.add(gate(GateTimes, t.Kind().HasTimes(), times, "Record when each operation began and ended."), nil)
	sent, unsent := t.sent(s)
	if sent.Do != "" {
		sent.Saw = fmt.Sprintf("%d of %d requests were never sent.", s.Counts.Dropped, s.Counts.Due)
		sent.Do = "Give the load generator more clients, or lower the rate."
	}
	c.add(warned(sent), unsent)
	if t.Kind().HasScheduledTimes() {
		c.add(warned(t.generator(s)), late.all)
		c.add(lagging(s, late))
	}
	switch {
	case s.Gaps.Measured && record.UsesTraffic(&t.Facts):
		c.add(t.observation(s), always(flaws.OutageGroups()...))
	case s.Gaps.Measured:
		c.add(warned(t.prober(s)), late.outages)
		if len(s.Gaps.Unobserved) > 0 {
			c.add(t.observation(s), always(flaws.OutageGroups()...))
		}
	}
	if log := t.Facts.Elsewhere.Log; log != nil && (log.OmitsFailures || log.EndsEarly) {
		t.checkEnd(c, log)
	}
	t.checkMissing(c)
	if t.Kind().HasTimes() {
		t.checkOmission(c)
	}
	if t.Thinned != nil {
		c.add(samplingGate(t.Thinned), always(append(flaws.LatencyGroups(), flaws.Recovery)...))
	}
	c.add(warned(enough(s)), always(flaws.P99, flaws.Tail))
	c.add(independents(s))
	if len(t.Spans) > 0 {
		healthy, unhealthy := t.baselineHealth(t.Facts.Deadline)
		c.add(warned(healthy), unhealthy)
		t.checkHealthBefore(c, t.Facts.Deadline)
	}
	c.add(correct(s), nil)
}

// GateTimes is the check that a history has timestamps. The consistency verdict needs only the order.
const GateTimes = "times"

// GateEnd is the check that the test of a request log ended with the measured period. The metrics that it affects have
// no bound on their worse side.
const GateEnd = "end of the log"

// checkEnd warns if the test may have gone on after a log that cannot prove its end.
func (t *trial) checkEnd(c *checklist, log *results.RequestLog) {
	saw := "The length of the test was given."
	if log.EndUnknown() {
		saw = "The log does not show when the test ended, so it may lack an outage at the end."
	}
	ofRequests := []flaws.MetricGroup{flaws.Errors}
	if log.EndsEarly { // otherwise every request that has a latency has a row
		ofRequests = append(ofRequests, flaws.LatencyGroups()...)
	}
	c.add(warning(GateEnd, !log.EndUnknown(), saw, "Pass the length of the test with --period or --to."), func(p *metricPeriod) []flaws.Impact {
		if p.to < t.LoadEnd() {
			return nil
		}
		groups := slices.Concat(flaws.OutageGroups(), []flaws.MetricGroup{flaws.SLO, flaws.Throughput, flaws.Recovery})
		if t.periodOfRequests(p).To >= t.LoadEnd() {
			groups = append(groups, ofRequests...)
		}
		return flaws.Unbounded(groups...)
	})
}

// observation warns if the requests paused, because an outage in a pause is not seen.
func (t *trial) observation(s *Measured) Gate {
	saw := "The requests never paused."
	if pauses := s.Gaps.Unobserved; len(pauses) > 0 {
		what := "probe"
		if record.UsesTraffic(&t.Facts) {
			what = "request"
		}
		saw = fmt.Sprintf("No %s was in flight for %s (%s, the first at %s). That time is unobserved, and does not count as an outage.",
			what, humanize.Millis(downtime.Sum(pauses).Total), humanize.Count(len(pauses), "pause"), humanize.Millis(pauses[0].Start))
	}
	return warning("continuous requests", len(s.Gaps.Unobserved) == 0, saw, "Send requests at a constant rate, and log those that fail.")
}
