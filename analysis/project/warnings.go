package project

import (
	"fmt"
	"maps"
	"slices"

	"nines/internal/humanize"
)

// warn adds a sentence to the warnings.
func (p *Projection) warn(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

// setWarnings says where an assumption stands in for a measured outage, and notes whether the downtime
// can exceed the range.
func (p *Projection) setWarnings(s *System, classes []Class, terms []term) {
	if hint := humanize.LowTarget(float64(p.SLO)); hint != "" {
		p.warn("Check the SLO, because %s.", hint)
	}
	unfinished, unrated, ignored := s.outside(classes)
	if len(unfinished) > 0 {
		p.warn("Some outages of %s had not ended when last seen. The worst case assumes that one more repair ends them, "+
			"so it cannot show that the SLO is met. Measure until the service is back.", humanize.All(unfinished))
	}
	if len(unrated) > 0 {
		p.warn("The projection omits the outages of %s, for which there is no fault rate, so it cannot show that the SLO is met. "+
			"Add a rate with --rates, or a rate of 0 for a fault that never happens.", humanize.All(unrated))
	}
	p.open = len(unfinished)+len(unrated) > 0
	p.Expected.AtLeast = len(unfinished) > 0
	if s.unprovoked > float64(1-p.SLO)*s.measured {
		p.open = true
		p.Expected.AtLeast = true
		p.warn("The service was down for %s of %s before any fault was injected, which is more than the SLO allows. "+
			"The projection omits those outages, so it cannot show that the SLO is met. Find their cause.", Duration(s.unprovoked), Duration(s.measured))
	}
	if len(ignored) > 0 {
		p.warn("The outages of %s do not count, because the fault rate is 0.", humanize.All(ignored))
	}
	for i := range terms {
		t := &terms[i]
		losesQuorum := t.fit != nil && t.fit.noQuorum > 0
		if losesQuorum && t.class.Repair == nil && t.class.Rate.High > 0 {
			p.open = true
			p.Expected.AtLeast = true
			p.warn("The service is down until the repair of %s, whose time the rates do not give, so the downtime has no upper bound.", t.class.Name)
		}
		if t.class.Rate.High == 0 || negligible(t.initial-t.shortened, t.shortened) {
			continue
		}
		counts := "Only the worst case counts them in full"
		if t.fit.Presumed {
			counts = "They count in full"
		}
		p.warn("The outages of %s, %s on average, outlast the assumed repair time (%s). %s. Check the repair time.",
			t.class.Name, Duration(t.initial), t.class.Repair, counts)
	}
	if len(s.LeftOut) > 0 {
		p.warn("The estimate omits %d of the trials or episodes. Their outages can only raise the upper bounds. The full tables give the reasons.", len(s.LeftOut))
	}
}

// outside returns the faults with outages that a projection does not cover: those that had not ended, those
// without a rate, and those with a rate of 0.
func (s *System) outside(classes []Class) (unfinished, unrated, ignored []string) {
	down := map[string]bool{} // by fault: whether an outage had not ended
	for _, e := range slices.Concat(s.Episodes, s.Reads, s.Writes, s.excluded) {
		if e.Outage > 0 || e.Censored {
			down[e.Fault] = down[e.Fault] || e.Censored
		}
	}
	for _, fault := range slices.Sorted(maps.Keys(down)) {
		switch {
		case !rated(classes, fault):
			unrated = append(unrated, fault)
		case !slices.ContainsFunc(classes, func(c Class) bool { return c.Rate.High > 0 && c.Matches(fault) }):
			ignored = append(ignored, fault)
		case down[fault]:
			unfinished = append(unfinished, fault)
		}
	}
	return unfinished, unrated, ignored
}

func rated(classes []Class, fault string) bool {
	return slices.ContainsFunc(classes, func(c Class) bool { return c.Matches(fault) })
}
