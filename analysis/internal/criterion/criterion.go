// Package criterion parses and evaluates pass/fail conditions on metrics. It is the one mechanism
// behind --threshold, the thresholds of a scenario, --fail-on and claims.
//
//	criterion = term operator (amount | reference) | term "=" words
//	term      = metric ["(" selectors ")"] | "median(" term ")"
//	reference = (term | "baseline") [("+" | "-") margin] | percent "of" (term | "baseline")
//	margin    = amount | "max(" percent "," amount ")"
//
// docs/thresholds.md defines what each form means.
package criterion

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/internal/base/humanize"
)

// A Criterion is a condition that the results of a run must meet.
type Criterion struct {
	Dialect Dialect
	Left    Term
	Op      Operator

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

// A Dialect is a syntax. It affects how a criterion is read and written, which mistakes are refused,
// and what the criterion applies to.
type Dialect int

// The dialects.
const (
	// Threshold applies a bound to every sample, and requires units.
	Threshold Dialect = iota
	// Limit is the form of --fail-on with an operator, and of claims. It applies a bound to the median.
	Limit
	// Watch is the form of --fail-on that applies a bound to the outages that a watch reported. They
	// can breach it even if the watch is invalid, because their lower bounds leave out unobserved time.
	Watch
)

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

// holds reports whether a value meets the criterion's bound.
func (c *Criterion) holds(x float64) bool {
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
func (c *Criterion) judge(lower, upper float64) Status {
	inside := rounded(lower) < rounded(c.Amount) && rounded(c.Amount) < rounded(upper)
	if inside || c.holds(lower) != c.holds(upper) || math.IsNaN(lower) || math.IsNaN(upper) {
		return Inconclusive
	}
	return statusOf(c.holds(lower))
}

// judgeValue applies a constant bound. An outage below the floor is measured as 0, so no value meets
// a bound between the two.
func (c *Criterion) judgeValue(v bounded.Value, floor float64) Status {
	if c.belowFloor(floor) {
		v.Upper = max(v.Upper, floor)
	}
	return c.judge(v.Lower, v.Upper)
}

func (c *Criterion) belowFloor(floor float64) bool {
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
func (c *Criterion) compares() bool { return c.Right != nil || c.Baseline }

// constant reports whether the bound is a number.
func (c *Criterion) constant() bool { return !c.compares() && c.Words == nil }

// EverySample reports whether each trial or injection must meet the bound by itself.
func (c *Criterion) EverySample() bool { return !c.compares() && !c.Left.Median }

// coversEverySystem reports whether a system is inconclusive if it has no such fault, or nothing to be compared
// with. A [Limit] skips it.
func (c *Criterion) coversEverySystem() bool { return c.Dialect != Limit }

func (c *Criterion) terms() []*Term {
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

// Format writes the term in a dialect.
func (t *Term) Format(d Dialect) string {
	text := string(t.Metric.ID)
	if d == Threshold {
		text = t.Metric.ID.Short()
	}
	if len(t.Selectors) > 0 {
		var parts []string
		for _, s := range t.Selectors {
			parts = append(parts, s.String())
		}
		text += "(" + strings.Join(parts, ", ") + ")"
	}
	if t.Median && d == Threshold {
		return "median(" + text + ")"
	}
	return text
}

// String is the canonical form, which [Parse] reads back in the same dialect.
func (c Criterion) String() string {
	text := c.Left.Format(c.Dialect) + " " + string(c.Op) + " "
	unit, other := c.Left.Metric.Unit, baseline
	if c.Right != nil {
		other = c.Right.Format(c.Dialect)
	}
	sign := " + "
	if c.Amount < 0 {
		sign = " - "
	}
	switch size := math.Abs(c.Amount); {
	case c.Words != nil:
		return text + humanize.Either(c.Words)
	case !c.compares() && c.Dialect == Limit:
		return text + digits(c.Amount) + limitUnit(unit)
	case !c.compares():
		return text + formatAmount(c.Amount, unit)
	case c.Amount == 0:
		return text + other
	case c.MinMargin > 0:
		return text + other + sign + "max(" + digits(size) + "%, " + formatMargin(c.MinMargin, unit) + ")"
	case c.Percent && (c.Dialect == Limit || unit == metric.Ratio):
		return text + digits(100+c.Amount) + "% of " + other
	case c.Percent:
		return text + other + sign + digits(size) + "%"
	default:
		return text + other + sign + formatMargin(size, unit)
	}
}
