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

// A Round says how [CapacityStep] is repeated on one size of cluster.
type Round struct {
	Nodes            int
	Growth           int // the factor of its clients
	Warmup, Duration time.Duration
}

// NextRounds returns how to repeat each trial of [CapacityStep], or nil if that can give no better result.
//
// If no node was saturated, the result is only the number of clients divided by the latency, so it needs more clients.
// And a closed loop moves in waves that are as long as its latency, so a trial must last for several of those.
// A size that is overloaded in [NodeLoadStep] has no capacity to measure. A trial that needs no change is repeated as it was.
func NextRounds(capacity, nodeLoad []analysis.Summary) (rounds []Round) {
	const growth, waves = 4, 4
	isUseful := false
	for _, t := range capacity {
		if t.Verdict == analysis.VerdictIllegal {
			return nil
		}
		next, latency := Round{Nodes: len(t.Facts.Nodes), Growth: 1, Warmup: t.Facts.Warmup, Duration: t.Facts.Duration}, medianLatency(&t)
		overloaded := slices.ContainsFunc(nodeLoad, func(other analysis.Summary) bool { return sameSize(&t, &other) && FellBehind(&other) })
		if !overloaded && !Saturated(&t) && growth*latency < t.Facts.Abandon { // or else the clients would give up
			next.Growth = growth
		}
		if next.Growth > 1 || !overloaded && t.Facts.Duration < waves*latency {
			longest := time.Duration(next.Growth) * latency.Round(10*time.Millisecond)
			next.Warmup, next.Duration, isUseful = max(next.Warmup, 2*longest), max(next.Duration, (waves+1)*longest), true
		}
		rounds = append(rounds, next)
	}
	if !isUseful {
		return nil
	}
	return rounds
}

// Collapsed reports whether further clients only lowered the throughput of some size, which the earlier round then
// measured better. A round with a violation is never given up.
func Collapsed(earlier, later []analysis.Summary, rounds []Round) bool {
	fell := func(t analysis.Summary) bool {
		grew := slices.ContainsFunc(rounds, func(r Round) bool { return r.Nodes == len(t.Facts.Nodes) && r.Growth > 1 })
		return grew && slices.ContainsFunc(earlier, func(e analysis.Summary) bool { return sameSize(&e, &t) && t.Throughput < (1-Margin)*e.Throughput })
	}
	return slices.ContainsFunc(later, fell) && !slices.ContainsFunc(later, func(t analysis.Summary) bool { return t.Verdict == analysis.VerdictIllegal })
}

func medianLatency(t *analysis.Summary) time.Duration {
	return time.Duration(float64(t.Response.P50) * float64(time.Millisecond))
}

func sameSize(a, b *analysis.Summary) bool { return len(a.Facts.Nodes) == len(b.Facts.Nodes) }
