package compare

import (
	"math"
	"slices"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/results"
)

// row compares one metric. It returns false if neither side has the metric.
func (c *Comparison) row(m *Metric, a, b *Side, sets testSet) (Row, bool) {
	x, y := a.values(m), b.values(m)
	if len(x)+len(y) == 0 {
		return Row{}, false
	}
	r := Row{Metric: m.Name, NA: len(x), NB: len(y), metric: m, sets: sets, Says: Nothing}
	r.Chosen = sets != 0
	r.Supplementary = sets == wholeTrialSet
	declared := metric.ID(m.Name).Metric()
	var readings [][2]view.Value
	for _, read := range declared.Readings(slices.Concat(a.all, b.all)) {
		readings = append(readings, [2]view.Value{view.NewSystem("", a.all).Value(read), view.NewSystem("", b.all).Value(read)})
	}
	before, after := readings[0][0], readings[0][1]
	if sets&summarySet != 0 && (before.AtMost() || after.AtMost()) {
		c.note("", "Where downtime is only a lower bound, %s may be lower than shown.", m.Name)
	}
	r.A, r.CensoredA = c.sideValue(m, a, before)
	r.B, r.CensoredB = c.sideValue(m, b, after)
	change := func(scale bounded.Scale) Change {
		if len(x) == 0 || len(y) == 0 {
			return noChange()
		}
		d, i := view.Change(scale, before.Evidence, after.Evidence)
		for _, sides := range readings[1:] { // the interval must hold in each
			_, other := view.Change(scale, sides[0].Evidence, sides[1].Evidence)
			i.Lo, i.Hi = min(i.Lo, other.Lo), max(i.Hi, other.Hi)
		}
		return Change{Number(d.Estimate), Number(i.Lo), Number(i.Hi)}
	}
	r.Change, r.Percent = change(bounded.Absolute), change(bounded.Percent)
	r.direction = m.direction(r.Change, after.Against)
	r.P, r.Adjusted = Number(math.NaN()), Number(math.NaN())
	if r.varies = !allEqual(x, y); r.Chosen && r.varies && bounded.Testable(len(x), len(y)) {
		r.P = Number(stats.MannWhitney(x, y))
	}
	if threshold.MixesCosts(declared, slices.Concat(a.all, b.all)) {
		c.note("", "Costs per request are not compared: %s.", threshold.MixedCosts)
		r.clearComparison()
	}
	return r, true
}

// clearComparison keeps the values of both sides, and removes the change and its p-value.
func (r *Row) clearComparison() {
	r.Change, r.Percent = noChange(), noChange()
	r.P, r.varies = Number(math.NaN()), false
}

func noChange() Change {
	none := Number(math.NaN())
	return Change{none, none, none}
}

// allEqual reports whether all values of both sides are the same.
func allEqual(x, y []float64) bool {
	all := slices.Concat(x, y)
	return slices.Min(all) == slices.Max(all)
}

// values returns the metric's values, skipping trials that lack it.
func (s *Side) values(m *Metric) []float64 { return slices.DeleteFunc(s.trialValues(m), math.IsNaN) }

// trialValues returns the metric's value for each trial in order, with NaN where it is missing.
func (s *Side) trialValues(m *Metric) []float64 {
	var out []float64
	for _, t := range view.WholeTrials(s.Summaries()) {
		out = append(out, t.Observe(metric.ID(m.Name).Metric()).Estimate)
	}
	return out
}

// sideValue returns the value that represents a side. Normally this is the value of its summary. A
// response time percentile or maximum is instead taken over the requests of all trials together.
func (c *Comparison) sideValue(m *Metric, s *Side, v view.Value) (value Number, censored bool) {
	switch {
	case m.Quantile == 1:
		return Number(v.Max().Estimate), false
	case m.Quantile > 0 && s.Trials > 1 && !s.allShared():
		return Number(c.mergedQuantile(m.Quantile, s)), false
	case m.Wish != results.Neither && metric.ID(m.Name).Metric().Aggregate != metric.Median:
		return Number(v.Estimate), v.Censored
	}
	median := v.Evidence.Median()
	return Number(median.Estimate), median.Censored
}

// mergedQuantile returns a response time quantile, in ms, over all requests of a side. It returns NaN if
// there are too few requests, or if the latency logs are missing or cannot be merged.
func (c *Comparison) mergedQuantile(q float64, s *Side) float64 {
	var all []*results.Responses
	for _, t := range s.trials {
		if t.Summary.Facts.Shared != nil {
			continue
		}
		if t.Responses == nil {
			c.note("", "%s has no %s, so its percentiles cannot be merged with the others. Run nines report to make the file.", t.Summary.Facts.Trial, results.LatencyFile)
			return math.NaN()
		}
		all = append(all, t.Responses)
	}
	sum, err := results.MergeResponses(all)
	if err != nil {
		c.note("", "The percentiles of %s cannot be merged: %v.", s.Name, err)
		return math.NaN()
	}
	n := int(sum.Due())
	if !stats.Supported(q, Level, n) {
		return math.NaN()
	}
	d := sum.At(uint64(stats.Rank(q, n)))
	if d == bench.Never {
		return math.Inf(1)
	}
	return float64(d) / 1e6
}

func (r *Row) testedIn(set testSet) bool { return r.sets&set != 0 && !math.IsNaN(float64(r.P)) }

// conclude records the adjusted p-value and, if it is significant, the direction of the change. A row in several
// sets keeps its smallest p-value.
func (r *Row) conclude(p float64) {
	if r.Adjusted < Number(p) {
		return
	}
	r.Adjusted = Number(p)
	if r.Adjusted <= Alpha {
		r.Says = r.direction
	}
}

// direction returns what a change would say if it is significant. The confidence interval allows for censored
// values and for trials that were left out, so it can include 0 although the other trials differ. With against,
// as when a trial did not recover or failed its consistency check, the second side is never called better.
func (m *Metric) direction(c Change, against bool) Says {
	switch better := (c.Value > 0) == (m.Wish == results.More); {
	case c.Lo < 0 && c.Hi > 0 || math.IsNaN(float64(c.Value)):
		return Nothing
	case c.Value == 0 || m.Wish == results.Neither:
		return Differs
	case better && against:
		return Nothing
	case better:
		return Better
	}
	return Worse
}
