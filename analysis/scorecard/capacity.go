package scorecard

import (
	"slices"

	"nines/analysis"
)

// Margin is the relative difference below which a scorecard does not prefer one value to another. Most of its steps have
// one trial, and so no confidence interval.
const Margin = 0.1

// Saturated reports whether a trial used up the modeled CPU or the bandwidth of some node, so that further clients would not
// raise its throughput.
func Saturated(t *analysis.Summary) bool {
	m := t.Facts.CPUModel
	return m != nil && m.Bottleneck(m.CPUCosts) >= 0.95
}

// FellBehind reports whether a trial served clearly less than its offered rate.
func FellBehind(t *analysis.Summary) bool { return t.Throughput < (1-Margin)*t.Facts.Rate }

// NeedsMoreClients reports whether [CapacityStep] gave only a lower bound for some size. It is false if more clients are
// of no use: for a system with a violation, and for a size that is overloaded in [NodeLoadStep].
func NeedsMoreClients(capacity, nodeLoad []analysis.Summary) bool {
	if slices.ContainsFunc(capacity, func(t analysis.Summary) bool { return t.Verdict == analysis.VerdictIllegal }) {
		return false
	}
	return slices.ContainsFunc(capacity, func(closed analysis.Summary) bool {
		overloaded := func(t analysis.Summary) bool { return len(t.Facts.Nodes) == len(closed.Facts.Nodes) && FellBehind(&t) }
		return !Saturated(&closed) && !slices.ContainsFunc(nodeLoad, overloaded)
	})
}
