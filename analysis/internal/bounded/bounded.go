// Package bounded is the type of a measured value, and the statistics on it. Each statistic is computed
// once from the lower bounds and once from the upper bounds, so its result holds whatever the true values are.
package bounded

import (
	"math"
	"slices"

	"nines/analysis/stats"
)

// A Value is a measurement, and the range in which the true value lies. All three numbers are NaN if
// nothing was measured, and +Inf for a percentile that falls among requests without a response.
type Value struct {
	Estimate     float64
	Lower, Upper float64
	// Censored is set if the measurement ended early, so that Estimate is itself only a lower bound.
	// Upper is then +Inf, unless something else limits the value.
	Censored bool
}

// Exact returns a value without error.
func Exact(x float64) Value { return Value{Estimate: x, Lower: x, Upper: x} }

// None returns the value of something that was not measured.
func None() Value { return Exact(math.NaN()) }

// Observed returns a value that is exact, or only a lower bound if censored is set.
func Observed(x float64, censored bool) Value { return Exact(x).CensoredIf(censored) }

// Present reports whether something was measured.
func (v Value) Present() bool { return !math.IsNaN(v.Estimate) }

// CensoredIf removes the upper bound if censored is set.
func (v Value) CensoredIf(censored bool) Value {
	if censored {
		v.Censored = true
		v.Upper = math.Inf(1)
	}
	return v
}

// Widened moves the bounds apart. The lower bound stops at 0.
func (v Value) Widened(below, above float64) Value {
	v.Lower = max(v.Lower-below, min(v.Lower, 0))
	v.Upper += above
	return v
}

// Nominal drops the measurement error, and keeps the censoring.
func (v Value) Nominal() Value {
	v.Lower = v.Estimate
	if !v.Censored {
		v.Upper = v.Estimate
	}
	return v
}

// Map applies an increasing function, such as a change of unit.
func (v Value) Map(f func(float64) float64) Value {
	return Value{f(v.Estimate), f(v.Lower), f(v.Upper), v.Censored}
}

// Combine applies a statistic that does not fall if one of its arguments rises. The result is censored if
// the censored values can raise it.
func Combine(all []Value, statistic func([]float64) float64) Value {
	of := func(part func(Value) float64) float64 { return statistic(each(all, part)) }
	v := Value{Estimate: of(estimate), Lower: of(lower), Upper: of(upper)}
	v.Censored = of(func(x Value) float64 { return x.Nominal().Upper }) > v.Estimate
	return v
}

// Median is the middle value, or the mean of the middle two.
func Median(all []Value) Value { return Combine(all, stats.Median) }

// Quantile is the value of rank ⌈qN⌉.
func Quantile(all []Value, q float64) Value {
	return Combine(all, func(x []float64) float64 { return stats.Quantile(sorted(x), q) })
}

// Max is the largest of at least one value.
func Max(all ...Value) Value { return Combine(all, slices.Max[[]float64]) }

// Sum is the total of the values.
func Sum(all []Value) Value {
	return Combine(all, func(x []float64) (sum float64) {
		for _, term := range x {
			sum += term
		}
		return sum
	})
}

// Mean is the arithmetic mean.
func Mean(all []Value) Value {
	return Sum(all).Map(func(sum float64) float64 { return sum / float64(len(all)) })
}

// Span returns the lowest lower bound and the highest upper bound of at least one value.
func Span(all []Value) (lowest, highest float64) {
	return slices.Min(Lowers(all)), slices.Max(Uppers(all))
}

// QuantileInterval returns the confidence interval of a quantile. Its ends are NaN if there are too few values.
func QuantileInterval(all []Value, q, level float64) stats.Interval {
	i, _ := stats.QuantileInterval(sorted(Lowers(all)), q, level)
	high, _ := stats.QuantileInterval(sorted(Uppers(all)), q, level)
	i.Hi = high.Hi
	return i
}

// Lowers returns the lower bound of each value.
func Lowers(all []Value) []float64 { return each(all, lower) }

// Uppers returns the upper bound of each value.
func Uppers(all []Value) []float64 { return each(all, upper) }

func estimate(v Value) float64 { return v.Estimate }
func lower(v Value) float64    { return v.Lower }
func upper(v Value) float64    { return v.Upper }

func each(all []Value, part func(Value) float64) []float64 {
	parts := make([]float64, len(all))
	for i, v := range all {
		parts[i] = part(v)
	}
	return parts
}

func sorted(x []float64) []float64 {
	slices.Sort(x)
	return x
}
