package validity

import (
	"slices"

	"nines/analysis/internal/flaws"
	"nines/results"
)

// Affecting returns the checks that failed or warned and could have changed one value of a metric in the given group.
// impacts are those of the period that the value covers.
func Affecting(f *results.Facts, gates []Gate, impacts []flaws.Impact, group flaws.MetricGroup, value float64) (checks []*Gate) {
	for i := range gates {
		g := &gates[i]
		// A metric without a group errs on the side of a warning, unless that warning would invalidate it. It is
		// no latency, so a flaw of those alone, such as too few requests, does not affect it.
		ungrouped := group == flaws.All && !(g.Warn && WarningInvalidates(g.Name, f))
		affects := func(x flaws.Impact) bool {
			applies := x.Metrics == flaws.All || ungrouped && !slices.Contains(flaws.LatencyGroups(), x.Metrics) ||
				x.Metrics == group && flaws.Changes(&x, value)
			return applies && slices.Contains(x.Checks, g.Name)
		}
		if failedOrWarned(g) && (!g.Scoped || slices.ContainsFunc(impacts, affects)) {
			checks = append(checks, g)
		}
	}
	return checks
}

// WarningInvalidates reports whether a warning of the check makes the values that it affects unreliable,
// as a failure would. The trial itself stays valid, so its exit code does not change.
func WarningInvalidates(name string, f *results.Facts) bool {
	return name == GateLagInLatency || name == GateBaseline && !results.KindOf(f).KnowsFaults()
}

// Withholds reports whether the metrics of a group must not be shown or compared, because they are latencies and
// the trial shared the machine with others.
func Withholds(f *results.Facts, group flaws.MetricGroup) bool {
	return f.Shared != nil && slices.Contains(flaws.LatencyGroups(), group)
}

// IsNoise reports whether a check found a disturbance whose effect on a group of metrics has bounds: a stall, a busy
// machine, or requests that were already slow before the fault. After any other flaw, nothing is known of the true value.
func IsNoise(g *Gate, group flaws.MetricGroup) bool {
	switch g.Name {
	case GateLag, GateLagInLatency, GateProbes, GateBusy, GatePauses, GateNoise, GateArrivals:
		return g.Scoped
	case GateBaseline:
		return g.Scoped && group != flaws.Recovery // a poor baseline is too easy to recover to
	}
	return false
}

// Invalidates reports whether a check that affects a value makes it unreliable.
func Invalidates(g *Gate, f *results.Facts) bool { return !g.Pass || WarningInvalidates(g.Name, f) }
