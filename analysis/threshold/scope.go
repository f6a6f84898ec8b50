package threshold

import (
	"slices"

	"nines/results"
)

// scopedTo returns a copy of the threshold in which a latency or a success ratio that selects a fault covers the time
// in which that fault was active. If the faults are an axis of the matrix, the selector picks whole trials instead,
// as for any other axis.
func (c *Threshold) scopedTo(trials []PlannedTrial) *Threshold {
	for i := range trials {
		if slices.ContainsFunc(trials[i].Facts.Variant, func(v results.Variable) bool { return v.Name == faultName }) {
			return c
		}
	}
	scoped := *c
	if c.Right != nil {
		scoped.Right = new(*c.Right)
	}
	for _, t := range scoped.terms() {
		t.PerInjection = t.PerInjection || t.Metric.TrialFirst && t.selects(faultName)
	}
	return &scoped
}
