package threshold

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
)

func (c *Threshold) show(x float64) string {
	if !c.constant() {
		return show(x, c.Left.Metric.Unit, math.NaN())
	}
	return show(x, c.Left.Metric.Unit, c.Amount)
}

func (c *Threshold) showValue(v bounded.Value) string {
	switch {
	case v.Censored:
		return "at least " + c.show(min(v.Lower, v.Estimate))
	case math.IsInf(v.Estimate, 1) && c.constant():
		return "infinite, because " + failedRequests
	}
	return c.show(v.Estimate)
}

// describe shows the worst of n samples.
func (c *Threshold) describe(s *sample, n int) string {
	switch {
	case s.extra || n == 1 && s.injection:
		return fmt.Sprintf("%s (%s)", c.showValue(s.Value), s.origin)
	case n == 1:
		return c.showValue(s.Value)
	}
	return fmt.Sprintf("%s (worst of %s: %s)", c.showValue(s.Value), humanize.Count(n, s.noun()), s.origin)
}

const (
	// omittedFailures is why the error rate of some request logs is unknown, or only a lower bound.
	omittedFailures = "the log omits the requests that got no response"
	omittedLoad     = "fewer requests were sent while the service stalled (coordinated omission)"
	failedRequests  = "failed requests count as never answered (the latency_ metrics cover only successful requests)"
	unobservedEnd   = "the end was not observed, and may hide an outage that never ended"
	unknownEnd      = "the log does not show when the test ended, and may lack an outage at the end: pass the length of the test with --period or --to"
)

// whyUnbounded names the first sample that is in doubt by more than its measurement error, and says why.
func whyUnbounded(g *group, t *Term) string {
	for i, known := range g.evidence(t).Samples {
		if why := g.samples[i].whyUnbounded(t); why != "" && known.Present() {
			return g.samples[i].origin + ": " + why
		}
	}
	return ""
}

func (s *sample) whyUnbounded(t *Term) string {
	switch id := t.Metric.ID; {
	case s.Against:
		return whyFailed(s.trial)
	case !s.Present():
		return "there is no value of " + id.Short()
	case s.Status() == view.Invalid && s.Noise == nil:
		return "the measurement is not valid, so repeat it"
	case math.IsInf(s.Estimate, 1):
		return id.Short() + " is infinite, because " + failedRequests
	case s.Doubt == metric.NoRecovery && math.IsInf(s.Upper, 1) && !s.Censored:
		return unobservedEnd
	case s.Doubt == metric.UnknownEnd && math.IsInf(s.Upper, 1) && !s.Censored:
		return unknownEnd
	case s.whole != nil && !s.whole.Complete():
		return missingParts
	case !s.Censored:
		return ""
	case shard.DowntimeInDoubt(&s.trial.Facts) && t.needsEveryShard():
		return whyPartial(s.trial)
	case s.Doubt == metric.UntilHealed:
		return "it did not end by itself before the fault was healed, so give the fault a longer for"
	case s.overlapped:
		return "the next fault began before the operation had finished"
	case id == metric.FailedRequests && s.trial.Thinned != nil:
		return "the trial is so long that only a sample of its requests is counted for each fault"
	case t.countsFailures():
		return omittedFailures
	case id == metric.LostWrites && s.trial.Writes == nil:
		return "all lost writes are counted only if probes write each key once (probes.once)"
	case id == metric.LostMessages:
		return "the broker may still hold some messages"
	case t.Metric.Unit == metric.Count && id != metric.GoodputShortfall:
		return "some keys could not be read from a node that is up to date"
	}
	return "it had not ended when the next fault began or the trial ended, so measure for longer"
}

// whyImprecise describes the measurement error of a value whose bounds include the threshold's bound.
func (c *Threshold) whyImprecise(x metric.Sample, from ...sample) string {
	if c.judge(x.Lower, x.Upper) != Inconclusive && c.belowFloor(x.Floor) {
		return fmt.Sprintf("outages shorter than %s are not detected: %s", c.show(x.Floor), howToDetectShorter(from))
	}
	return fmt.Sprintf("the true value is between %s and %s%s", c.show(x.Lower), c.show(x.Upper), becauseOf(from))
}

// howToDetectShorter returns the advice for a bound below the floor of some samples.
func howToDetectShorter(samples []sample) string {
	for _, s := range samples {
		switch kind := results.KindOf(&s.trial.Facts); {
		case kind.HasFixedMinOutage():
			return "raise the bound or the probe rate, or pass a lower --least to nines watch"
		case kind.OutagesFromWorkload():
			return "raise the bound or the request rate, or pass a lower --deadline to nines analyze"
		case s.floorIsLatency():
			return "raise the bound, or lower load.deadline so that such a pause counts"
		}
	}
	return "raise the bound or the probe rate"
}

// becauseOf continues a sentence on the bounds of some samples with their cause, and with what would narrow them.
func becauseOf(samples []sample) string {
	var doubt string
	for _, s := range samples {
		if s.Noise != nil && s.Doubt != metric.Omitted {
			return fmt.Sprintf(", because of noise (%s); it needs a repeat on a quieter machine, or a wider margin", results.CheckFlaw(s.Noise.Checks[0]))
		}
		doubt = cmp.Or(doubt, s.Doubt)
	}
	switch doubt {
	case metric.Omitted:
		return ", because " + omittedLoad + "; no number of repeats would decide it, so use an open loop or a threshold on downtime"
	case metric.Missing:
		return ", because the file lacks some requests of the measured period"
	case metric.NoRecovery:
		return ", because " + unobservedEnd
	case metric.UnknownEnd:
		return ", because " + unknownEnd
	case metric.Unfinished:
		return ", because nines skipped or canceled requests that may have failed; it needs a lower rate or a shorter timeout"
	case metric.SeveralFaults:
		return ", because several faults could have lost some of the writes; it needs a trial with only this fault"
	case outage.Unobserved.String():
		return ", because the service was not observed all the time; it needs a repeat without such gaps, or a wider margin"
	case outage.Ordinary.String():
		return ", because pauses under three times the service's ordinary pause are not counted; more repeats would not narrow that"
	}
	return "; more repeats would not narrow that"
}

// whyFailed says why no threshold can pass with a trial.
func whyFailed(t *analysis.Summary) string {
	switch {
	case t.Verdict == analysis.VerdictIllegal:
		return "the history has a consistency violation"
	case t.Facts.Interrupted == nil && view.UnfinishedOperation(t) != nil:
		return whyUnfinished(view.UnfinishedOperation(t))
	case t.Facts.Interrupted != nil || t.Facts.Failure != "":
		return "the trial ended early"
	case slices.ContainsFunc(t.Checks, func(c analysis.Check) bool { return c.Anomaly == analysis.AnomalyNeverCameBack }):
		return "the service did not recover"
	}
	return "the consistency check was inconclusive"
}

// whyUnfinished says where an operation stopped.
func whyUnfinished(o *downtime.Operation) string {
	switch o.Status {
	case downtime.OperationFailed:
		return "the operation failed at " + view.StoppedAt(o)
	case downtime.OperationUnmeasured:
		return "the operation ran past the measured period at " + view.StoppedAt(o)
	}
	return "the operation stopped unfinished at " + view.StoppedAt(o)
}

// whyPartial says why no threshold on downtime can pass with a trial that did not probe every shard.
func whyPartial(t *analysis.Summary) string {
	return "the probes did not cover every shard (" + t.Facts.PartialView + "); to judge only what they reached, add --accept-partial-view"
}

// coverage continues a result with what it covers, if a trial did not probe every shard.
func coverage(from []*group) string {
	for _, g := range from {
		for _, t := range g.trials {
			if t.Facts.PartialView != "" {
				return "; covers only what the requests reached (" + t.Facts.PartialView + ")"
			}
		}
	}
	return ""
}

// needsEveryShard reports whether a shard that was not probed could change the term for the worse.
func (t *Term) needsEveryShard() bool {
	return t.Metric.NeedsEveryShard() || !t.Numeric() && t.Metric.ID != verdict
}

func (t *Term) countsFailures() bool { return t.Metric.Group == flaws.Errors }

// whyMissing says why a group has no usable sample.
func whyMissing(g *group, t *Term) string {
	name := t.Metric.ID.Short()
	at := slices.IndexFunc(g.samples, func(s sample) bool { return s.present() && !s.extra })
	empty := g.count(func(*sample) bool { return true }) == 0
	switch {
	case at >= 0 && g.samples[at].Against:
		return "no valid " + g.samples[at].noun() + ": " + whyFailed(g.samples[at].trial)
	case at >= 0:
		return "no valid " + g.samples[at].noun()
	case empty && g.ineffective > 0:
		return "no injection had an effect"
	case empty && g.unsupported != nil:
		return "the system does not support " + humanize.Either(g.unsupported)
	case t.countsFailures() && slices.ContainsFunc(g.trials, func(t *analysis.Summary) bool { return t.Facts.OmitsFailures() }):
		return name + " is unknown, because " + omittedFailures
	case t.Metric.ID == metric.LostWrites && isOneImport(g.trials):
		return name + " needs a history whose final reads show which writes survived: mark them with :final? true, or with the class final"
	case t.Metric.Missing == metric.TooFewSamples:
		return "there were too few requests for " + name
	case t.Metric.Missing == metric.NotObserved:
		return "the event that " + name + " measures did not happen"
	}
	return name + " was not measured"
}

// leftOut describes the trials and injections that a result does not cover.
func leftOut(g *group) (text string) {
	if n := g.count(func(s *sample) bool { return !s.usable() && !s.Against }); n > 0 {
		text += "; not valid: " + humanize.Count(n, g.samples[0].noun())
	}
	if n := g.count(func(s *sample) bool { return s.usable() && !s.present() }); n > 0 {
		text += "; without a value: " + humanize.Count(n, g.samples[0].noun())
	}
	if g.ineffective > 0 {
		text += "; without effect: " + humanize.Count(g.ineffective, "injection")
	}
	if g.unsupported != nil {
		text += "; not supported: " + strings.Join(g.unsupported, ", ")
	}
	return text
}
