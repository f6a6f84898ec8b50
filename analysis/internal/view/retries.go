package view

import (
	"slices"

	"nines/analysis"
)

// Retried reports whether some request of a trial had more than one attempt.
func Retried(t *analysis.Summary) bool {
	return slices.ContainsFunc(t.Timeline, func(b analysis.Bin) bool { return b.Attempts > 0 })
}
