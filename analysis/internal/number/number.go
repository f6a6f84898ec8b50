// Package number has the numeric types of the analysis. A missing value is NaN, which they write as null in JSON.
package number

import (
	"math"
	"time"

	"nines/bench"
)

// MS is a time in milliseconds. It is +Inf for an operation that never succeeded, and NaN for a missing
// value.
type MS float64

// Millis converts a duration to milliseconds. [bench.Never] becomes +Inf.
func Millis(d time.Duration) MS {
	if d == bench.Never {
		return Inf()
	}
	return MS(float64(d) / float64(time.Millisecond))
}

// Duration is the inverse of [Millis]. It returns 0 for NaN.
func Duration(m MS) time.Duration {
	if math.IsNaN(float64(m)) {
		return 0
	}
	return time.Duration(float64(m) * float64(time.Millisecond))
}

// Ratio returns part / whole, or NaN if whole is 0.
func Ratio(part, whole float64) float64 {
	if whole == 0 {
		return math.NaN()
	}
	return part / whole
}

// A Range is an estimate with its 95% confidence interval. Missing values are NaN.
type Range struct {
	Mean float64 `json:"mean"`
	Lo   float64 `json:"lo"`
	Hi   float64 `json:"hi"`
}

// NoRange is a missing estimate.
var NoRange = Range{math.NaN(), math.NaN(), math.NaN()}

// NaN returns a missing time.
func NaN() MS { return MS(math.NaN()) }

// Inf returns the time of something that never happened.
func Inf() MS { return MS(math.Inf(1)) }

// Confidence is the level of every confidence interval within a trial.
const Confidence = 0.95
