package criterion

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
)

// againstBaseline pairs groups by their labels. A group that only one run has does not pass.
func (c *Criterion) againstBaseline(current, base groups) (all []Result) {
	find := func(in groups, g *group) int {
		return slices.IndexFunc(in, func(o *group) bool { return slices.Equal(o.labels, g.labels) })
	}
	for _, g := range current {
		if at := find(base, g); at >= 0 {
			all = append(all, c.finish(c.compare(g, base[at], "the baseline"), g.labels.String(), g, base[at]))
		} else {
			all = append(all, Result{Subject: g.labels.String(), Detail: "it is not in the baseline"})
		}
	}
	for _, g := range base {
		if find(current, g) < 0 {
			all = append(all, Result{Subject: g.labels.String(), Detail: "it is only in the baseline"})
		}
	}
	return all
}

// againstRight compares each group with its counterparts.
func (c *Criterion) againstRight(left, right groups) (all []Result) {
	for _, g := range left {
		paired := false
		for _, other := range right {
			if !c.counterparts(g.labels, other.labels) {
				continue
			}
			paired = true
			if itself := c.Left.Metric.ID == c.Right.Metric.ID && slices.Equal(g.labels, other.labels); !itself || c.Dialect == Limit {
				all = append(all, c.finish(c.compare(g, other, other.labels.String()), g.labels.against(other.labels), g, other))
			}
		}
		if !paired && c.Dialect == Threshold {
			all = append(all, Result{Subject: g.labels.String(), Detail: "no trial or injection matches " + c.Right.Format(c.Dialect)})
		}
	}
	return all
}

// Compare evaluates a criterion on one system's trials against the baseline trials, even if their system
// names differ. The result has no subject.
func (c *Criterion) Compare(trials, baseline []*analysis.Summary) Result {
	var sides [2]group
	for i, side := range [][]*analysis.Summary{trials, baseline} {
		sides[i].trials = side
		for _, t := range side {
			sides[i].samples = append(sides[i].samples, c.ofTrial(&c.Left, t))
		}
	}
	if len(trials) == 0 || len(baseline) == 0 {
		return inconclusive("one side has no valid trial")
	}
	r := c.compare(&sides[0], &sides[1], "the baseline")
	r.Detail += c.remark(r.Status, &sides[0])
	return r
}

// compare computes the Hodges-Lehmann estimate of the difference between two groups, and applies the
// bound to its confidence interval.
func (c *Criterion) compare(g, other *group, otherName string) Result {
	x, y, otherTerm := g.usable(), other.usable(), c.terms()[len(c.terms())-1]
	spared := slices.Concat(analysis.Spared(g.trials, other.trials), analysis.Spared(other.trials, g.trials))
	switch {
	case len(x) == 0:
		return inconclusive("%s", whyMissing(g, &c.Left))
	case len(y) == 0:
		return inconclusive("for %s, %s", otherName, whyMissing(other, otherTerm))
	case len(spared) > 0 && !c.Left.PerInjection && c.Dialect != Limit:
		return inconclusive("the sides are not comparable, because only one supports %s", strings.Join(spared, ", "))
	}
	xLow, xHigh := bounds(x)
	yLow, yHigh := bounds(y)
	if c.Dialect == Threshold {
		xHigh, yHigh = withUncounted(x), withUncounted(y)
	}
	estimate, interval := c.difference(xLow, yLow)
	text := fmt.Sprintf("%s against %s: %s", c.show(stats.Median(xLow)), c.show(stats.Median(yLow)), c.showDifference(estimate))
	of := fmt.Sprintf("%d and %d %ss", len(x), len(y), y[0].noun())
	if math.IsNaN(interval.Lo) {
		return inconclusive("%s (%s; a comparison needs %d on each side)", text, of, MinSamples())
	}
	// A censored sample's true value may be arbitrarily high, so each end of the interval assumes the
	// extreme case.
	least, lower := c.difference(xLow, yHigh)
	most, upper := c.difference(xHigh, yLow)
	r := Result{Detail: fmt.Sprintf("%s (95%% CI %s to %s, %s)", text, c.showDifference(lower.Lo), c.showDifference(upper.Hi), of)}
	if math.IsInf(lower.Lo, 1) { // a relative increase from zero is infinite, so show the two medians
		r.Detail = fmt.Sprintf("%s against %s (%s)", c.show(stats.Median(xLow)), c.show(stats.Median(yLow)), of)
	}
	r.Certain = c.holds(lower.Lo) == c.holds(upper.Hi)
	switch {
	case c.Dialect == Change:
		best := map[bool]float64{true: lower.Lo, false: upper.Hi}[c.Op.upper()]
		r.Status = statusOf(c.holds(estimate) || c.holds(best) && rounded(best) != rounded(c.Amount))
		r.Certain = false
	case r.Certain:
		r.Status = statusOf(c.holds(lower.Lo))
	case c.Dialect == Threshold && c.holds(0) && c.holds(least) && c.holds(most):
		r.Status = Pass // a regression check passes on the estimate, without proof that nothing changed
	case c.Dialect == Threshold:
		r.Detail += "; the interval includes the bound, so more trials are needed"
	}
	if c.Dialect == Threshold && r.Status == Pass {
		if why := c.hiddenByMedian(g, x, y); why != "" {
			r.Status, r.Certain, r.Detail = Inconclusive, false, r.Detail+"; "+why
		}
	}
	return r
}

// hiddenByMedian looks for rare failures, which a comparison of typical samples cannot detect: errors or
// lost writes in a few trials, or trials that were excluded because of a consistency violation.
func (c *Criterion) hiddenByMedian(g *group, x, y []sample) string {
	if at := slices.IndexFunc(g.trials, func(t *analysis.Summary) bool { return t.Verdict == analysis.VerdictIllegal }); at >= 0 {
		return "trial " + g.trials[at].Facts.Trial + " has a consistency violation"
	}
	mean := func(samples []sample) (sum float64) {
		for _, s := range samples {
			sum += s.Value
		}
		return sum / float64(len(samples))
	}
	if m := &c.Left.Metric; m.Aggregate != metric.Median || m.Unit == metric.Count {
		if d, _ := c.difference([]float64{mean(x)}, []float64{mean(y)}); !c.holds(d) {
			return fmt.Sprintf("the means, %s against %s, are beyond the bound", c.show(mean(x)), c.show(mean(y)))
		}
	}
	return ""
}

// MinSamples is the number of samples on each side that a comparison needs.
func MinSamples() int { return stats.ShiftSizeFor(view.Level) }

// difference estimates x minus y, in percent of y if the bound is a percentage.
func (c *Criterion) difference(x, y []float64) (float64, stats.Interval) {
	if !c.Percent {
		d, i, _ := stats.Shift(y, x, view.Level)
		return d, i
	}
	logs := func(values []float64) (out []float64) {
		for _, v := range values {
			out = append(out, math.Log(v))
		}
		return out
	}
	d, i, _ := stats.Shift(logs(y), logs(x), view.Level)
	i.Lo, i.Hi = 100*math.Expm1(i.Lo), 100*math.Expm1(i.Hi)
	return 100 * math.Expm1(d), i
}

func (c *Criterion) showDifference(d float64) string {
	text := show(d, c.Left.Metric.Unit, c.Amount)
	if c.Percent {
		text = show(d/100, metric.Ratio, c.Amount/100)
	} else if c.Left.Metric.Unit == metric.Ratio {
		text = strings.Replace(text, "%", " "+points, 1)
	}
	if d > 0 {
		return "+" + text
	}
	return text
}
