package scorecard

import (
	"slices"
	"time"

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

// A Round says how [CapacityStep] is repeated.
type Round struct {
	Growth           int // the factor of its clients
	Warmup, Duration time.Duration
}

// NextRound returns how to repeat [CapacityStep], if that can give a better result.
//
// If no node of some size was saturated, its result is only the number of clients divided by the latency, so it needs more
// clients. And a closed loop moves in waves that are as long as its latency, so a trial must last for several of those.
// A size that is overloaded in [NodeLoadStep] has no capacity to measure.
func NextRound(capacity, nodeLoad []analysis.Summary) (next Round, isUseful bool) {
	const growth, waves = 4, 4
	next.Growth = 1
	for _, t := range capacity {
		if t.Verdict == analysis.VerdictIllegal {
			return Round{}, false
		}
		overloaded := func(other analysis.Summary) bool { return sameSize(&t, &other) && FellBehind(&other) }
		if slices.ContainsFunc(nodeLoad, overloaded) {
			continue
		}
		latency := medianLatency(&t)
		if !Saturated(&t) && growth*latency < t.Facts.Abandon { // or else the clients would give up
			next.Growth, isUseful = growth, true
		}
		isUseful = isUseful || t.Facts.Duration < waves*latency
	}
	for _, t := range capacity {
		longest := time.Duration(next.Growth) * medianLatency(&t).Round(10*time.Millisecond)
		next.Warmup = max(next.Warmup, t.Facts.Warmup, 2*longest)
		next.Duration = max(next.Duration, t.Facts.Duration, (waves+1)*longest)
	}
	return next, isUseful
}

// Collapsed reports whether further clients only lowered the throughput of some size, which the earlier round then
// measured better. A round with a violation is never given up.
func Collapsed(earlier, later []analysis.Summary) bool {
	fell := func(t analysis.Summary) bool {
		return slices.ContainsFunc(earlier, func(e analysis.Summary) bool { return sameSize(&e, &t) && t.Throughput < (1-Margin)*e.Throughput })
	}
	return slices.ContainsFunc(later, fell) && !slices.ContainsFunc(later, func(t analysis.Summary) bool { return t.Verdict == analysis.VerdictIllegal })
}

func medianLatency(t *analysis.Summary) time.Duration {
	return time.Duration(float64(t.Response.P50) * float64(time.Millisecond))
}

func sameSize(a, b *analysis.Summary) bool { return len(a.Facts.Nodes) == len(b.Facts.Nodes) }
