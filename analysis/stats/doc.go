// Package stats provides the statistics that nines applies to outages, latencies and trials: quantiles
// with exact confidence intervals, proportions, survival curves for censored durations, two-sample
// comparisons, and means of correlated series.
//
// The values are skewed, often few, sometimes infinite (a failed operation) and sometimes only lower
// bounds (an outage that had not ended). Most methods are therefore based on ranks, and those that
// assume more say so. A function that cannot give an interval returns false or NaN bounds, never a
// guess.
//
// Some intervals cover less often than their nominal level if the values are few or correlated. Their
// comments give the coverage found in simulations, which the tests repeat.
//
// NaN values are ignored everywhere. No function modifies its arguments.
//
// This package is an implementation detail of nines.
package stats

import (
	"math"
	"slices"
)

// Interval is a closed confidence interval with nominal coverage Level. The bounds may be infinite, and
// are NaN if there is no interval.
type Interval struct{ Lo, Hi, Level float64 }

// Exists reports whether there is an interval.
func (i Interval) Exists() bool { return !math.IsNaN(i.Lo) && !math.IsNaN(i.Hi) }

// Contains reports whether v lies in i, bounds included.
func (i Interval) Contains(v float64) bool { return i.Lo <= v && v <= i.Hi }

func none(level float64) Interval { return Interval{Lo: math.NaN(), Hi: math.NaN(), Level: level} }

// tail returns the probability that an interval may exclude at each end.
func tail(level float64) float64 { return (1 - level) / 2 }

// withoutNaN returns a copy of x without NaN values.
func withoutNaN(x []float64) []float64 {
	return slices.DeleteFunc(slices.Clone(x), math.IsNaN)
}

// finite returns x without NaN values, and whether all of them are finite.
func finite(x []float64) ([]float64, bool) {
	x = withoutNaN(x)
	return x, !slices.ContainsFunc(x, func(v float64) bool { return math.IsInf(v, 0) })
}
