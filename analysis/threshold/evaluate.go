package threshold

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/shard"
)

// Evaluate returns at least one result. The baseline is used only if the threshold refers to it.
func (c *Threshold) Evaluate(trials, baseline []analysis.Summary) []Result {
	return c.results(pointers(trials), pointers(baseline))
}

func (c *Threshold) results(trials, baseline []*analysis.Summary) []Result {
	c = c.scopedTo(recorded(trials))
	switch {
	case !c.compares():
		return c.named(c.evaluate(trials, nil))
	case c.Baseline && isOneImport(trials) && isOneImport(baseline): // imports are named after their files
		return c.Compare(trials[0].Facts.System, trials, baseline)
	}
	return c.named(c.inEachReading(trials, baseline, (*Threshold).evaluate))
}

func (c *Threshold) evaluate(trials, baseline []*analysis.Summary) (all []Result) {
	selected := c.collect(&c.Left, trials)
	switch {
	case c.Baseline:
		all = c.againstBaseline(selected, c.collect(&c.Left, baseline))
	case c.Right != nil:
		all = c.againstRight(selected, c.collect(c.Right, trials))
	default:
		for _, g := range selected {
			r := c.evaluateAlone(g)
			all = append(all, c.finish(r, g.labels.String(), g))
		}
	}
	if !c.Left.selects(faultName) {
		all = append(all, c.withoutSamples(trials, selected)...)
	}
	return c.orNoMatch(all, trials)
}

func isOneImport(trials []*analysis.Summary) bool {
	return len(trials) == 1 && results.KindOf(&trials[0].Facts).IsImported()
}

// orNoMatch returns the results or, if there are none, one that says why.
func (c *Threshold) orNoMatch(all []Result, trials []*analysis.Summary) []Result {
	if all != nil {
		return all
	}
	r := Result{Subject: c.Left.String(), Detail: "no trial or injection matches", Untested: true}
	if err := c.checkNames(recorded(trials)); err != nil {
		r.Detail = err.Error()
	}
	return []Result{r}
}

// withoutSamples returns an inconclusive result for each selected system that has no samples because no
// fault was injected.
func (c *Threshold) withoutSamples(trials []*analysis.Summary, selected groups) (all []Result) {
	var missing groups
	for _, t := range trials {
		own := labelsOf(&t.Facts)
		grouped := func(g *group) bool { return slices.Equal(g.labels.withoutFault(), own.withoutFault()) }
		if own.match(c.Left.Selectors) && !slices.ContainsFunc(selected, grouped) {
			missing.of(own)
		}
	}
	for _, g := range missing {
		all = append(all, Result{Subject: g.labels.String(), Detail: "no fault was injected", Untested: true})
	}
	return all
}

// finish sets the subject of a result. A threshold does not pass if the system failed a trial, or if a trial
// of either side ended early, because the breach might have happened later. The same holds if it might have
// happened on a shard that was not probed, or in the remaining steps of an operation. If an operation failed, so
// does the threshold.
func (c *Threshold) finish(r Result, subject string, from ...*group) Result {
	r.Subject = subject
	r.Untested = slices.ContainsFunc(from, (*group).lacksFault)
	for i, g := range from {
		for _, t := range g.trials {
			failed := i == 0 && view.CountsAgainst(t) && c.Left.Metric.ID != verdict
			unfinished := view.UnfinishedOperation(t)
			if i == 0 && r.Status != Fail && unfinished != nil && unfinished.Status == downtime.OperationFailed {
				return Result{Subject: subject, Status: Fail, Certain: !c.Pools(), Detail: "trial " + t.Facts.Trial + ": " + whyUnfinished(unfinished)}
			}
			if r.Status == Pass && (failed || unfinished != nil || t.Facts.Interrupted != nil || t.Facts.Failure != "") {
				r.withhold("trial " + t.Facts.Trial + ": " + whyFailed(t))
			}
			if r.Status == Pass && shard.DowntimeInDoubt(&t.Facts) && c.Left.needsEveryShard() {
				r.withhold("trial " + t.Facts.Trial + ": " + whyPartial(t))
			}
		}
	}
	doubtMissingParts(&r, from)
	c.doubtGuesses(&r, from)
	c.doubtMixedCosts(&r, from)
	r.Detail += c.unequalMachines(from)
	r.Detail += c.remark(r.Status, from[0])
	if r.Status == Pass {
		r.Detail += c.omission(from[0])
	}
	if r.Status != Inconclusive {
		r.Detail += coverage(from)
	}
	return r
}

func (c *Threshold) evaluateAlone(g *group) (r Result) {
	switch {
	case !c.Left.Numeric():
		r = c.evaluateWords(g)
	case c.Left.Median:
		r = c.evaluateMedian(g)
	default:
		r = c.evaluateEvery(g)
	}
	if n := g.count(func(s *sample) bool { return s.Noise != nil }); n > 0 && r.Status != Inconclusive {
		r.Detail += "; allows for noise in " + humanize.Count(n, g.samples[0].noun())
	}
	if g.usable() > 0 && r.Status != Fail {
		r.Detail += leftOut(g)
	}
	return r
}

// evaluateEvery applies the bound to each sample, and reports the worst.
func (c *Threshold) evaluateEvery(g *group) Result {
	c.sortWorstFirst(g.samples)
	var undecided *sample
	var doubted metric.Sample // its bounds
	for i, known := range g.evidence(&c.Left).Samples {
		s := &g.samples[i]
		invalid := s.Status() == view.Invalid && s.Noise == nil && !c.Left.Metric.CountsDamage()
		switch status := c.judgeValue(known.Value, lowestBound(known.Floor, &s.trial.Facts)); {
		case !known.Present(), status == Pass:
		case status == Fail && !invalid:
			return Result{Status: Fail, Certain: true, Detail: c.describe(s, g.count((*sample).present))}
		case undecided == nil && (!invalid || c.judgeValue(s.Value, s.lowestBound()) != Pass):
			undecided = s
			doubted = known
		}
	}
	switch {
	case g.usable() == 0:
		return inconclusive("%s", whyMissing(g, &c.Left))
	case undecided != nil && undecided.Present():
		doubted.Floor = undecided.lowestBound()
		why := cmp.Or(undecided.whyUnbounded(&c.Left), c.whyImprecise(doubted, *undecided))
		return inconclusive("%s in %s: %s", c.showValue(undecided.Value), undecided.origin, why)
	case undecided != nil:
		return inconclusive("%s: %s", undecided.origin, undecided.whyUnbounded(&c.Left))
	}
	worst := slices.IndexFunc(g.samples, func(s sample) bool { return s.usable() && s.Present() })
	return Result{Status: Pass, Certain: true, Detail: c.describe(&g.samples[worst], g.usable())}
}

// sortWorstFirst sorts samples from worst to best. An extra sample usually repeats the outage of an
// injection, so it comes first only if it is worse by more than its resolution.
func (c *Threshold) sortWorstFirst(samples []sample) {
	badness := func(s sample) float64 {
		switch {
		case s.extra:
			return s.Estimate - s.Resolution
		case c.Op == Equal:
			return math.Abs(s.Estimate - c.Amount)
		case c.Op.upper():
			return s.Estimate
		}
		return -s.Estimate
	}
	slices.SortStableFunc(samples, func(a, b sample) int { return cmp.Compare(badness(b), badness(a)) })
}

// evaluateMedian applies the bound to the median. The median's confidence interval decides only whether
// the result is Certain.
func (c *Threshold) evaluateMedian(g *group) Result {
	if g.usable() == 0 {
		return inconclusive("%s", whyMissing(g, &c.Left))
	}
	evidence := g.evidence(&c.Left)
	known, middle := evidence.Values(), evidence.Median()
	floor := floorOfMedian(g, evidence)
	r := Result{Status: c.judgeValue(middle, floor)}
	r.Detail = fmt.Sprintf("%s (median of %s", c.showValue(middle), humanize.Count(g.usable(), g.samples[0].noun()))
	if i := bounded.QuantileInterval(known, 0.5, view.Level); i.Exists() {
		r.Certain = r.Status != Inconclusive && c.judge(i.Lo, i.Hi) == r.Status
		r.Detail += fmt.Sprintf(", 95%% CI %s to %s", c.show(i.Lo), c.show(i.Hi))
	} else if len(known) > 1 {
		r.Detail += fmt.Sprintf("; a confidence interval needs %d", stats.SampleSizeFor(0.5, view.Level))
	}
	r.Detail += ")"
	switch breaching := g.count(func(s *sample) bool { return c.judgeValue(s.Value, 0) == Fail }); {
	case r.Status == Inconclusive:
		x := metric.Sample{Value: middle, Floor: floor}
		r.Detail += "; " + cmp.Or(whyUnbounded(g, &c.Left), c.whyImprecise(x, g.samples...))
	case r.Status == Pass && breaching > 0:
		r.Detail += fmt.Sprintf("; not met by %s", humanize.Count(breaching, g.samples[0].noun()))
	}
	return r
}

// floorOfMedian returns the bound below which undetected outages could decide the median. A few samples with a high
// floor do not set it, because they cannot move the median that far.
func floorOfMedian(g *group, evidence view.Evidence) float64 {
	var highest float64
	var atMost []bounded.Value
	for i, known := range evidence.Samples {
		floor := g.samples[i].lowestBound()
		highest = max(highest, floor)
		if known.Present() {
			atMost = append(atMost, bounded.Exact(max(known.Upper, floor)))
		}
	}
	return min(highest, bounded.Median(atMost).Upper)
}

// recorded converts finished trials to [PlannedTrial] values, so that the checks made before a run also
// apply to recorded results.
func recorded(trials []*analysis.Summary) (all []PlannedTrial) {
	for _, t := range trials {
		p := PlannedTrial{Facts: results.Facts{System: t.Facts.System, Variant: t.Facts.Variant}}
		for i := range t.Episodes {
			p.Faults = append(p.Faults, t.Episodes[i].Fault)
		}
		all = append(all, p)
	}
	return all
}
