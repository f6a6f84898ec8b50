// Package view is the typed result model: a [Run] has systems, a [System] has trials and fault
// injections, and each of those gives a [Value] for any metric. A [Finding] is a caveat about the
// values. The package produces no user-facing text.
//
// A trial with repeated faults can run in several parts, each with its own summary. Code that counts or judges trials
// must first group the summaries with [WholeTrials].
package view

import (
	"slices"
	"strings"
	"sync"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// A Run is the results of a set of trials.
type Run struct {
	Trials []*analysis.Summary // as in [System]
	// Systems has one entry per system and matrix setting. Trials that differ only in their faults
	// belong to the same system.
	Systems []*System
	// Cells has one entry per system label, so a matrix over faults has one for each fault.
	Cells   []*System
	Faults  []Fault // in schedule order
	Purpose Purpose

	winners    func() []Winner
	faultTable func() *FaultTable
}

// Purpose is what a run was made for.
type Purpose int

// The purposes.
const (
	Measurement     Purpose = iota
	NegativeControl         // the run tests the checkers on systems with planted bugs
	ToleranceMap            // the run determines how many nodes may fail
)

// A Fault is a fault as written in the scenario, with its scheduled length.
type Fault struct {
	Spec string
	For  analysis.MS // scheduled length; 0 if the fault was healed on recovery or never healed
}

// Is reports whether the episode is an injection of this fault.
func (f Fault) Is(e *analysis.Episode) bool { return e.Fault == f.Spec && e.For == f.For }

// Of builds the model. Systems keep the order of the summaries.
func Of(summaries []analysis.Summary) *Run {
	r := &Run{}
	for i := range summaries {
		r.Trials = append(r.Trials, &summaries[i])
	}
	r.Systems = Group(r.Trials, func(f *results.Facts) string { return analysis.LabelWithout(f, analysis.ScheduleAxes(f)...) })
	r.Cells = Group(r.Trials, func(f *results.Facts) string { return f.System })
	r.Faults, r.Purpose = faultsOf(r.Trials), purposeOf(r.Trials)
	r.winners = sync.OnceValue(r.rank)
	r.faultTable = sync.OnceValue(r.newFaultTable)
	return r
}

// Group collects trials into systems by name, in order of first appearance.
func Group(trials []*analysis.Summary, name func(*results.Facts) string) (systems []*System) {
	var names []string
	members := map[string][]*analysis.Summary{}
	for _, t := range trials {
		n := name(&t.Facts)
		if members[n] == nil {
			names = append(names, n)
		}
		members[n] = append(members[n], t)
	}
	for _, n := range names {
		systems = append(systems, NewSystem(n, members[n]))
	}
	return systems
}

// Facts returns the facts of each trial.
func (r *Run) Facts() []*results.Facts { return FactsOf(r.Trials) }

// FactsOf returns the facts of each trial.
func FactsOf(trials []*analysis.Summary) []*results.Facts {
	all := make([]*results.Facts, len(trials))
	for i, t := range trials {
		all[i] = &t.Facts
	}
	return all
}

// Any reports whether the facts of some trial meet a condition.
func (r *Run) Any(is func(*results.Facts) bool) bool {
	return slices.ContainsFunc(r.Trials, func(t *analysis.Summary) bool { return is(&t.Facts) })
}

// AnyKind reports whether the answer to a question about the kind of a trial is yes for some trial.
func (r *Run) AnyKind(question func(results.TrialKind) bool) bool {
	return r.Any(func(f *results.Facts) bool { return question(results.KindOf(f)) })
}

// EveryKind is like [Run.AnyKind], for all trials.
func (r *Run) EveryKind(question func(results.TrialKind) bool) bool {
	return !r.Any(func(f *results.Facts) bool { return !question(results.KindOf(f)) })
}

// DowntimeMetric is the metric by which faults are summarised: write downtime, or the length of
// full outages if some system was not probed with writes.
func (r *Run) DowntimeMetric() metric.ID {
	writes := metric.WriteDowntime.Metric()
	for _, t := range r.Trials {
		if t.Gaps.Measured && !writes.Trial(t).Present() {
			return metric.Downtime
		}
	}
	return metric.WriteDowntime
}

// Varies reports whether the trials differ on a matrix axis, which may have several names.
func (r *Run) Varies(axis ...string) bool {
	seen := map[string]bool{}
	for _, t := range r.Trials {
		if v := Setting(&t.Facts, axis...); v != "" {
			seen[v] = true
		}
	}
	return len(seen) > 1
}

// Setting returns a trial's value on the first of some matrix axes that it has, or "".
func Setting(f *results.Facts, axes ...string) string {
	for _, v := range f.Variant {
		if slices.Contains(axes, v.Name) {
			return v.Value
		}
	}
	return ""
}

// Faults lists the faults of the system's trials, in schedule order.
func (s *System) Faults() []Fault { return faultsOf(s.Trials) }

func faultsOf(trials []*analysis.Summary) (faults []Fault) {
	var all []*analysis.Episode
	for _, t := range trials {
		for i := range t.Episodes {
			all = append(all, &t.Episodes[i])
		}
	}
	slices.SortStableFunc(all, func(a, b *analysis.Episode) int { return a.Step - b.Step })
	for _, e := range all {
		if f := (Fault{e.Fault, e.For}); !slices.Contains(faults, f) {
			faults = append(faults, f)
		}
	}
	return faults
}

func purposeOf(trials []*analysis.Summary) Purpose {
	if len(trials) > 0 && !slices.ContainsFunc(trials, func(t *analysis.Summary) bool { return t.Facts.Expect == "" }) {
		return NegativeControl
	}
	// A run is a tolerance map if it has several faults, and all of them target a number of nodes
	// with or without the leader.
	counted := map[string]bool{}
	for _, t := range trials {
		if len(t.Tolerance) == 0 && slices.ContainsFunc(t.Episodes, func(e analysis.Episode) bool { return e.NA == "" }) {
			return Measurement
		}
		for _, v := range t.Tolerance {
			switch {
			case v.Fault == "": // the time before the first fault
			case faultexpr.HasRole(v.Fault, "with-leader", "without-leader"):
				counted[v.Fault] = true
			default:
				return Measurement
			}
		}
	}
	if len(counted) > 1 {
		return ToleranceMap
	}
	return Measurement
}

// A System is the trials of one system under test.
type System struct {
	Name   string
	Trials []*analysis.Summary // at least one; a trial that ran in several parts has one for each: see [WholeTrials]

	episodes func() []metric.Episode
}

// NewSystem groups the given trials.
func NewSystem(name string, trials []*analysis.Summary) *System {
	return &System{Name: name, Trials: trials, episodes: sync.OnceValue(func() (all []metric.Episode) {
		for _, t := range trials {
			all = append(all, metric.EpisodesOf(t)...)
		}
		return all
	})}
}

// Facts are the facts of the system's first trial.
func (s *System) Facts() *results.Facts { return &s.Trials[0].Facts }

// Peers is that of the [analysis.Source] of the system's trials.
func (s *System) Peers() string { return s.Trials[0].Source.Peers }

// Versions lists the versions of the system's product that its trials recorded.
func (s *System) Versions() (all []string) {
	for _, t := range s.Trials {
		if v := strings.TrimPrefix(t.Facts.Settings["version"], "v"); v != "" && !slices.Contains(all, v) {
			all = append(all, v)
		}
	}
	return all
}

// Base is the system's label without the values that a matrix added.
func (s *System) Base() string { return BaseName(s.Facts()) }

// BaseName is a trial's system label without the values that a matrix added.
func BaseName(f *results.Facts) string {
	var axes []string
	for _, v := range f.Variant {
		axes = append(axes, v.Name)
	}
	return analysis.LabelWithout(f, axes...)
}

// Variant lists the system's matrix settings, other than its faults.
func (s *System) Variant() []results.Variable {
	schedule := analysis.ScheduleAxes(s.Facts())
	return slices.DeleteFunc(slices.Clone(s.Facts().Variant), func(v results.Variable) bool { return slices.Contains(schedule, v.Name) })
}

// Value aggregates a metric over the system's trials.
func (s *System) Value(m metric.Metric) Value {
	var all []Observation
	type origin struct {
		seed     uint64
		schedule string
	}
	seen := map[origin]bool{}
	for _, trial := range WholeTrials(s.Trials) {
		o := trial.Observe(m)
		t := trial[0]
		// In virtual time, trials with the same seed are identical up to the first fault.
		from := origin{seed: t.Facts.Seed}
		if !m.ID.OfBaseline() {
			from.schedule = t.Facts.System
		}
		o.duplicate = t.Facts.Virtual && seen[from]
		seen[from] = seen[from] || t.Facts.Virtual && o.validity.Status == Valid
		all = append(all, o)
	}
	v := aggregate(m, all)
	if !v.Present() && m.WithheldIn(&s.Trials[0].Facts) {
		v.Missing = metric.Withheld
	}
	return v
}

// Injections is a selection of one system's fault injections, such as those of one fault.
type Injections struct {
	Episodes    []metric.Episode // including those that had no effect
	Unsupported string           // why the system does not support the fault; empty if it does
}

// Under selects the injections of a fault.
func (s *System) Under(f Fault) Injections { return s.Select(f.Is) }

// Select selects the injections that meet a condition.
func (s *System) Select(match func(*analysis.Episode) bool) (in Injections) {
	for _, e := range s.episodes() {
		if match(e.Episode) {
			in.Episodes = append(in.Episodes, e)
		}
	}
	for _, t := range s.Trials {
		for i := range t.Episodes {
			if e := &t.Episodes[i]; len(in.Episodes) == 0 && e.NA != "" && match(e) {
				return Injections{Unsupported: e.NA}
			}
		}
	}
	return in
}

// Scheduled reports whether any trial of the system reached the fault.
func (in Injections) Scheduled() bool { return len(in.Episodes) > 0 || in.Unsupported != "" }

// Used returns the injections that a description of their outages is based on, and their worst status. These are
// the injections behind the downtime.
func (in Injections) Used() ([]metric.Episode, Status) { return in.Behind(metric.Downtime.Metric()) }

// Value aggregates a metric over the injections that took effect.
func (in Injections) Value(m metric.Metric) Value {
	var all []Observation
	for i := range in.Episodes {
		if e := &in.Episodes[i]; e.Effective() {
			x := metric.None()
			if m.Episode != nil {
				x = m.Episode(e)
			}
			all = append(all, Observe(m, x, e.Trial, e.Episode))
		}
	}
	v := aggregate(m, all)
	switch {
	case in.Unsupported != "":
		v.Missing = metric.NotApplicable
	case len(all) == 0:
		v.Missing = metric.NotInjected
	}
	return v
}
