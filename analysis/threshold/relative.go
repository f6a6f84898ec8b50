package threshold

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/humanize"
)

// againstBaseline pairs groups by their labels. A group that only one run has does not pass.
func (c *Threshold) againstBaseline(current, base groups) (all []Result) {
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
func (c *Threshold) againstRight(left, right groups) (all []Result) {
	for _, g := range left {
		paired := false
		for _, other := range right {
			if !c.counterparts(c.labelsToMatch(g, other), other.labels) {
				continue
			}
			paired = true
			if itself := c.Left.Metric.ID == c.Right.Metric.ID && slices.Equal(g.labels, other.labels); !itself {
				all = append(all, c.finish(c.compare(g, other, other.labels.String()), g.labels.against(other.labels), g, other))
			}
		}
		if !paired {
			all = append(all, Result{Subject: g.labels.String(), Detail: "no trial or injection matches " + c.Right.String(), Untested: true})
		}
	}
	return all
}

// comparesPeriods reports whether injections are compared with whole trials, or with the time before their faults.
func (c *Threshold) comparesPeriods() bool {
	return c.Right != nil && c.Left.PerInjection != c.Right.PerInjection
}

// labelsToMatch returns the labels of a group that its counterpart must have too. A trial is the counterpart of any
// fault that was injected in it. Only a matrix of faults has trials without that fault.
func (c *Threshold) labelsToMatch(g, other *group) labels {
	namesFault := len(other.labels.withoutFault()) < len(other.labels)
	if c.comparesPeriods() && (!namesFault || slices.Contains(other.trials, g.trials[0])) {
		return g.labels.withoutFault()
	}
	return g.labels
}

// Compare evaluates a threshold on one system's trials against the baseline trials, even if their labels
// differ. Its results have the given name.
func (c *Threshold) Compare(name string, trials, baseline []*analysis.Summary) []Result {
	return c.named(c.scopedTo(recorded(trials)).inEachReading(trials, baseline, func(c *Threshold, trials, baseline []*analysis.Summary) []Result {
		renamed := func(side []*analysis.Summary) groups {
			all := c.collect(&c.Left, side)
			for _, g := range all {
				last := g.labels[len(g.labels)-1]
				if g.labels = (labels{{Name: systemName, Value: name}}); c.Left.PerInjection && last.Name == faultName {
					g.labels = append(g.labels, last)
				}
			}
			return all
		}
		return c.orNoMatch(c.againstBaseline(renamed(trials), renamed(baseline)), trials)
	}))
}

// inEachReading evaluates a comparison in each of [metric.Metric.Readings]. A result stands only if they agree on it.
func (c *Threshold) inEachReading(trials, baseline []*analysis.Summary, evaluate func(c *Threshold, trials, baseline []*analysis.Summary) []Result) (all []Result) {
	for _, m := range c.Left.Metric.Readings(slices.Concat(trials, baseline)) {
		read := *c
		read.Left.Metric = m
		if c.Right != nil {
			read.Right = new(*c.Right)
			read.Right.Metric.Reading = m.Reading
		}
		for i, r := range evaluate(&read, trials, baseline) {
			switch {
			case m.Reading == metric.AsSent:
				all = append(all, r)
			case all[i].Status == r.Status:
				all[i].Certain = all[i].Certain && r.Certain
			case all[i].Status != Inconclusive:
				all[i].Detail = strings.Replace(all[i].Detail, "; "+omittedLoad, "", 1)
				all[i].withhold("but " + omittedLoad + ", and a steady load would give " + strings.Replace(r.Detail, "; "+omittedLoad, "", 1))
			}
		}
	}
	return all
}

// A side is one of two groups that are compared. Its evidence has one sample for each of the group's.
type side struct {
	*group
	known view.Evidence
}

// sides returns two groups with their samples in the order in which they were measured.
func (c *Threshold) sides(g, other *group) (ours, theirs side) {
	for _, g := range []*group{g, other} {
		slices.SortStableFunc(g.samples, func(a, b sample) int { return cmp.Compare(a.trial.Facts.Repeat, b.trial.Facts.Repeat) })
	}
	x, y := g.evidence(&c.Left), other.evidence(c.otherTerm())
	return side{g, x.Beside(y)}, side{other, y.Beside(x)}
}

// otherTerm is what the left term is compared with.
func (c *Threshold) otherTerm() *Term { return cmp.Or(c.Right, &c.Left) }

// compare computes the Hodges-Lehmann estimate of the difference between two groups, and applies the
// bound to its confidence interval. That is the change of a typical sample, so the total must meet the bound too.
func (c *Threshold) compare(g, other *group, otherName string) Result {
	otherTerm := c.otherTerm()
	spared := slices.Concat(analysis.Spared(g.trials, other.trials), analysis.Spared(other.trials, g.trials))
	switch {
	case g.usable() == 0:
		return inconclusive("%s", whyMissing(g, &c.Left))
	case other.usable() == 0:
		return inconclusive("for %s, %s", otherName, whyMissing(other, otherTerm))
	case len(spared) > 0 && !c.Left.PerInjection:
		return inconclusive("the sides are not comparable, because only one supports %s", strings.Join(spared, ", "))
	case view.LeadersDiffer(g.trials, other.trials, c.Left.Metric) && g.trials[0].Facts.Adapter != other.trials[0].Facts.Adapter:
		return inconclusive("the systems are not comparable, because their leaders were in different locations")
	}
	left, right := c.sides(g, other)
	ours, theirs := left.known, right.known
	total := c.compareTotals(left, right)
	c = c.withMarginFor(theirs.Median().Estimate)
	shift, i := view.Change(c.scale(), theirs, ours)
	medians := c.showValue(ours.Median()) + " against " + c.showValue(theirs.Median())
	if c.Left.PerInjection && otherTerm.PerInjection {
		medians += " per injection"
	}
	// withMedians puts the medians before a change. A reader who would compute another change from them is told why.
	withMedians := func(change float64, shown string) string {
		if c.scale().Agrees(theirs.Median().Estimate, ours.Median().Estimate, change) {
			return medians + ": " + shown
		}
		return medians + ", but the median change over pairs of samples is " + shown
	}
	text := medians
	if shift.Present() && !math.IsInf(shift.Estimate, 0) {
		text = withMedians(shift.Estimate, c.showDifference(shift.Estimate))
	}
	noun := g.samples[0].noun()
	of := fmt.Sprintf("%d and %d %ss", g.usable(), other.usable(), noun)
	if otherNoun := other.samples[0].noun(); otherNoun != noun {
		of = humanize.Count(g.usable(), noun) + " and " + humanize.Count(other.usable(), otherNoun)
	}
	if min(g.usable(), other.usable()) < minSamples() {
		return inconclusive("%s (%s; a comparison needs at least %s on each side)", text, of, repeatsFor(float64(minSamples()), g, other))
	}
	r := Result{Status: c.judge(i.Lo, i.Hi)}
	r.Certain = r.Status != Inconclusive
	r.Detail = fmt.Sprintf("%s (95%% CI %s to %s, %s)", text, c.showDifference(i.Lo), c.showDifference(i.Hi), of)
	if math.IsInf(i.Lo, 1) { // an increase from zero has no percentage
		r.Detail = fmt.Sprintf("%s (%s)", text, of)
	}
	hidden := c.hiddenByMedian(left, right)
	pairs := c.pairedChanges(left, right)
	paired := pairs.interval()
	typicalFails := r.Status == Fail || c.judge(paired.Lo, paired.Hi) == Fail
	switch {
	case !typicalFails && total.Status == Fail:
		return Result{Status: Fail, Certain: true, Detail: fmt.Sprintf("%s; the medians are %s (%s)", total.Detail, medians, of)}
	case !typicalFails && hidden != "":
		r.withhold(hidden)
	case r.Status == Fail, r.Certain && c.judge(paired.Lo, paired.Hi) != Fail:
	case c.judge(paired.Lo, paired.Hi) != Inconclusive:
		i = paired
		r.Status = c.judge(i.Lo, i.Hi)
		r.Detail = c.describePairs(pairs, noun)
		if len(g.samples) == len(other.samples) { // otherwise a median includes samples without a counterpart
			r.Detail = withMedians(bounded.Median(pairs).Estimate, r.Detail)
		}
	case c.isRegressionCheck() && c.judge(shift.Lower, shift.Upper) == Pass:
		r.Status = Pass
		if total.Status == Pass {
			r.Detail += "; the estimate meets the bound, but the interval does not rule out a breach"
		}
	default:
		why := whyUnbounded(g, &c.Left)
		if theirs := whyUnbounded(other, otherTerm); why == "" && theirs != "" {
			why = "for " + otherName + ", " + theirs
		}
		r.Detail += "; " + cmp.Or(why, c.whatWouldDecide(shift, i, pairs, g, other))
	}
	if r.Status == Pass && total.Status != Pass {
		r.withhold(total.Detail)
	}
	if r.Status == statusOf(!c.holds(0)) && (i.Lo > 0 || i.Hi < 0) {
		r.Proved = math.Copysign(1, i.Lo)
	}
	return r
}

// isRegressionCheck reports whether an unchanged value would meet the bound. Such a check passes on its estimate,
// or an unchanged system whose trials vary would rarely pass. The pass is not certain, so it supports no claim.
func (c *Threshold) isRegressionCheck() bool { return c.holds(0) }

func (c *Threshold) scale() bounded.Scale {
	if c.Percent {
		return bounded.Percent
	}
	return bounded.Absolute
}

// hiddenByMedian looks for what a comparison of typical samples cannot detect: an outage without an end, and a
// latency that fell because the slow requests failed.
func (c *Threshold) hiddenByMedian(g, other side) string {
	m := &c.Left.Metric
	if _, highest := bounded.Span(g.known.ForComparison()); c.Op.upper() && math.IsInf(highest, 1) {
		return whyUnbounded(g.group, &c.Left)
	}
	if m.Omits != "" && c.Op.upper() {
		omitted := m.Omits.Metric()
		omitted.Reading = m.Reading
		ours, theirs := g.value(omitted), other.value(omitted)
		failed := ours.Evidence.Values()
		for i := range failed { // a failure is missing from the percentile even if noise caused it
			failed[i] = failed[i].Nominal()
		}
		_, i := bounded.Absolute.Shift(theirs.Evidence.Values(), failed, view.Level)
		if i.Lo > m.Tail/10 {
			return fmt.Sprintf("it leaves out the failed requests, which rose from %s to %s: use a response_ percentile",
				show(theirs.Estimate, metric.Ratio, math.NaN()), show(ours.Estimate, metric.Ratio, math.NaN()))
		}
	}
	return ""
}

// value returns another metric of a group's trials.
func (g *group) value(m metric.Metric) view.Value {
	return view.NewSystem("", g.trials).Value(m)
}

// minSamples is the number of samples on each side that a comparison needs.
func minSamples() int { return stats.ShiftSizeFor(view.Level) }

func (c *Threshold) showDifference(d float64) string {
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
