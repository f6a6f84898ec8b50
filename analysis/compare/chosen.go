package compare

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// Chosen is the set of metrics that a comparison tests for significance. The p-values are adjusted for
// all tests, so each additional metric reduces the power of the others, though less if it is correlated
// with them.
type Chosen []Metric

// A testSet is a bit mask of the sets of tests whose p-values are adjusted together. If the sets were adjusted as one,
// each would lose power to the other.
type testSet uint8

const (
	summarySet    testSet = 1 << iota // the metrics in the summary of the compared trials
	wholeTrialSet                     // the metrics of [metric.AlwaysCompared]
	everySet      = summarySet | wholeTrialSet
)

// Usual returns the default metrics, which form two sets with separately adjusted p-values.
//
// The first has the metrics of a run's summary. Each pair is tested only in those that its own summary shows: with
// faults, for example, in the latency before and during them. The second covers whole trials: throughput, p50 and p99
// response time, success ratio, total time outside the SLO, and CPU time per operation.
func Usual() Chosen {
	var out Chosen
	add := func(set testSet, ids []metric.ID) {
		for _, id := range ids {
			m := metricOf(id.Metric())
			m.defaultIn = set
			out = out.With(m)
		}
	}
	add(summarySet, metric.Summary())
	add(wholeTrialSet, metric.AlwaysCompared())
	return out
}

// Usual reports whether the comparison tests exactly the default metrics, such as throughput and p99
// latency, rather than a custom selection.
func (c *Comparison) Usual() bool {
	return slices.EqualFunc(c.chosen, Usual(), func(a, b Metric) bool { return a.Name == b.Name })
}

// With returns the set with a metric added, unless the set already has it.
func (m Chosen) With(more Metric) Chosen {
	at := slices.IndexFunc(m, func(m Metric) bool { return m.Name == more.Name })
	if at < 0 {
		return append(slices.Clip(m), more)
	}
	m = slices.Clone(m)
	if m[at].isDefault() && more.isDefault() {
		m[at].defaultIn |= more.defaultIn
	} else {
		m[at].defaultIn = 0
	}
	return m
}

func (m Metric) isDefault() bool { return m.defaultIn != 0 }

func (m Chosen) hasDefaults() bool { return slices.ContainsFunc(m, Metric.isDefault) }

// setsFor returns, by the name of each metric, the sets in which two sides are tested. A metric that was chosen by
// name is in every set.
func (m Chosen) setsFor(a, b *Side) map[string]testSet {
	var both []analysis.Summary
	for _, s := range slices.Concat(a.all, b.all) {
		both = append(both, *s)
	}
	shown := view.Of(both).SummaryMetrics()
	sets := map[string]testSet{}
	for _, one := range m {
		in := cmp.Or(one.defaultIn, everySet)
		if one.isDefault() && !slices.Contains(shown, metric.ID(one.Name)) {
			in &^= summarySet
		}
		sets[one.Name] |= in
	}
	return sets
}
