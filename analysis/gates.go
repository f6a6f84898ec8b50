package analysis

import (
	"fmt"
	"math"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/base/humanize"
)

// Thresholds of the validity checks.
const (
	// lagShare is the fraction of the deadline that send lag may use up. Lag affects whether an
	// operation counts as good.
	lagShare = 0.1
	// healthyRatio is the success ratio that is required before the first fault, over at least
	// healthyTime.
	healthyRatio = 0.99
	healthyTime  = time.Second
)

// Names of the validity checks of a trial's record.
const (
	GateFinished   = "finished"
	GateAccounting = "accounting"
	GateEnough     = "enough operations"
)

// Names of the validity checks of the measurements.
const (
	GateSent   = "sent against due"
	GateSteady = "steady state"
	GateProbes = "probe lag"
	// GateIndependent checks that percentiles rest on enough independent requests. GateCorrect checks
	// that the history has no consistency violation.
	GateIndependent = "independent operations"
	GateCorrect     = "correct history"
)

// Names of the validity checks of the load generator and the machine.
const (
	GateLag      = "generator lag"
	GateBusy     = "generator CPU"
	GatePauses   = "GC pauses"
	GateNoise    = "machine noise"
	GateArrivals = "dispersion of arrivals"
)

// LagBound returns the threshold for the p99 of the send lag, which is a tenth of the deadline.
func LagBound(deadline time.Duration) time.Duration {
	return time.Duration(lagShare * float64(deadline))
}

// checkValidity runs the validity checks, and lists all of them in the summary, passed or not. Each
// check comes with its scope: what it can affect if it fails or warns.
func (t *trial) checkValidity(s *Summary) {
	c := t.checklist(s)
	if t.Facts.Expect != "" { // the trial only calibrates the checkers
		c.add(t.finished(), nil)
		c.add(expected(s), nil)
		return
	}
	late := t.lateness(s)
	if t.kind().IsImported() {
		t.checkImported(c, late)
		return
	}
	c.add(t.finished(), nil)
	c.add(t.accounted(s), nil)
	t.checkLoad(c, late)
	t.checkShared(c)
	if s.Gaps.Measured {
		c.add(t.prober(s), late.probeLag)
	}
	if g, ok := t.interrupted(s); ok {
		c.add(g, nil)
	}
	if g, ok := t.episodesGate(); ok {
		c.add(g, nil)
	}
	if g, ok := ShortElection(t.Facts.Election, t.Facts.RoundTrip); ok {
		c.add(g, nil)
	}
	if g, ok := linkOverflowGate(&t.Facts); ok {
		c.add(g, nil)
	}
	if !t.kind().HasFixedMinOutage() { // skip this check for a watch, which measures outages however few requests it sends
		c.add(enough(s), always(groupP99, groupTail))
	}
	c.add(independents(s))
	c.add(s.Steady.settled(&t.Facts), func(p *metricPeriod) []Impact { return t.unsettled(&s.Steady, p) })
	t.checkAborts(c)
	if len(t.faults) > 0 {
		c.add(t.baselineHealth())
		t.checkHealthBefore(c)
	}
	if s.Gaps.Measured && len(t.faults) > 0 && !t.kind().HasFixedMinOutage() {
		c.add(t.sensitivity(s))
	}
	if t.Thinned != nil {
		c.add(t.Thinned.samplingGate(), always(append(latencyGroups(), groupErrors, groupSLO, groupRecovery)...))
	}
	t.checkInjections(c)
	c.add(correct(s), nil)
	t.adaptRemedies(s.Gates)
	t.blameProbes(s.Gates)
}

// fullStop ends recorded text as a sentence.
func fullStop(text string) string { return strings.TrimRight(text, ". \n") + "." }

func gate(name string, pass bool, saw, do string) Gate {
	if pass {
		do = ""
	}
	return Gate{Name: name, Pass: pass, Saw: saw, Do: do}
}

func (t *trial) finished() Gate {
	saw := "The trial ran to its end."
	if t.Facts.Failure != "" {
		saw = "The trial ended early: " + fullStop(t.Facts.Failure)
	}
	return gate(GateFinished, t.Facts.Failure == "", saw,
		"Look for the cause in the trial's directory: nodes/ has the logs, and a trial that hung or crashed leaves stacks.txt.")
}

// accounted checks that every scheduled operation was recorded with its outcome.
func (t *trial) accounted(s *Summary) Gate {
	c := s.Counts
	sum := c.OK + c.Rejected + c.Unknown + c.Dropped
	pass := c.Due > 0 && c.Due+t.unobserved == s.Facts.Offered && sum == c.Due
	return gate(GateAccounting, pass,
		fmt.Sprintf("The record has %d scheduled requests, and the load generator counted %d. Of the recorded requests, %d were sent and %d were dropped.", c.Due, s.Facts.Offered, c.Due-c.Dropped, c.Dropped),
		"The record is incomplete. Repeat the trial, and report a bug if this happens again.")
}

// relieveMachine is the remedy for every symptom of too little CPU time, so that a summary can merge them.
const relieveMachine = "Stop other work on the machine, or lower the rate."

// notLate is the text of the send lag checks in virtual time, where no request is ever late.
const notLate = "Nothing is sent late in virtual time."

func (t *trial) generator(s *Summary) Gate {
	if t.Facts.Virtual {
		return gate(GateLag, true, notLate, "")
	}
	bound := ms(LagBound(t.Facts.Deadline))
	p99 := s.Lag.P99
	if math.IsNaN(float64(p99)) { // too few samples for a p99
		p99 = s.Lag.Max
	}
	if warming := t.warmupLag(); warming > bound {
		return gate(GateLag, false, fmt.Sprintf("Half of the warm-up requests were sent at least %s late, so the backlog reached the measured period. The threshold is %s.", humanize.Millis(warming), humanize.Millis(bound)), relieveMachine)
	}
	return gate(GateLag, p99 <= bound,
		fmt.Sprintf("The load generator sent requests up to %s late (p99). The threshold is %s, %.0f%% of the deadline.", humanize.Millis(p99), humanize.Millis(bound), 100*lagShare), relieveMachine)
}

// warmupLag returns the median send lag during the warm-up, or NaN without one. It ignores the tail,
// because a cold start is expected to delay some operations.
func (t *trial) warmupLag() MS {
	var ops []*bench.Sample
	for i := range t.Samples {
		if s := &t.Samples[i]; s.Class == bench.Main && s.Due < 0 {
			ops = append(ops, s)
		}
	}
	return quantiles(lags(ops)).P50
}

// prober checks that probes were sent within one probe period, which is the stated resolution of
// outages, and that the longest outage is not a stall of the load generator.
func (t *trial) prober(s *Summary) Gate {
	if t.Facts.Virtual {
		return gate(GateProbes, true, notLate, "")
	}
	q := quantiles(lags(t.probesIn(0, t.end)))
	p99 := q.P99
	if math.IsNaN(float64(p99)) {
		p99 = q.Max
	}
	worst := s.Gaps.longest(0, ms(t.end), 0)
	own := worst.Length > 0 && worst.Lag > worst.Length/2
	saw := fmt.Sprintf("Probes were sent up to %s late (p99). The threshold is %s, one probe period.", humanize.Millis(p99), humanize.Millis(s.Gaps.Resolution))
	if own {
		saw += fmt.Sprintf(" During the longest outage (%s), a probe was sent %s late, so the outage may be a stall of nines itself.", humanize.Millis(worst.Length), humanize.Millis(worst.Lag))
	}
	if t.kind().HasFixedMinOutage() && p99 <= ms(t.Facts.MinOutage) && !own { // a watch does not count outages that its own send lag causes
		return warning(GateProbes, p99 <= s.Gaps.Resolution, saw, relieveMachine)
	}
	return gate(GateProbes, p99 <= s.Gaps.Resolution && !own, saw, relieveMachine)
}

// enough checks that the trial has enough operations for a p99.
func enough(s *Summary) Gate {
	need := 1
	for !supported(0.99, need) {
		need++
	}
	return gate(GateEnough, s.Counts.Due >= uint64(need),
		fmt.Sprintf("The trial scheduled %d requests. A p99 needs at least %d.", s.Counts.Due, need),
		"Run for longer, or at a higher rate.")
}

// baselineHealth checks the period before the first fault, without which episodes have no baseline.
func (t *trial) baselineHealth() (Gate, scope) {
	until := t.healthyUntil()
	before := withoutAborts(t.dueIn(0, t.unaffectedUntil(until)))
	c := countsOf(before, t.Facts.Deadline)
	healthy, long := mostlyGood(c), until >= healthyTime
	do := "Stop other work on the machine, lower the rate, lengthen the warm-up, or raise the deadline."
	switch {
	case !long:
		do = "Schedule the first fault later."
	case t.kind().OnExistingCluster():
		do = "Check the cluster's health and the network to it, lower the rate, or raise --deadline."
	}
	first := "fault"
	if t.kind().IsWatch() {
		first = "annotation"
	}
	g := gate(gateBaseline, long && healthy,
		fmt.Sprintf("In the %v before the first %s, %d of %d requests succeeded within the deadline. At least %.0f%% must, over at least %v.",
			until.Round(time.Millisecond), first, c.Good, c.Due, 100*healthyRatio, healthyTime), do)
	if !t.kind().KnowsFaults() {
		return watchBaseline(g)
	}
	return g, func(p *metricPeriod) []Impact {
		switch {
		case p.kind == beforeFaults:
			return unbounded(workloadGroups()...)
		case healthy:
			return unbounded(groupRecovery)
		}
		return t.unhealthy(before, p)
	}
}

// mostlyGood reports whether healthyRatio of the requests were good, to the nearest whole request.
func mostlyGood(c Counts) bool {
	return c.Due > 0 && float64(c.Good) >= math.Round(healthyRatio*float64(c.Due))
}

// sensitivity warns if the ordinary pause between probe responses is longer than what a client would call an
// outage, because outages that are not several times longer are not counted.
func (t *trial) sensitivity(s *Summary) (Gate, scope) {
	floor := max(s.Gaps.Threshold, s.Gaps.Floor)
	bound := 3 * max(ms(t.Facts.Deadline), 3*s.Gaps.Resolution)
	g := warning(gateThreshold, floor <= bound,
		fmt.Sprintf("Outages shorter than %s cannot be told from the ordinary pauses. The threshold is %s.", humanize.Millis(floor), humanize.Millis(bound)),
		"Stop other work on the machine, lower the rate, or leave more time without faults.")
	return g, func(p *metricPeriod) []Impact {
		if p.kind == beforeFaults {
			return unbounded(groupP99, groupTail)
		}
		return append(hiding(byTime(floor, groupDowntime, groupDuration)), unbounded(groupOutageCount)...)
	}
}

// expected checks that a trial which calibrates the checkers got its expected verdict.
func expected(s *Summary) Gate {
	do := "A checker reported a violation in the correct system, so one of the two has a bug. Report it."
	if s.Facts.Expect == string(VerdictIllegal) {
		do = "The planted bug was not caught: a checker misses it, or the seed no longer exposes it. Report it."
	}
	return gate("expected verdict", string(s.Verdict) == s.Facts.Expect, fmt.Sprintf("The verdict is %s, and the expected verdict is %s.", s.Verdict, s.Facts.Expect), do)
}

// correct invalidates the performance results of a trial with a consistency violation. An unknown
// verdict does not invalidate them, but is reported separately and is never a pass.
func correct(s *Summary) Gate {
	saw := fmt.Sprintf("The verdict of the consistency checks is %s.", s.Verdict)
	for _, c := range s.Checks {
		if c.Verdict == VerdictIllegal {
			saw = fmt.Sprintf("The history failed the %q check: %s", c.Name, fullStop(c.Why))
			break
		}
	}
	return gate(GateCorrect, s.Verdict != VerdictIllegal, saw,
		"The system violated its guarantee, so its performance does not count. Examine the named operations in samples.parquet.")
}
