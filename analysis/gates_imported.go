package analysis

import (
	"fmt"

	"nines/results"
)

// checkImported checks a history that was recorded elsewhere. Nothing is known about how its load was
// generated or its faults were injected, so most checks only warn. Metrics still need operations
// and timestamps.
func (t *trial) checkImported(c *checklist, late *lateness) {
	s := c.summary
	c.add(gate(GateAccounting, s.Counts.Due > 0, fmt.Sprintf("The file has %d operations in the measured period.", s.Counts.Due),
		"Set the length of the measured period with --period."), nil)
	times := "The operations have timestamps."
	if !t.kind().HasTimes() {
		times = "The operations have no timestamps, so only the consistency verdict is meaningful."
	}
	c.add(gate("times", t.kind().HasTimes(), times, "Record when each operation began and ended."), nil)
	sent, unsent := t.sent(s)
	if sent.Do != "" {
		sent.Saw = fmt.Sprintf("%d of %d requests were never sent.", s.Counts.Dropped, s.Counts.Due)
		sent.Do = "Give the load generator more clients, or lower the rate."
	}
	c.add(warned(sent), unsent)
	if t.kind().HasScheduledTimes() {
		c.add(warned(t.generator(s)), late.all)
		c.add(lagging(s, late))
	}
	switch {
	case s.Gaps.Measured && usesTraffic(&t.Facts):
		c.add(observation(s), always(outageGroups()...))
	case s.Gaps.Measured:
		c.add(warned(t.prober(s)), late.outages)
		if len(s.Gaps.Unobserved) > 0 {
			c.add(observation(s), always(outageGroups()...))
		}
	}
	if t.Facts.OmitsFailures() {
		c.add(endOfLog(t.Facts.Elsewhere.Log), always(outageGroups()...))
	}
	if t.Thinned != nil {
		c.add(t.Thinned.samplingGate(), always(append(latencyGroups(), groupRecovery)...))
	}
	c.add(warned(enough(s)), always(groupP99, groupTail))
	c.add(independents(s))
	if len(t.faults) > 0 {
		healthy, unhealthy := t.baselineHealth()
		c.add(warned(healthy), unhealthy)
		t.checkHealthBefore(c)
	}
	c.add(correct(s), nil)
}

// endOfLog warns if a log that omits failed requests is taken to cover the whole test.
func endOfLog(log *results.RequestLog) Gate {
	saw := "The length of the test was given."
	if log.DefaultPeriod {
		saw = "The log omits requests without a response, so an outage at the end of the test cannot be seen without --period."
	}
	return warning("end of the log", !log.DefaultPeriod, saw, "Pass the length of the test with --period.")
}

// warned turns a failed check into a warning.
func warned(g Gate) Gate {
	if !g.Pass {
		g.Pass, g.Warn = true, true
	}
	return g
}
