package threshold

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/suggest"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// A PlannedTrial is what is known about a trial before it runs.
// If its Facts have an Adapter, they must also have Host, Virtual, Guarantees, Shards, Route and Txns.
type PlannedTrial struct {
	Facts      results.Facts // System, Variant, Duration, Probe, Once, Object, Shared and, if it is constant, Rate
	Faults     []string      // as written in the schedule
	Injections int           // upper bound on the number of injections
	Marks      bool          // faults are named while the trial runs, as in a watch
	ReadOnly   bool          // the trial's probes do not write
	NoReads    bool          // the workload has no reads outside transactions
	NoWrites   bool          // the workload has no writes outside transactions
}

// ErrNoMatch is wrapped by the error for selectors that match no trial.
var ErrNoMatch = errors.New("no trial matches")

type noMatch struct{ error }

func (noMatch) Is(target error) bool { return target == ErrNoMatch }

// checkBound rejects a threshold whose result does not depend on the measurements.
func (c *Threshold) checkBound() error {
	m := &c.Left.Metric
	if c.Right != nil && c.Left.Metric.ID == c.Right.Metric.ID && slices.Equal(c.Left.Selectors, c.Right.Selectors) {
		return errors.New("both sides are the same: select a different system on each, such as latency_p99(etcd) < latency_p99(redis)")
	}
	if !c.constant() {
		return nil
	}
	most, scale := math.Inf(1), "is never negative"
	if m.Unit == metric.Ratio {
		most, scale = 1, "is between 0% and 100%"
	}
	never, always := !c.holds(0) && !c.holds(most), c.holds(0) && c.holds(most)
	if c.Op == Equal {
		never, scale = c.Amount != math.Trunc(c.Amount) && !c.Left.Median, "is a whole number"
	}
	every := c.Left
	every.Median = false
	switch name := m.ID.Short(); {
	case never && (c.Op == Less || c.Op == Greater && c.Amount == most):
		return fmt.Errorf("it can never hold, because %s %s: did you mean the threshold '%s = %s'?", name, scale, every.String(), formatAmount(c.Amount, m.Unit))
	case never:
		return fmt.Errorf("it can never hold, because %s %s", name, scale)
	case always:
		return fmt.Errorf("it always holds, because %s %s: choose a bound that a bad run would breach", name, scale)
	}
	return nil
}

// checkNames refuses selectors that match no trial. The error wraps [ErrNoMatch].
func (c *Threshold) checkNames(trials []PlannedTrial) error {
	c = c.scopedTo(trials)
	for _, t := range c.terms() {
		if len(c.selected(t, trials)) == 0 {
			return noMatch{c.whyNoMatch(t, trials)}
		}
	}
	return nil
}

func (c *Threshold) selected(t *Term, trials []PlannedTrial) []PlannedTrial {
	return slices.DeleteFunc(slices.Clone(trials), func(p PlannedTrial) bool {
		return slices.ContainsFunc(t.Selectors, func(s Selector) bool { return !c.canMatch(t, s, &p) })
	})
}

func (c *Threshold) canMatch(t *Term, s Selector, p *PlannedTrial) bool {
	if !t.PerInjection || s.Name != faultName {
		return labelsOf(&p.Facts).match([]Selector{s})
	}
	return p.Marks || slices.ContainsFunc(p.Faults, func(f string) bool { return mayInject(f, s.Value) })
}

// mayInject reports whether a scheduled fault is the wanted one, or has it as an alternative of each-of. An injection
// is named after the whole of any other fault, so a selector for one of its parts would match nothing.
func mayInject(scheduled, want string) bool {
	isWanted := func(f faultexpr.Expr) bool { return withoutSpaces(f.String()) == withoutSpaces(want) }
	fault := faultexpr.Parse(scheduled)
	choice, _ := fault.(faultexpr.Choice)
	return isWanted(fault) || choice.Name == "each-of" && slices.ContainsFunc(choice.Alternatives, isWanted)
}

func (c *Threshold) whyNoMatch(t *Term, trials []PlannedTrial) error {
	for _, s := range t.Selectors {
		if slices.ContainsFunc(trials, func(p PlannedTrial) bool { return c.canMatch(t, s, &p) }) {
			continue
		}
		var known []string
		for _, p := range trials {
			values := p.Faults
			if s.Name != faultName || !t.PerInjection {
				values = nil
				for _, v := range labelsOf(&p.Facts) {
					if s.names(v) {
						values = append(values, v.Value)
					}
				}
			}
			for _, v := range values {
				if !slices.Contains(known, v) {
					known = append(known, v)
				}
			}
		}
		switch {
		case known != nil:
			return suggest.Unknown(s.Name, s.Value, known)
		case s.Name == faultName && t.PerInjection:
			return fmt.Errorf("no trial matches %s: there are no faults", t.String())
		case s.Name == faultName:
			return fmt.Errorf("no trial matches %s: %s covers a whole trial, so it cannot be selected by fault", t.String(), t.Metric.ID.Short())
		case s.Name != systemName:
			return fmt.Errorf("no trial matches %s: %s is not an axis of the matrix", t.String(), s.Name)
		}
	}
	return fmt.Errorf("no trial matches %s: all selectors must match the same trial, so write one threshold for each system", t.String())
}

// Check refuses a threshold that the planned trials cannot pass. If its selectors match none, the error wraps
// [ErrNoMatch].
func (c *Threshold) Check(trials []PlannedTrial) error {
	c = c.scopedTo(trials)
	err := c.checkNames(trials)
	if err == nil {
		err = c.checkSamples(trials)
	}
	return c.wrap(err)
}

// Repeats returns the number of trials per system that give the threshold a confidence interval, if each trial has
// perTrial fault injections.
func (c *Threshold) Repeats(perTrial int) int {
	n := stats.SampleSizeFor(0.5, view.Level)
	switch {
	case c.Left.Metric.ID == verdict: // one history can show a violation
		return 1
	case c.compares():
		n = minSamples()
	}
	if c.Left.PerInjection && perTrial > 1 {
		n = (n + perTrial - 1) / perTrial
	}
	return n
}

// checkSamples returns an error if the planned trials will not have the samples that the threshold needs.
func (c *Threshold) checkSamples(trials []PlannedTrial) error {
	for _, t := range c.terms() {
		samples := map[string]int{}
		selected := c.selected(t, trials)
		if t == c.Right {
			selected = c.withCounterparts(selected, c.selected(&c.Left, trials))
		}
		for _, p := range selected {
			if err := c.checkMeasured(t, &p); err != nil {
				return err
			}
			n, group := 1, labelsOf(&p.Facts)
			if t.PerInjection {
				n, group = max(1, p.Injections), group.withoutFault()
			}
			samples[group.String()] += n
		}
		for _, n := range samples {
			if c.compares() && n < minSamples() && !(t.PerInjection && selected[0].Marks) {
				return fmt.Errorf("a comparison needs %d samples on each side, and this run has %d: use nines run --repeat %[1]d or more", minSamples(), n)
			}
		}
	}
	return nil
}

// withCounterparts keeps the trials of the right side that a trial of the left side is compared with.
func (c *Threshold) withCounterparts(right, left []PlannedTrial) []PlannedTrial {
	return slices.DeleteFunc(right, func(r PlannedTrial) bool {
		theirs := labelsOf(&r.Facts)
		return !slices.ContainsFunc(left, func(l PlannedTrial) bool { return c.counterparts(labelsOf(&l.Facts), theirs) })
	})
}

// CheckBaseline refuses a baseline that has too few valid samples of a system that is planned.
func (c *Threshold) CheckBaseline(trials []PlannedTrial, baseline []analysis.Summary) error {
	c = c.scopedTo(trials)
	base := c.collect(&c.Left, pointers(baseline))
	for _, p := range c.selected(&c.Left, trials) {
		system, most := labelsOf(&p.Facts).withoutFault(), 0
		for _, g := range base {
			if slices.Equal(g.labels.withoutFault(), system) {
				most = max(most, g.usable())
			}
		}
		if most < minSamples() {
			return c.wrap(fmt.Errorf("a comparison needs %d valid samples of %s in the baseline, which has %d: record it with the same scenario and --repeat %[1]d or more",
				minSamples(), system, most))
		}
	}
	return nil
}
