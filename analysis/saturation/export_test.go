package saturation

import (
	"nines/analysis"
	"nines/results"
)

// Add records a trial, without the fit that [Of] computes each time.
func (y *System) Add(s *analysis.Summary, v results.Variable, p results.Search) { y.add(s, v, p) }
