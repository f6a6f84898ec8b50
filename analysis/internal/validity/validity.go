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
	t.checkQuota(c)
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
