package criterion

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/humanize"
	"nines/results"
)

// A Result is how one system, or one pair of systems, did against a criterion.
type Result struct {
	Subject string // the system, with its matrix values and perhaps a fault
	Status  Status
	Certain bool   // the whole confidence interval supports the status
	Detail  string // the measured value, or why there is none
}

// Status is the outcome of an evaluation.
type Status int

// The statuses. Inconclusive is not a pass.
const (
	Inconclusive Status = iota
	Pass
	Fail
)

func statusOf(holds bool) Status {
	if holds {
		return Pass
	}
	return Fail
}

func inconclusive(format string, args ...any) Result {
	return Result{Detail: fmt.Sprintf(format, args...)}
}

// Evaluate returns at least one result. The baseline is used only if the criterion refers to it.
func (c *Criterion) Evaluate(trials, baseline []*analysis.Summary) (all []Result) {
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
	if c.Dialect == Threshold && !c.Left.selects(faultName) {
		all = append(all, c.withoutSamples(trials, selected)...)
	}
	if all == nil {
		r := Result{Subject: c.Left.Format(c.Dialect), Detail: "no trial or injection matches"}
		if err := c.CheckNames(recorded(trials)); err != nil {
			r.Detail = err.Error()
		}
		return []Result{r}
	}
	return all
}

// withoutSamples returns an inconclusive result for each selected system that has no samples because no
// fault was injected.
func (c *Criterion) withoutSamples(trials []*analysis.Summary, selected groups) (all []Result) {
	var missing groups
	for _, t := range trials {
		own := labelsOf(&t.Facts)
		grouped := func(g *group) bool { return slices.Equal(g.labels.withoutFault(), own.withoutFault()) }
		if own.match(c.Left.Selectors) && !slices.ContainsFunc(selected, grouped) {
			missing.of(own)
		}
	}
	for _, g := range missing {
		all = append(all, Result{Subject: g.labels.String(), Detail: "no fault was injected"})
	}
	return all
}

// finish sets the subject of a result. A threshold does not pass on trials that ended early, because the
// failure that it checks for might have happened later.
func (c *Criterion) finish(r Result, subject string, from ...*group) Result {
	r.Subject = subject
	for _, g := range from {
		for _, t := range g.trials {
			if c.Dialect == Threshold && r.Status == Pass && (t.Facts.Interrupted != nil || t.Facts.Failure != "") {
				r.Status, r.Certain = Inconclusive, false
				r.Detail += "; trial " + t.Facts.Trial + " ended early"
			}
		}
	}
	r.Detail += c.remark(r.Status, from[0])
	return r
}

func (c *Criterion) evaluateAlone(g *group) (r Result) {
	switch {
	case !c.Left.Numeric():
		r = c.evaluateWords(g)
	case c.Left.Median:
		r = c.evaluateMedian(g)
	default:
		r = c.evaluateEvery(g)
	}
	if c.Dialect == Threshold && len(g.usable()) > 0 && r.Status != Fail {
		r.Detail += leftOut(g)
	}
	return r
}

// evaluateEvery applies the bound to each sample, and reports the worst.
func (c *Criterion) evaluateEvery(g *group) Result {
	samples := slices.DeleteFunc(slices.Clone(g.samples), func(s sample) bool { return !s.present() })
	c.sortWorstFirst(samples)
	n := len(slices.DeleteFunc(slices.Clone(samples), func(s sample) bool { return s.extra }))
	breaches := func(s sample) bool { return !c.holds(s.Value) && !c.undecided(&s) }
	if at := slices.IndexFunc(samples, func(s sample) bool { return s.trust != untrusted && breaches(s) }); at >= 0 {
		return Result{Status: Fail, Certain: true, Detail: c.describe(&samples[at], n)}
	}
	usable := g.usable()
	if len(usable) == 0 {
		return inconclusive("%s", whyMissing(g, &c.Left))
	}
	for _, s := range samples {
		switch {
		case breaches(s):
			return inconclusive("%s in %s, which is not valid", c.showSample(&s), s.origin)
		case s.Censored && s.Below > 0 && !c.holds(s.Value) && c.straddles(&s):
			return inconclusive("%s in %s, but the true value may be as low as %s", c.show(s.Value), s.origin, c.show(c.lowest(&s)))
		case c.undecided(&s) && s.Censored:
			return inconclusive("%s in %s: %s", c.showSample(&s), s.origin, whyCensored(&c.Left))
		case c.straddles(&s):
			return inconclusive("%s%s", c.describe(&s, 1), c.showBounds(&s))
		case c.undecided(&s):
			return c.belowFloor(&s)
		}
	}
	expected := c.Left.Metric.Missing == metric.NotMeasured || c.Left.Metric.Missing == metric.TooFewSamples
	if at := slices.IndexFunc(g.samples, func(s sample) bool { return !s.present() && !s.extra }); at >= 0 && expected {
		return inconclusive("%s has no value of %s", g.samples[at].origin, c.Left.Metric.ID.Short())
	}
	worst := &samples[slices.IndexFunc(samples, func(s sample) bool { return s.trust == trusted })]
	return Result{Status: Pass, Certain: true, Detail: c.describe(worst, len(usable))}
}

// sortWorstFirst sorts samples from worst to best. An extra sample usually repeats the outage of an
// injection, so it comes first only if it is worse by more than its resolution.
func (c *Criterion) sortWorstFirst(samples []sample) {
	badness := func(s sample) float64 {
		switch {
		case s.extra:
			return s.Value - s.Resolution
		case c.Op == Equal:
			return math.Abs(s.Value - c.Amount)
		case c.Op.upper():
			return s.Value
		}
		return -s.Value
	}
	slices.SortStableFunc(samples, func(a, b sample) int { return cmp.Compare(badness(b), badness(a)) })
}

func (c *Criterion) show(x float64) string {
	if !c.constant() {
		return show(x, c.Left.Metric.Unit, math.NaN())
	}
	return show(x, c.Left.Metric.Unit, c.Amount)
}

func (c *Criterion) showSample(s *sample) string {
	switch {
	case s.Censored:
		return "at least " + c.show(s.Value)
	case math.IsInf(s.Value, 1):
		return "infinite, because failed requests count as never answered (the latency_ metrics cover only successful requests)"
	}
	return c.show(s.Value)
}

func (c *Criterion) describe(s *sample, n int) string {
	switch {
	case s.extra || n == 1 && s.injection:
		return fmt.Sprintf("%s (%s)", c.showSample(s), s.origin)
	case n == 1:
		return c.showSample(s)
	}
	return fmt.Sprintf("%s (worst of %s: %s)", c.showSample(s), humanize.Count(n, s.noun()), s.origin)
}

// evaluateMedian applies the bound to the median. The median's confidence interval decides only whether
// the result is Certain.
func (c *Criterion) evaluateMedian(g *group) Result {
	usable := g.usable()
	if len(usable) == 0 {
		return inconclusive("%s", whyMissing(g, &c.Left))
	}
	low, high := bounds(usable)
	median, of := stats.Median(low), humanize.Count(len(usable), usable[0].noun())
	middle := sample{Sample: metric.Sample{Value: median, Floor: usable[0].Floor}}
	if c.undecided(&middle) {
		return c.belowFloor(&middle)
	}
	middle.Censored = stats.Median(high) > median
	if c.holds(median) != c.holds(stats.Median(high)) {
		return inconclusive("%s (median of %s): %s", c.showSample(&middle), of, whyCensored(&c.Left))
	}
	if c.widenMedian(&middle, usable); !middle.Censored && c.straddles(&middle) {
		return inconclusive("%s (median of %s)%s", c.showSample(&middle), of, c.showBounds(&middle))
	}
	if len(usable) == 1 && c.Dialect == Threshold {
		return Result{Status: statusOf(c.holds(median)), Detail: fmt.Sprintf("%s (%s)", c.showSample(&middle), of)}
	}
	r := Result{Status: statusOf(c.holds(median)), Detail: fmt.Sprintf("%s (median of %s", c.showSample(&middle), of)}
	if lo, ok := stats.QuantileInterval(low, 0.5, view.Level); ok {
		hi, _ := stats.QuantileInterval(high, 0.5, view.Level)
		r.Certain = c.holds(lo.Lo) == c.holds(hi.Hi)
		r.Detail += fmt.Sprintf(", 95%% CI %s to %s)", c.show(lo.Lo), c.show(hi.Hi))
	} else {
		r.Detail += fmt.Sprintf("; a confidence interval needs %d)", stats.SampleSizeFor(0.5, view.Level))
	}
	return r
}

// omittedFailures is why the error rate of some request logs is unknown, or only a lower bound.
const omittedFailures = "the log omits the requests that got no response"

func whyCensored(t *Term) string {
	if t.isErrorRate() {
		return omittedFailures
	}
	if t.Metric.ID == metric.LostMessages {
		return "the queue could not be drained"
	}
	if t.Metric.ID == metric.LostWrites {
		return "some keys could not be read back"
	}
	return "it had not ended when the next fault began or the trial ended"
}

func (t *Term) isErrorRate() bool {
	return t.Metric.ID == metric.ErrorRate || t.Metric.ID == metric.BaselineErrorRate
}

// whyMissing says why a group has no usable sample.
func whyMissing(g *group, t *Term) string {
	name := t.Metric.ID.Short()
	at := slices.IndexFunc(g.samples, func(s sample) bool { return s.present() && !s.extra })
	empty := !slices.ContainsFunc(g.samples, func(s sample) bool { return !s.extra })
	switch {
	case at >= 0 && g.samples[at].trust == failsOnly && slices.ContainsFunc(g.trials, func(t *analysis.Summary) bool { return t.Verdict == analysis.VerdictIllegal }):
		return "no valid " + g.samples[at].noun() + ": the history has a consistency violation"
	case at >= 0:
		return "no valid " + g.samples[at].noun()
	case empty && g.ineffective > 0:
		return "no injection had an effect"
	case empty && g.unsupported != nil:
		return "the system does not support " + humanize.Either(g.unsupported)
	case t.isErrorRate() && slices.ContainsFunc(g.trials, func(t *analysis.Summary) bool { return t.Facts.OmitsFailures() }):
		return name + " is unknown, because " + omittedFailures
	case t.Metric.Missing == metric.TooFewSamples:
		return "there were too few requests for " + name
	case t.Metric.Missing == metric.NotObserved:
		return "the event that " + name + " measures did not happen"
	}
	return name + " was not measured"
}

// leftOut describes the trials and injections that a result does not cover.
func leftOut(g *group) (text string) {
	invalid := slices.DeleteFunc(slices.Clone(g.samples), func(s sample) bool { return s.trust == trusted || s.extra })
	if len(invalid) > 0 {
		text += "; left out as not valid: " + humanize.Count(len(invalid), invalid[0].noun())
	}
	if absent := slices.DeleteFunc(slices.Clone(g.samples), func(s sample) bool { return s.present() || s.trust != trusted || s.extra }); len(absent) > 0 {
		text += "; without a value: " + humanize.Count(len(absent), absent[0].noun())
	}
	if g.ineffective > 0 {
		text += "; without effect: " + humanize.Count(g.ineffective, "injection")
	}
	if g.unsupported != nil {
		text += "; not supported: " + strings.Join(g.unsupported, ", ")
	}
	return text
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
