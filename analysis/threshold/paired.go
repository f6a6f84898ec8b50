package threshold

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/humanize"
	"nines/results"
)

// changes are the differences between the samples of two runs that had the same seed. Failover times vary so much
// between seeds that a few trials show a change only in this way.
type changes []bounded.Value

// pairedChanges returns nil unless each sample of the smaller group has a counterpart.
func (c *Threshold) pairedChanges(g, other side) (all changes) {
	ours, theirs := c.paired(g, other)
	for i := range ours {
		all = append(all, c.scale().Difference(theirs[i], ours[i]))
	}
	return all
}

// paired returns the values that have a counterpart with the same seed, and those counterparts. Both are nil unless
// each sample of the smaller group has one.
func (c *Threshold) paired(g, other side) (ours, theirs []bounded.Value) {
	if !c.Baseline {
		return nil, nil
	}
	own, others := g.bySeed(), other.bySeed()
	for _, seed := range slices.Sorted(maps.Keys(own)) {
		n := min(len(own[seed]), len(others[seed]))
		ours, theirs = append(ours, own[seed][:n]...), append(theirs, others[seed][:n]...)
	}
	missing := func(v bounded.Value) bool { return !v.Present() }
	if len(ours) < min(len(g.samples), len(other.samples)) || slices.ContainsFunc(slices.Concat(ours, theirs), missing) {
		return nil, nil
	}
	return ours, theirs
}

// bySeed returns the values of each seed, in the order in which they were measured.
func (g side) bySeed() map[uint64][]bounded.Value {
	all := map[uint64][]bounded.Value{}
	for i, x := range g.known.Samples {
		if f := &g.samples[i].trial.Facts; results.KindOf(f).HasScenario() {
			all[f.Seed] = append(all[f.Seed], x.ForComparison())
		}
	}
	return all
}

// interval returns the confidence interval of the median change. Fewer pairs than that needs must all agree,
// which gives a confidence of only 88% with four pairs, and 94% with five.
func (all changes) interval() stats.Interval {
	i := bounded.QuantileInterval(all, 0.5, view.Level)
	if !i.Exists() && len(all) > 0 {
		i.Lo, i.Hi = bounded.Span(all)
	}
	return i
}

func (c *Threshold) describePairs(all changes, noun string) string {
	kind := "95% CI"
	if !stats.Supported(0.5, view.Level, len(all)) {
		kind = "range"
	}
	i := all.interval()
	return fmt.Sprintf("%s (%s %s to %s, %s paired by seed)", c.showDifference(bounded.Median(all).Estimate),
		kind, c.showDifference(i.Lo), c.showDifference(i.Hi), humanize.Count(len(all), noun))
}

// whatWouldDecide estimates how many repeats would move the unpaired or the paired interval off the bound.
func (c *Threshold) whatWouldDecide(shift bounded.Value, i stats.Interval, pairs changes, g, other *group) string {
	const most = 1000
	needed := min(
		c.samplesToDecide(shift, i, min(len(g.samples), len(other.samples))),
		c.samplesToDecide(bounded.Median(pairs), pairs.interval(), len(pairs)))
	switch {
	case needed < most:
		return fmt.Sprintf("the interval includes the bound: about %s on each side would decide it", repeatsFor(needed, g, other))
	case c.judge(shift.Lower, shift.Upper) == Inconclusive:
		cause := becauseOf(slices.Concat(g.samples, other.samples))
		return fmt.Sprintf("the true change is between %s and %s%s", c.showDifference(shift.Lower), c.showDifference(shift.Upper), cause)
	}
	return fmt.Sprintf("the interval includes the bound: it would take over %s to decide, so widen the margin", repeatsFor(most, g, other))
}

// samplesToDecide extrapolates from n samples. An interval closes in on the bounds of its estimate with the square
// root of their number. The result is +Inf if no number is enough.
func (c *Threshold) samplesToDecide(change bounded.Value, i stats.Interval, n int) float64 {
	var excess float64
	switch bound := rounded(c.Amount); {
	case rounded(change.Upper) < bound:
		excess = (i.Hi - change.Upper) / (c.Amount - change.Upper)
	case rounded(change.Lower) > bound:
		excess = (change.Lower - i.Lo) / (change.Lower - c.Amount)
	default: // the interval closes in on the bound itself
		return math.Inf(1)
	}
	if math.IsNaN(excess) {
		return math.Inf(1)
	}
	// An interval that ends at the bound has an excess of 1, which a rounding error must not lower.
	return math.Floor(float64(n)*max(1, excess*excess)) + 1
}

// repeatsFor says how many repeats give each side a number of usable samples. A watch or an import has no repeats.
func repeatsFor(samples float64, sides ...*group) string {
	var repeats float64
	for _, g := range sides {
		if !results.KindOf(&g.trials[0].Facts).HasScenario() {
			return humanize.Count(int(samples), g.samples[0].noun())
		}
		repeats = max(repeats, math.Ceil(samples*float64(view.CountTrials(g.trials))/float64(g.usable())))
	}
	return humanize.Count(int(repeats), "repeat")
}
