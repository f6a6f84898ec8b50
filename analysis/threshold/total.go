package threshold

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/results/measure/outage"
)

// compareTotals applies the bound to all the downtime or losses of two sides. It compares their means, so that the
// sides may have different numbers of samples, and a margin keeps its size. A term that asks for the median
// is exempt, unless it counts events, whose median hides all rare ones.
func (c *Threshold) compareTotals(g, other side) Result {
	if m := &c.Left.Metric; !m.HasTotal() || c.Left.Median && !m.CountsEvents() {
		return Result{Status: Pass}
	}
	ours := g.known.ForComparison()
	why := cmp.Or(whyUnbounded(g.group, &c.Left), whyUnbounded(other.group, c.otherTerm()), "some samples have wide bounds")
	r := c.compareMeans(ours, other.known.ForComparison(), "the means", why)
	// The further seeds of a larger baseline may have been luckier.
	if x, y := c.paired(g, other); len(x) == len(ours) && c.compareMeans(x, y, "", "").Status == Pass {
		r = Result{Status: Pass}
	}
	if r.Status == Pass && (g.hasRemainder(&c.Left) || other.hasRemainder(c.otherTerm())) && !c.comparesPeriods() {
		x, y := g.totals(c.Left.Metric), other.totals(c.otherTerm().Metric)
		r = c.compareMeans(byInjection(x.Beside(y), g), byInjection(y.Beside(x), other), "with the time outside the injections, the means", why)
	}
	return r
}

// compareMeans passes if the means meet the bound, and fails if their whole confidence interval is beyond it. A pass
// takes no interval into account, because a single long outage would widen it enough to excuse itself.
func (c *Threshold) compareMeans(ours, theirs []bounded.Value, name, why string) Result {
	x, y := bounded.Mean(ours), bounded.Mean(theirs)
	c = c.withMarginFor(y.Estimate)
	change := c.scale().Difference(y, x)
	means := fmt.Sprintf("%s, %s against %s,", name, c.showValue(x), c.showValue(y))
	switch c.judge(change.Lower, change.Upper) {
	case Pass:
		return Result{Status: Pass}
	case Inconclusive:
		return inconclusive("%s may not meet the bound (%s)", means, why)
	}
	var allowed []bounded.Value // what each of their samples would be at the bound
	for _, v := range theirs {
		allowed = append(allowed, v.Map(c.atBound))
	}
	above := stats.MeanDifference(bounded.Uppers(allowed), bounded.Lowers(ours), view.Level)
	below := stats.MeanDifference(bounded.Lowers(allowed), bounded.Uppers(ours), view.Level)
	r := inconclusive("%s do not meet the bound", means)
	if above.Lo > 0 || below.Hi < 0 {
		r.Status = Fail
	}
	return r
}

// atBound returns the value whose difference from another is exactly the bound.
func (c *Threshold) atBound(other float64) float64 {
	if c.Percent {
		return other * (1 + c.Amount/100)
	}
	return other + c.Amount
}

// hasRemainder reports whether the term may have a value outside the injections, which a fixed bound also covers.
// Every run has its ordinary pauses there, and an amount below the resolution is an error of rounding.
func (g *group) hasRemainder(t *Term) bool {
	if !t.PerInjection || t.selects(faultName) || t.Metric.Trial == nil {
		return false
	}
	return slices.ContainsFunc(g.trials, func(trial *analysis.Summary) bool {
		x := remainder(&t.Metric, trial)
		if x.Doubt == outage.Ordinary.String() {
			x.Doubt = ""
		}
		return len(trial.Episodes) > 0 && x.ForComparison().Upper > x.Resolution
	})
}

// totals returns a sample for each whole trial.
func (g *group) totals(m metric.Metric) view.Evidence {
	var all []view.Observation
	for _, trial := range view.WholeTrials(g.trials) {
		all = append(all, trial.Observe(m))
	}
	return view.Weigh(m, all)
}

// byInjection divides the totals of a side's trials by their mean number of injections.
func byInjection(totals view.Evidence, g side) (all []bounded.Value) {
	injections := 0
	for _, trial := range g.trials {
		injections += len(trial.Episodes)
	}
	each := max(1, float64(injections)/float64(len(totals.Samples)))
	for _, v := range totals.ForComparison() {
		all = append(all, v.Map(func(x float64) float64 { return x / each }))
	}
	return all
}
