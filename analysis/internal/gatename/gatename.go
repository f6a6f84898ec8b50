// Package gatename names the validity checks that the analysis and the result model must both know, but
// that are not part of the public API.
package gatename

import (
	"nines/internal/trialkind"
	"nines/results"
)

// The names of the validity checks.
const (
	Baseline     = "healthy baseline"
	LagInLatency = "lag in latency"
)

// WarningInvalidates reports whether a warning of the check makes the values that it affects unreliable,
// as a failure would. The trial itself stays valid, so its exit code does not change.
func WarningInvalidates(name string, f *results.Facts) bool {
	return name == LagInLatency || name == Baseline && !trialkind.Of(f).KnowsFaults()
}
