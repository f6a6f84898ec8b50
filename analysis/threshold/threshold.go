// Package threshold parses and evaluates pass/fail conditions on metrics, such as "write_downtime < 5s". It is the one
// mechanism behind --threshold, the thresholds of a scenario, and claims.
//
//	threshold = term operator (amount | reference) | term "=" words
//	term      = metric ["(" selectors ")"] | "median(" term ")"
//	reference = (term | "baseline") [("+" | "-") margin] | percent "of" (term | "baseline")
//	margin    = amount | "max(" percent "," amount ")"
//
// docs/thresholds.md defines what each form means.
//
// This package is an implementation detail of nines.
package threshold

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/internal/humanize"
)

// A Threshold is a condition that the results of a run must meet. [Parse] makes one.
type Threshold struct {
	text string // as it was written

	Left Term
	Op   Operator

	// At most one of Words, Right and Baseline is set. If none is, Amount is a constant bound.
	Words    []string // the accepted values of verdict or outcome
	Right    *Term    // Left is compared with another metric or system of the same run
	Baseline bool     // Left is compared with itself in the baseline run

	// Amount is in the metric's unit. In a comparison it is the bound on the difference, which is in
	// percent of the other side if Percent is set.
	Amount  float64
	Percent bool
	// MinMargin, in the metric's unit, replaces a margin in percent that would be smaller.
	MinMargin float64
}

// An Operator compares a value with a bound.
type Operator string

// The operators.
const (
	Less    Operator = "<"
	AtMost  Operator = "<="
	Greater Operator = ">"
	AtLeast Operator = ">="
	Equal   Operator = "="
)

// upper reports whether the operator sets an upper bound.
func (op Operator) upper() bool { return op == Less || op == AtMost }

// holds reports whether a value meets the threshold's bound.
func (c *Threshold) holds(x float64) bool {
	x, bound := rounded(x), rounded(c.Amount)
	switch c.Op {
	case Less:
		return x < bound
	case AtMost:
		return x <= bound
	case Greater:
		return x > bound
	case AtLeast:
		return x >= bound
	}
	return x == bound
}

// judge returns Pass or Fail if the bounds of a value leave no doubt, and otherwise Inconclusive.
func (c *Threshold) judge(lower, upper float64) Status {
	inside := rounded(lower) < rounded(c.Amount) && rounded(c.Amount) < rounded(upper)
	if inside || c.holds(lower) != c.holds(upper) || math.IsNaN(lower) || math.IsNaN(upper) {
		return Inconclusive
	}
	return statusOf(c.holds(lower))
}

// judgeValue applies a constant bound. An outage below the floor is measured as 0, so no value meets
// a bound between the two.
func (c *Threshold) judgeValue(v bounded.Value, floor float64) Status {
	if c.belowFloor(floor) {
		v.Upper = max(v.Upper, floor)
	}
	return c.judge(v.Lower, v.Upper)
}

func (c *Threshold) belowFloor(floor float64) bool {
	return c.constant() && 0 < c.Amount && c.Amount < floor
}

// rounded removes floating-point error, so that 999 of 1000 equals 99.9%.
func rounded(x float64) float64 {
	if y, err := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 12, 64), 64); err == nil {
		return y
	}
	return x
}

// compares reports whether the bound is another measurement.
func (c *Threshold) compares() bool { return c.Right != nil || c.Baseline }

// constant reports whether the bound is a number.
func (c *Threshold) constant() bool { return !c.compares() && c.Words == nil }

// Pools reports whether the threshold applies to a median or a comparison, so that further trials could undo a breach.
// Otherwise each trial or injection must meet the bound by itself.
func (c *Threshold) Pools() bool { return c.compares() || c.Left.Median }

func (c *Threshold) terms() []*Term {
	if c.Right == nil {
		return []*Term{&c.Left}
	}
	return []*Term{&c.Left, c.Right}
}

// A Term is a metric of the systems that its selectors match.
type Term struct {
	Metric       metric.Metric
	Selectors    []Selector
	Median       bool
	PerInjection bool // a sample is one fault injection, not one trial
}

// The metrics whose values are words.
const (
	verdict metric.ID = "verdict"
	outcome metric.ID = "outcome"
)

// Numeric reports whether the term's values are numbers.
func (t *Term) Numeric() bool { return t.Metric.ID != verdict && t.Metric.ID != outcome }

func (t *Term) selects(name string) bool {
	return slices.ContainsFunc(t.Selectors, func(s Selector) bool { return s.Name == name })
}

// String writes the term as in a threshold.
func (t *Term) String() string {
	text := t.Metric.ID.Short()
	if len(t.Selectors) > 0 {
		var parts []string
		for _, s := range t.Selectors {
			parts = append(parts, s.String())
		}
		text += "(" + strings.Join(parts, ", ") + ")"
	}
	if t.Median {
		return "median(" + text + ")"
	}
	return text
}

// String is the threshold as it was written.
func (c Threshold) String() string { return c.text }

// Canonical writes the threshold from its fields, in a form that [Parse] reads back.
func (c *Threshold) Canonical() string {
	text := c.Left.String() + " " + string(c.Op) + " "
	unit, other := c.Left.Metric.Unit, baseline
	if c.Right != nil {
		other = c.Right.String()
	}
	sign := " + "
	if c.Amount < 0 {
		sign = " - "
	}
	switch size := math.Abs(c.Amount); {
	case c.Words != nil:
		return text + humanize.Either(c.Words)
	case !c.compares():
		return text + formatAmount(c.Amount, unit)
	case c.Amount == 0:
		return text + other
	case c.MinMargin > 0:
		return text + other + sign + "max(" + digits(size) + "%, " + formatMargin(c.MinMargin, unit) + ")"
	case c.Percent && unit == metric.Ratio:
		return text + digits(100+c.Amount) + "% of " + other
	case c.Percent:
		return text + other + sign + digits(size) + "%"
	default:
		return text + other + sign + formatMargin(size, unit)
	}
}
