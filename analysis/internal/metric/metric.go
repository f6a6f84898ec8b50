// Package metric declares what nines measures: the ID, unit, direction, label and definition of
// each metric, and how to read it from a trial or from one fault injection.
//
// This is the only catalogue of metrics. A new one is an entry in the file of its subject. Tables, charts, summary.csv,
// episodes.json, bench.txt, Go benchmarks, comparisons, thresholds and the reference follow from it.
package metric

import (
	"cmp"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/validity"
	"nines/results"
	"nines/results/measure/outage"
)

// An ID names a metric. The ID of a time ends in its unit: write_downtime_ms.
type ID string

// A Metric is one quantity that is measured per trial, per fault injection, or both.
type Metric struct {
	ID         ID
	Unit       Unit
	Better     results.Wish
	Label      string // its name in a sentence; by default the words of its ID: see [Metric.Heading]
	Definition string // self-contained, without a final full stop
	Aggregate  Aggregate
	Join       Join    // for a trial that ran in several parts
	Missing    Absence // what a sample without a value means

	Requires Need          // besides what Stream needs; see [Metric.Needs]
	Window   time.Duration // the shortest measured period that has a value

	// Stream and Statistic are set if the metric is computed from a list of outages.
	Stream    Stream
	Statistic Statistic

	Group  flaws.MetricGroup // decides which validity checks can affect it; by default, all
	Tables Table             // the tables of the report that show it

	Bench   string // its unit in bench.txt, unless that follows from the ID
	GoBench GoUnits

	Quantile float64 // for a percentile of all requests, including the failed ones; 1 for their maximum
	Without  ID      // for an availability, the downtime that it is the rest of
	During   ID      // for a fraction of the requests in some periods, the total length of those periods

	// Safety is set if the metric measures wrong results, such as lost writes or stale reads. Unlike slow or failed
	// requests, those are not explained by the lack of a majority.
	Safety bool

	// NeedsOpenLoop is set if the value flatters a system whose outages leave few requests in the record.
	NeedsOpenLoop bool

	// IgnoresOmitted is set if the requests that a closed loop did not send cannot change the value, because it is
	// meant to leave out queueing, or is weighted by time.
	IgnoresOmitted bool
	// Reading is set only in the copies that [Metric.Readings] returns.
	Reading Reading

	// Accumulates is set if the value can only grow while a fault goes on. Downtime and damage always do.
	Accumulates bool

	// HasBoundColumn is set if summary.csv also has the worst value that may be true. Metrics of outages always do.
	HasBoundColumn bool

	// For a percentile of the successful requests, Omits is the error rate of the requests that it leaves
	// out, and Tail is the fraction of the others that are above it.
	Omits ID
	Tail  float64

	// TrialFirst means that the name alone stands for the value of a whole trial, although injections have one too.
	TrialFirst bool

	// unaffected, if set, reports that the period which the metric describes was too short to have a value.
	unaffected func(*Episode) bool

	Trial   func(*analysis.Summary) Sample // nil if trials do not have the metric
	Episode func(*Episode) Sample          // nil if fault injections do not have it
}

type summary = analysis.Summary

// The periods that definitions refer to.
const (
	beforeFaults = ", in the steady state before the first fault"
	whileActive  = "; for a fault, while it was active"
	untilNext    = "; for a fault, from its injection to the next fault or the end of the trial"
)

// An Episode is one injection of a fault.
type Episode struct {
	*analysis.Episode
	Trial *analysis.Summary
	// Unsettled is set if an earlier fault still had an effect: it was active, the service was down, or a node had not
	// caught up.
	Unsettled bool
}

// EpisodesOf returns the injections of a trial, without the faults that its system does not support. A trial that
// calibrates the checkers has none.
func EpisodesOf(s *analysis.Summary) (all []Episode) {
	for i := range s.Episodes {
		if e := &s.Episodes[i]; e.NA == "" && s.Facts.Expect == "" {
			all = append(all, Episode{Episode: e, Trial: s, Unsettled: e.Unready || len(e.Behind) > 0 || s.Beside(i) != ""})
		}
	}
	return all
}

// Effective reports whether the injection demonstrably had an effect. Others count for no metric.
func (e *Episode) Effective() bool { return e.Error == "" && e.Evidence != "" }

// A Sample is a metric's value in one trial or episode.
type Sample struct {
	bounded.Value
	Base         float64 // the denominator: requests for an error rate, acknowledged writes for lost writes
	Resolution   float64 // the largest measurement error, in the metric's unit; 0 if negligible
	Floor        float64 // smaller values are measured as 0
	Shared       float64 // the longest outage that counts for a later fault, although this one was still active
	Weak         bool    // a percentile that rests on few independent operations
	Doubt        string  // the [analysis.Outage].Reason of the longest uncounted gap in Upper, if there is one
	AtMost       bool    // the estimate is only an upper bound: an availability whose downtime is censored
	Unprobed     bool    // it is censored because the probes did not cover every shard
	Inapplicable bool    // it has no value, and lacks none
}

// Of is a sample that has only a value.
func Of[T ~float64 | ~int | ~uint64](value T) Sample { return Observed(value, false) }

// Observed is like [Of], but the value is only a lower bound if censored is set.
func Observed[T ~float64 | ~int | ~uint64](value T, censored bool) Sample {
	return Sample{Value: bounded.Observed(float64(value), censored)}
}

// None is the sample of a trial or episode that does not have the metric.
func None() Sample { return Sample{Value: bounded.None()} }

// Inapplicable is like [None], for a subset of the requests that a trial does not have. Its value is not unknown.
func Inapplicable() Sample { return Sample{Value: bounded.None(), Inapplicable: true} }

// share is the sample of a fraction.
func share[T ~uint32 | ~uint64](part, whole T) Sample {
	return Sample{Value: bounded.Exact(float64(part) / float64(whole)), Base: float64(whole)}
}

// ForComparison returns the value without the error of its resolution, which affects both sides of a comparison
// alike. If anything else is in doubt, the bounds stay. An uncounted ordinary pause can only raise the value.
func (x Sample) ForComparison() bounded.Value {
	v := x.Nominal()
	switch {
	case x.Resolution > 0 && x.Doubt == "":
		return v
	case x.Resolution > 0 && x.Doubt == outage.Ordinary.String():
		v.Upper = x.Upper
		return v
	}
	return x.Value
}

// IsUnknown reports whether a sample lacks a value that it should have. Only other absent values may be left out of an
// aggregate.
func (m Metric) IsUnknown(x Sample) bool {
	return !x.Present() && !x.Inapplicable && (m.Missing == NotMeasured || m.Missing == TooFewSamples || x.Censored)
}

// Unbounded returns a value with the bounds of any value that the metric can have.
func (m Metric) Unbounded(v bounded.Value) bounded.Value {
	v.Lower, v.Upper = 0, math.Inf(1)
	if m.Unit == Ratio {
		v.Upper = 1
	}
	return v
}

// CountsEvents reports whether the metric is a number or a fraction of events, such as failed requests.
func (m Metric) CountsEvents() bool { return m.Aggregate != Median || m.Unit == Count }

// HasTotal reports whether the metric measures downtime, failures or losses. Those add up, so one bad sample matters
// even if the typical one is good. A percentile or a rate describes a typical request already.
func (m Metric) HasTotal() bool {
	return m.CountsEvents() || m.Join == Added || slices.Contains(flaws.OutageGroups(), m.Group) || m.Group == flaws.SLO && m.Window == 0
}

// CountsDamage reports whether the metric counts events such as lost writes, which have happened even if
// their trial is not valid. What is counted like outages is no such event, because a busy machine can cause it.
func (m Metric) CountsDamage() bool {
	return m.Aggregate == Sum && m.Better == results.Less && m.Group != flaws.OutageCount
}

// Unit is the unit of a metric's values.
type Unit string

// The units.
const (
	Plain        Unit = ""
	Milliseconds Unit = "ms"
	Microseconds Unit = "µs"
	PerSecond    Unit = "op/s"
	Bytes        Unit = "B"
	Megabytes    Unit = "MB"
	KeySeconds   Unit = "key-seconds"
	Points       Unit = "points" // percentage points
	Probability  Unit = "p-value"
	Ratio        Unit = "share" // a fraction of 1, shown as a percentage
	Count        Unit = "whole"
)

// Aggregate says how samples are combined.
type Aggregate int

// The ways to combine samples.
const (
	Median Aggregate = iota
	Sum
	Pooled // the mean, weighted by Base: a rare error must not vanish in a median
)

// Absence says why a metric has no value.
type Absence int

// The reasons for a missing value.
const (
	NotMeasured   Absence = iota
	NotApplicable         // the system does not support the fault, or the metric does not apply to it
	NotObserved           // the event that the metric times did not happen
	TooFewSamples
	NotInjected // the trial ended before the fault, or the injection had no effect
	Withheld    // a latency of trials that shared the machine
	Overloaded  // a latency that would only tell how long the trial was
)

// FromTrial returns a copy of the metric that gets its samples from read, for example to cover only
// reads.
func (m Metric) FromTrial(read func(*analysis.Summary) Sample) Metric {
	m.Trial, m.Episode = read, nil
	return m.overHealing().overShards().withholding()
}

// WithheldIn reports whether the metric must not be shown or compared, because the trial shared the machine.
func (m Metric) WithheldIn(f *results.Facts) bool { return validity.Withholds(f, m.Group) }

// ChecksAffecting returns the validity checks that failed or warned, and could have changed one value of the metric by
// more than 10%. The value is invalid if one of them failed. episode is nil for a value of the whole trial.
func (m Metric) ChecksAffecting(s *analysis.Summary, episode *analysis.Episode, value float64) []*analysis.Gate {
	checks := validity.Affecting(&s.Facts, s.Gates, m.impactsIn(s, episode), cmp.Or(m.Group, flaws.All), value)
	if m.ID == AbortRate { // aborts distort the other rates of errors, but not their own
		return slices.DeleteFunc(checks, func(g *analysis.Gate) bool { return g.Name == validity.AbortsCheck })
	}
	return checks
}

// impactsIn returns the impacts on the period that a sample covers.
func (m Metric) impactsIn(s *analysis.Summary, episode *analysis.Episode) []flaws.Impact {
	switch {
	case episode != nil:
		return episode.Impacts
	case m.ID.OfBaseline():
		return s.Steady.Impacts
	}
	return s.Impacts
}

// withholding returns a copy of the metric that has no sample where the trial withholds it.
func (m Metric) withholding() Metric {
	return m.unless(func(s *analysis.Summary) bool { return m.WithheldIn(&s.Facts) })
}

// unless returns a copy of the metric that has no sample in some trials.
func (m Metric) unless(absent func(*analysis.Summary) bool) Metric {
	if read := m.Trial; read != nil {
		m.Trial = func(s *analysis.Summary) Sample {
			if absent(s) {
				return None()
			}
			return read(s)
		}
	}
	if read := m.Episode; read != nil {
		m.Episode = func(e *Episode) Sample {
			if absent(e.Trial) {
				return None()
			}
			return read(e)
		}
	}
	return m
}
