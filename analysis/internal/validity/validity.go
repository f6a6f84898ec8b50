// Package validity answers whether a measurement can be trusted. Its checks test the load generator, the machine and
// the injections, not the system. Each check that fails or warns says which metrics it can have changed.
//
// Errors are estimated for each group of metrics (see package flaws), separately for the trial, the baseline and each
// injection. The effect of a stall of nines follows from the send lag:
//
//   - A latency percentile may be off by the same percentile of the send lag. A lag of up to 0.25 ms is normal, and is
//     ignored.
//   - An outage may be off by twice the longest send lag during it. A lag of up to one probe period is ignored.
//   - Throughput, errors, good requests and recovery may be off by the requests that failed after they were sent late,
//     or that missed the deadline by no more than the longest lag.
//   - The error of a cost is unknown, because requests that are sent in a burst are batched differently.
//
// A stall that lasted over 10% of a period affects all of its workload metrics. Even in a valid trial, a percentile is
// affected if its send lag is over 10% of it and over 10 ms, or 100 ms beyond the p99.
//
// The check of the steady state needs 350 time buckets of at least 10 ms and about five requests each. It cannot detect
// a change in the second half of the buckets.
//
// An injection that was delayed until the load had ended has no effect. A leadership transfer that times out is a
// result, and not a flaw. A watch skips the checks steady state, enough operations and gap threshold, and only warns
// about a probe lag within --least.
package validity

import (
	"slices"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/analysis/internal/verdict"
)

// Measured holds the results that the checks examine. The fields are those of the same name in analysis.Summary.
type Measured struct {
	Counts      record.Counts
	Response    speed.Quantiles
	Lag         speed.Quantiles
	Independent []speed.Independent
	Steady      speed.Steady

	Gaps         downtime.Outages
	SLO          downtime.Outages
	Application  *downtime.Outages
	OtherOutages []downtime.Outages // of single nodes and kinds of operation

	Verdict verdict.Verdict
	Checks  []verdict.Check
}

// Result lists all checks of a trial, passed or not, and what they can affect in each period.
type Result struct {
	Gates      []Gate
	WholeTrial []flaws.Impact
	Baseline   []flaws.Impact
	ByFault    [][]flaws.Impact // in the order of the trial's faults
}

// Valid reports whether no check failed.
func (r *Result) Valid() bool {
	return !slices.ContainsFunc(r.Gates, func(g Gate) bool { return !g.Pass })
}

type trial struct{ *record.Load }

// Of runs the validity checks.
func Of(load *record.Load, s *Measured) Result {
	t := &trial{load}
	c := t.checklist(s)
	switch {
	case t.Facts.Expect != "": // the trial only calibrates the checkers
		c.add(t.finished(), nil)
		c.add(t.expected(s), nil)
	case t.Kind().IsImported():
		t.checkImported(c, t.lateness(s))
	default:
		t.checkRecorded(c, t.lateness(s))
	}
	return c.Result
}

// checkRecorded checks a trial that nines recorded. The order of the checks is their order in reports.
func (t *trial) checkRecorded(c *checklist, late *lateness) {
	s := c.measured
	c.add(t.finished(), nil)
	c.add(t.accounted(s), nil)
	t.checkLoad(c, late)
	if t.Facts.Arrivals == record.ClosedLoop {
		t.checkOmission(c)
	}
	t.checkShared(c)
	t.checkServerCPU(c)
	if s.Gaps.Measured {
		c.add(t.prober(s), late.probeLag)
	}
	t.checkInterrupted(c)
	if g, ok := t.episodesGate(); ok {
		c.add(g, nil)
	}
	if g, ok := ShortElection(t.Facts.Election, t.Facts.RoundTrip); ok {
		c.add(g, nil)
	}
	if g, ok := linkOverflowGate(&t.Facts); ok {
		c.add(g, nil)
	}
	derivesThreshold := !t.Kind().HasFixedMinOutage() // a watch measures outages however few requests it sends
	if derivesThreshold {
		c.add(t.enoughUnlessSpared(s), always(flaws.P99, flaws.Tail))
	}
	c.add(independents(s))
	c.add(settled(&s.Steady, &t.Facts), func(p *metricPeriod) []flaws.Impact { return t.unsettled(&s.Steady, p) })
	t.checkAborts(c)
	if len(t.Spans) > 0 {
		t.checkHealth(c)
	}
	if s.Gaps.Measured && len(t.Spans) > 0 && derivesThreshold {
		c.add(t.sensitivity(s))
	}
	if t.Thinned != nil && t.Thinned.LoadShare < 1 { // a watch keeps all its requests
		sampled := append(flaws.LatencyGroups(), flaws.Errors, flaws.SLO, flaws.Recovery)
		c.add(samplingGate(t.Thinned), always(sampled...))
	}
	t.checkInjections(c)
	c.add(correct(s), nil)
	t.adaptRemedies(c.Gates)
}
