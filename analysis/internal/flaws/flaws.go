// Package flaws describes how a flawed measurement can change a metric. Metrics that react alike form a group.
package flaws

import (
	"math"

	"nines/analysis/internal/number"
)

// An Impact says that validity checks which failed or warned could have changed a group of metrics,
// and by how much. It belongs to one period: the whole trial, the time before the first
// fault, or an episode. If neither error is set, the error has no known bound.
type Impact struct {
	Checks  []string    `json:"checks"` // names of the validity checks
	Metrics MetricGroup `json:"metrics"`
	// Error is the estimated largest error of a metric that is a time.
	Error number.MS `json:"error_ms,omitempty"`
	// Fraction is the estimated largest relative error. For a success ratio, it is relative to the
	// requests that were not good.
	Fraction float64 `json:"error_fraction,omitempty"`
	// Hides is set if the true value may be higher, so that a value of 0 is affected too.
	Hides bool `json:"hides,omitempty"`
	// Omitted is the estimated number of requests that a closed loop did not send, and that would have counted against
	// the metrics.
	Omitted float64 `json:"omitted_requests,omitempty"`
}

// Tolerance is the relative error above which a metric counts as affected.
const Tolerance = 0.1

// Exceeds reports whether a is higher than b by more than the [Tolerance].
func Exceeds(a, b float64) bool { return a > (1+Tolerance)*b }

// Changes reports whether the error is large enough to matter for a value.
func Changes(i *Impact, value float64) bool {
	switch {
	case i.Error == 0 && i.Fraction == 0:
		return true
	case value == 0:
		return i.Hides
	case i.Error > 0:
		return float64(i.Error) > Tolerance*math.Abs(value)
	}
	return i.Fraction > Tolerance
}

// Unbounded returns an impact of unknown size on each group.
func Unbounded(groups ...MetricGroup) (out []Impact) {
	for _, g := range groups {
		out = append(out, Impact{Metrics: g})
	}
	return out
}

// ByTime returns an impact of the given size on each group, or none if the size is 0 or NaN.
func ByTime(size number.MS, groups ...MetricGroup) (out []Impact) {
	for _, g := range groups {
		if size > 0 {
			out = append(out, Impact{Metrics: g, Error: size})
		}
	}
	return out
}

// ByFraction returns a relative impact on each group, or none if the fraction is NaN or within
// [Tolerance].
func ByFraction(fraction float64, groups ...MetricGroup) (out []Impact) {
	for _, g := range groups {
		if fraction > Tolerance {
			out = append(out, Impact{Metrics: g, Fraction: min(1, fraction)})
		}
	}
	return out
}

// Hiding marks impacts that can make a value too low.
func Hiding(impacts []Impact) []Impact {
	for i := range impacts {
		impacts[i].Hides = true
	}
	return impacts
}
