package threshold

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// A sample is a term's value in one trial or fault injection.
type sample struct {
	view.Observation // its value is absent if the metric is missing or not numeric

	word      string            // the value, if the metric is verdict or outcome
	trial     *analysis.Summary // of a trial in several parts, the one with the injection, or else the worst
	whole     view.Trial        // set if the sample is that of a trial
	episode   *analysis.Episode // nil for a sample of the whole trial
	origin    string            // the trial, and the fault if there is one
	injection bool              // the sample covers one injection, not a whole trial
	extra     bool              // downtime that no single injection accounts for; it is not part of a median

	overlapped bool // the injection's episode covers only part of an operation
}

func (s *sample) present() bool { return s.word != "" || s.Present() }

func (s *sample) valid() bool { return s.Status() == view.Valid }

// usable reports whether the bounds of the sample can be relied on.
func (s *sample) usable() bool { return s.valid() || s.Noise != nil }

func (s *sample) noun() string {
	if s.injection || s.extra {
		return "injection"
	}
	return "trial"
}

// A group is the samples of one system in one matrix cell and, for injections, under one fault.
type group struct {
	labels      labels
	samples     []sample
	trials      []*analysis.Summary
	unsupported []string // faults that were scheduled, but that the system does not support
	ineffective int      // injections that had no effect
}

// lacksFault reports whether the group has no samples because its system does not support the fault.
func (g *group) lacksFault() bool { return g.unsupported != nil && len(g.samples) == 0 }

type groups []*group

// of returns the group with these labels, which it adds if it is new.
func (all *groups) of(l labels, trials ...*analysis.Summary) *group {
	at := slices.IndexFunc(*all, func(g *group) bool { return slices.Equal(g.labels, l) })
	if at < 0 {
		at, *all = len(*all), append(*all, &group{labels: l})
	}
	g := (*all)[at]
	for _, t := range trials {
		if !slices.Contains(g.trials, t) {
			g.trials = append(g.trials, t)
		}
	}
	return g
}

// collect returns the groups that a term selects, in order of first appearance.
func (c *Threshold) collect(t *Term, trials []*analysis.Summary) (all groups) {
	for _, trial := range view.WholeTrials(trials) {
		if t.PerInjection {
			for _, part := range trial {
				c.addInjections(&all, t, part, trial)
			}
		}
		// Downtime is also defined for a trial without faults.
		if !t.PerInjection || !hasEpisodes(trial) && t.Metric.Trial != nil {
			g := all.of(labelsOf(&trial[0].Facts), trial...)
			g.samples = append(g.samples, ofTrial(t, trial))
		}
	}
	all = slices.DeleteFunc(all, func(g *group) bool { return !g.labels.match(t.Selectors) })
	if !t.PerInjection {
		return all
	}
	if !c.Pools() {
		return c.mergeFaults(all, t)
	}
	// Drop the empty group of a fault that a system does not support, unless the system has no samples
	// under any other fault.
	return slices.DeleteFunc(slices.Clone(all), func(g *group) bool {
		return g.lacksFault() && slices.ContainsFunc(all, func(o *group) bool {
			return len(o.samples) > 0 && slices.Equal(o.labels.withoutFault(), g.labels.withoutFault())
		})
	})
}

func hasEpisodes(trial view.Trial) bool {
	return slices.ContainsFunc(trial, func(part *analysis.Summary) bool { return len(part.Episodes) > 0 })
}

func ofTrial(t *Term, trial view.Trial) sample {
	s := sample{trial: trial.Worst(), whole: trial, origin: "trial " + trial.Name()}
	if !t.Numeric() {
		s.Observation = view.Observe(t.Metric, metric.None(), s.trial, nil)
		s.word = string(view.NewSystem("", trial).Verdict())
		return s
	}
	m := t.Metric
	if m.ID == metric.LostWrites {
		m.Trial = func(part *analysis.Summary) metric.Sample {
			if x := t.Metric.Trial(part); x.Present() {
				return x
			}
			return lossesOfChecks(part)
		}
	}
	s.Observation = trial.Observe(m)
	return s
}

// lossesOfChecks returns the lost writes that the summary reports for a trial whose probes cannot count them.
func lossesOfChecks(trial *analysis.Summary) metric.Sample {
	for _, c := range trial.Checks {
		if n := max(c.Lost, c.Keys); c.Name == "durable" && c.Observed != analysis.VerdictOK && n > 0 {
			return metric.Observed(n, true)
		}
	}
	return metric.None()
}

// addInjections adds the injections in one part of a whole trial.
func (c *Threshold) addInjections(all *groups, t *Term, trial *analysis.Summary, whole view.Trial) {
	own := labelsOf(&trial.Facts)
	for i := range trial.Episodes {
		if e := &trial.Episodes[i]; e.NA != "" {
			all.of(own.withFault(e.Fault), whole...).unsupported = []string{e.Fault}
		}
	}
	for _, e := range view.NewSystem("", []*analysis.Summary{trial}).Select(func(*analysis.Episode) bool { return true }).Episodes {
		g := all.of(own.withFault(e.Fault), whole...)
		if !e.Effective() {
			g.ineffective++
			continue
		}
		s := sample{trial: trial, episode: e.Episode, origin: e.Fault + " in trial " + trial.Facts.Trial, injection: true, overlapped: e.Partial()}
		if t.Numeric() {
			s.Observation = view.Observe(t.Metric, ofInjection(&t.Metric, &e), trial, e.Episode)
		} else { // an outcome is derived from the outages, so it has the validity of the downtime metric
			m := metric.Downtime.Metric()
			s.Observation = view.Observe(m, m.Episode(&e), trial, e.Episode)
			s.Sample = metric.None()
			s.word = string(e.Outcome.Ending)
		}
		g.samples = append(g.samples, s)
	}
}

// ofInjection returns a metric's sample. If an outage lasted into the next fault, or the next mark of a watch, the
// rest of the trial limits it.
func ofInjection(m *metric.Metric, e *metric.Episode) metric.Sample {
	x := m.Episode(e)
	if m.Statistic != metric.TotalLength || !x.Censored {
		return x
	}
	whole := m.WholeTrial(e.Trial)
	if whole.Censored || !whole.Present() {
		return x
	}
	if e.Partial() { // any number of the operation's outages may be in later episodes
		x.Upper = whole.Upper
		return x
	}
	seen := metric.Highest(e.Streams(), func(shard *metric.Episode) metric.Sample {
		return metric.Of(m.Episode(shard).Estimate).AsTotalOf(m.Stream.In(shard.Trial), float64(e.Start), float64(e.Until))
	})
	if longest := m.LongestOutage(e.Trial); longest.Present() {
		x.Upper = min(whole.Upper, seen.Upper+longest.Upper)
	}
	return x
}

// mergeFaults merges each system's per-fault groups into one group with all its injections.
func (c *Threshold) mergeFaults(byFault groups, t *Term) (all groups) {
	for _, g := range byFault {
		to := all.of(g.labels.withoutFault(), g.trials...)
		to.samples, to.unsupported = append(to.samples, g.samples...), append(to.unsupported, g.unsupported...)
		to.ineffective += g.ineffective
	}
	if t.selects(faultName) || !c.Op.upper() && c.Amount > 0 {
		return all
	}
	for _, g := range all {
		for _, trial := range view.WholeTrials(g.trials) {
			if s := g.unattributedIn(t.Metric, trial); s.Present() {
				g.samples = append(g.samples, s)
			}
		}
	}
	return all
}

// unattributedIn joins what is [group.unattributed] in the parts of a trial. It has the validity of the trial's total.
func (g *group) unattributedIn(m metric.Metric, trial view.Trial) sample {
	var parts []metric.Part
	for _, part := range trial {
		if x := g.unattributed(&m, part); x.Present() {
			parts = append(parts, metric.Part{Sample: x, Trial: part})
		}
	}
	s := sample{trial: trial.Worst(), origin: "trial " + trial.Name() + ", not within one injection", extra: true}
	if parts == nil {
		s.Sample = metric.None()
		return s
	}
	total := m
	total.Trial = m.WholeTrial
	if m.Statistic == metric.TotalLength {
		m.Join = metric.HighestPart
	}
	s.Observation = trial.Observe(total).WithSample(m.Joined(parts, true))
	return s
}

// unattributed is downtime that the samples of injections can miss: an outage before the first
// fault, or one that lasts into the next. A metric that only injections have can miss only the second.
func (g *group) unattributed(m *metric.Metric, trial *analysis.Summary) metric.Sample {
	cutShort := g.count(func(s *sample) bool { return s.trial == trial && s.Censored }) > 0
	switch {
	case len(trial.Episodes) == 0:
	case m.Statistic == metric.TotalLength && (m.Trial != nil || cutShort):
		return m.LongestOutage(trial)
	case m.Trial != nil:
		return remainder(m, trial)
	}
	return metric.None()
}

// remainder is the part of a trial's total that its injections do not account for.
func remainder(m *metric.Metric, trial *analysis.Summary) metric.Sample {
	var parts []bounded.Value
	for i := range trial.Episodes {
		if e := &trial.Episodes[i]; e.NA == "" && e.Error == "" && e.Evidence != "" {
			parts = append(parts, m.Episode(&metric.Episode{Episode: e, Trial: trial}).Value)
		}
	}
	whole := m.Trial(trial)
	if m.Join == metric.HighestPart { // a maximum is either that of an injection, or all outside them
		if slices.ContainsFunc(parts, func(v bounded.Value) bool { return v.Estimate >= whole.Estimate }) {
			return metric.Of(0)
		}
		return whole
	}
	covered := bounded.Sum(parts)
	rest := bounded.Observed(max(0, whole.Estimate-covered.Estimate), whole.Censored)
	rest.Lower = min(rest.Lower, max(0, whole.Lower-covered.Lower))
	if !covered.Censored {
		rest.Upper = max(rest.Upper, whole.Upper-covered.Upper)
	}
	whole.Value = rest
	return whole
}

// count returns how many samples of trials or injections meet a condition.
func (g *group) count(is func(*sample) bool) (n int) {
	for i := range g.samples {
		if s := &g.samples[i]; !s.extra && is(s) {
			n++
		}
	}
	return n
}

// usable returns the number of samples that have a value and can be relied on.
func (g *group) usable() int {
	return g.count(func(s *sample) bool { return s.usable() && s.present() })
}

// evidence returns what each sample shows.
func (g *group) evidence(t *Term) view.Evidence {
	var all []view.Observation
	for _, s := range g.samples {
		all = append(all, s.Observation)
	}
	return view.Weigh(t.Metric, all)
}

func pointers(summaries []analysis.Summary) (all []*analysis.Summary) {
	for i := range summaries {
		all = append(all, &summaries[i])
	}
	return all
}
