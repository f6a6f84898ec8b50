package validity

import (
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/verdict"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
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

func (t *trial) finished() Gate {
	saw := "The trial ran to its end."
	if t.Facts.Failure != "" {
		saw = "The trial ended early: " + fullStop(t.Facts.Failure)
	}
	return gate(GateFinished, t.Facts.Failure == "", saw,
		"Look for the cause in the trial's directory: nodes/ has the logs, and a trial that hung or crashed leaves stacks.txt.")
}

// accounted checks that every scheduled operation was recorded with its outcome.
func (t *trial) accounted(s *Measured) Gate {
	c := s.Counts
	sum := c.OK + c.Rejected + c.Unknown + c.Dropped
	pass := c.Due+t.Unobserved == t.Facts.Offered && sum == c.Due
	return gate(GateAccounting, pass,
		fmt.Sprintf("The record has %d scheduled requests, and the load generator counted %d. Of the recorded requests, %d were sent and %d were dropped.", c.Due, t.Facts.Offered, c.Due-c.Dropped, c.Dropped),
		"The record is incomplete. Repeat the trial, and report a bug if this happens again.")
}

// relieveMachine is the remedy for every symptom of too little CPU time, so that a summary can merge them.
func (t *trial) relieveMachine() string {
	return "Stop other work on the machine, or lower " + rateToLower(&t.Facts) + "."
}

// relieveNodes is the remedy for nodes that are slow without a fault. Under a CPU limit that is expected, and whether
// the machine was busy too is for the checks of the machine to say.
func (t *trial) relieveNodes() string {
	if t.Facts.CPULimit > 0 {
		return "Raise cpu.limit, or lower " + rateToLower(&t.Facts) + "."
	}
	return t.relieveMachine()
}

// notLate is the text of the send lag checks in virtual time, where no request is ever late.
const notLate = "Nothing is sent late in virtual time."

func (t *trial) generator(s *Measured) Gate {
	if t.Facts.Virtual {
		return gate(GateLag, true, notLate, "")
	}
	bound := number.Millis(LagBound(t.Facts.Deadline))
	p99 := s.Lag.P99
	if math.IsNaN(float64(p99)) { // too few samples for a p99
		p99 = s.Lag.Max
	}
	if warming := t.warmupLag(); warming > bound {
		return gate(GateLag, false, fmt.Sprintf("Half of the warm-up requests were sent at least %s late, so the backlog reached the measured period. The threshold is %s.", humanize.Millis(warming), humanize.Millis(bound)), t.relieveMachine())
	}
	return gate(GateLag, p99 <= bound,
		fmt.Sprintf("The load generator sent requests up to %s late (p99). The threshold is %s, %.0f%% of the deadline.", humanize.Millis(p99), humanize.Millis(bound), 100*lagShare), t.relieveMachine())
}

// warmupLag returns the median send lag during the warm-up, or NaN without one. It ignores the tail,
// because a cold start is expected to delay some operations.
func (t *trial) warmupLag() number.MS {
	ops := record.Select(&t.Input, func(s *bench.Sample) bool { return s.Class == bench.Main && s.Due < 0 })
	return speed.QuantilesOf(speed.Lags(ops)).P50
}

// prober checks that probes were sent within one probe period, which is the stated resolution of
// outages, and that the longest outage is not a stall of the load generator.
func (t *trial) prober(s *Measured) Gate {
	if t.Facts.Virtual {
		return gate(GateProbes, true, notLate, "")
	}
	q := speed.QuantilesOf(speed.Lags(t.Probes.DueIn(0, t.End)))
	p99 := q.P99
	if math.IsNaN(float64(p99)) {
		p99 = q.Max
	}
	worst := downtime.Longest(s.Gaps, 0, number.Millis(t.End), 0)
	own := worst.Length > 0 && worst.Lag > worst.Length/2
	saw := fmt.Sprintf("Probes were sent up to %s late (p99). The threshold is %s, one probe period.", humanize.Millis(p99), humanize.Millis(s.Gaps.Resolution))
	if own {
		saw += fmt.Sprintf(" During the longest outage (%s), a probe was sent %s late, so the outage may be a stall of nines itself.", humanize.Millis(worst.Length), humanize.Millis(worst.Lag))
	}
	if t.Kind().HasFixedMinOutage() && p99 <= number.Millis(t.Facts.MinOutage) && !own { // a watch does not count outages that its own send lag causes
		return warning(GateProbes, p99 <= s.Gaps.Resolution, saw, t.relieveMachine())
	}
	return gate(GateProbes, p99 <= s.Gaps.Resolution && !own, saw, t.relieveMachine())
}

// enough checks that the trial has enough operations for a p99.
func enough(s *Measured) Gate {
	need := 1
	for !speed.Supported(0.99, need) {
		need++
	}
	return gate(GateEnough, s.Counts.Due >= uint64(need),
		fmt.Sprintf("The trial scheduled %d requests. A p99 needs at least %d.", s.Counts.Due, need),
		"Run for longer, or at a higher rate.")
}

// enoughUnlessSpared only warns if the system supports none of the trial's faults. The trial then ends without the
// episodes that would have made it long enough, which must not fail a matrix of faults. A part of a trial passes if
// the whole is long enough at its rate of requests per episode.
func (t *trial) enoughUnlessSpared(s *Measured) Gate {
	if len(t.Faults) > 0 && !slices.ContainsFunc(t.Faults, func(f bench.Interval) bool { return f.NA == "" }) {
		return warned(enough(s))
	}
	g := enough(s)
	if g.Pass || results.IsWholeTrial(&t.Facts) || len(t.Faults) == 0 {
		return g
	}
	expected := int(s.Counts.Due) * t.Facts.Episodes.Planned / len(t.Faults)
	saw := fmt.Sprintf("This part scheduled %d requests, so the whole trial has about %d.", s.Counts.Due, expected)
	if speed.Supported(0.99, expected) {
		return gate(GateEnough, true, saw, g.Do)
	}
	return g
}

// sensitivity warns if the ordinary pause between probe responses is longer than what a client would call an
// outage, because outages that are not several times longer are not counted.
func (t *trial) sensitivity(s *Measured) (Gate, scope) {
	floor := max(s.Gaps.Threshold, s.Gaps.Floor)
	bound := 3 * max(number.Millis(t.Facts.Deadline), 3*s.Gaps.Resolution)
	g := warning(GateThreshold, floor <= bound,
		fmt.Sprintf("Outages shorter than %s cannot be told from the ordinary pauses. The threshold is %s.", humanize.Millis(floor), humanize.Millis(bound)),
		t.relieveNodes())
	return g, func(p *metricPeriod) []flaws.Impact {
		if p.kind == beforeFaults {
			return flaws.Unbounded(flaws.P99, flaws.Tail)
		}
		return append(flaws.Hiding(flaws.ByTime(floor, flaws.Downtime, flaws.Duration)), flaws.Unbounded(flaws.OutageCount)...)
	}
}

// expected checks that a trial which calibrates the checkers got its expected verdict.
func (t *trial) expected(s *Measured) Gate {
	do := "A checker reported a violation in the correct system, so one of the two has a bug. Report it."
	if t.Facts.Expect == string(verdict.VerdictIllegal) {
		do = "The planted bug was not caught: a checker misses it, or the seed no longer exposes it. Report it."
	}
	return gate("expected verdict", string(s.Verdict) == t.Facts.Expect, fmt.Sprintf("The verdict is %s, and the expected verdict is %s.", s.Verdict, t.Facts.Expect), do)
}

// correct invalidates the performance results of a trial with a consistency violation. An unknown
// verdict does not invalidate them, but is reported separately and is never a pass.
func correct(s *Measured) Gate {
	saw := fmt.Sprintf("The verdict of the consistency checks is %s.", s.Verdict)
	for _, c := range s.Checks {
		if c.Verdict == verdict.VerdictIllegal {
			saw = fmt.Sprintf("The history failed the %q check: %s", c.Name, fullStop(c.Why))
			break
		}
	}
	return gate(GateCorrect, s.Verdict != verdict.VerdictIllegal, saw,
		"The system violated its guarantee, so its performance does not count. Examine the named operations in samples.parquet.")
}

// samplingGate warns that some metrics come from a sample of the load.
func samplingGate(th *record.Thinned) Gate {
	return warning("whole record", false,
		fmt.Sprintf("Percentiles, user-uptime, breakdowns and episodes are computed from a random %.3g%% of the requests. Counts, rates and windows cover all %d operations.", 100*th.LoadShare, th.Operations),
		"The trial has more operations than the analysis holds in memory. If every request must count, run several shorter trials.")
}
