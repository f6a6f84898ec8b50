package view

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/results"
)

// aggregate combines the valid samples. If none is valid, or if the valid ones alone would flatter the system, it
// combines all of them, and the value takes their worst status.
func aggregate(m metric.Metric, all []Observation) Value {
	present := slices.DeleteFunc(slices.Clone(all), func(o Observation) bool { return !o.Present() })
	unknown := slices.DeleteFunc(slices.Clone(all), func(o Observation) bool { return !o.isUnknown(m) })
	v := combine(m, present).allowingFor(m, len(unknown))
	counted := slices.DeleteFunc(slices.Clone(present), func(o Observation) bool { return !o.counts(m) })
	if len(counted) < len(present) && slices.ContainsFunc(counted, func(o Observation) bool { return o.Status() == Valid }) {
		if valid := combine(m, counted).allowingFor(m, len(unknown)); !flatters(m, valid, v) {
			valid.Validity.Reasons = v.Validity.Reasons
			v = valid
		}
	}
	v.Excluded = len(present) - v.Included
	if v.Present() {
		v.Excluded += len(unknown)
	}
	v.Evidence = Weigh(m, slices.DeleteFunc(slices.Clone(all), func(o Observation) bool { return o.duplicate }))
	v.Against = slices.ContainsFunc(all, func(o Observation) bool { return o.Against })
	return v
}

// allowingFor widens the bounds of an aggregate for further samples whose values are unknown. The estimate stays that
// of the known ones, and is censored if the others can only raise it, and without limit.
func (v Value) allowingFor(m metric.Metric, unknown int) Value {
	if unknown == 0 || !v.Present() {
		return v
	}
	anything := m.Unbounded(bounded.Observed(0, true))
	var with bounded.Value
	switch m.Aggregate {
	case metric.Sum:
		with = v.CensoredIf(true)
	case metric.Pooled: // their weight is unknown too
		with = anything
	case metric.Median:
		with = bounded.Median(append(valuesOf(v.Samples), slices.Repeat([]bounded.Value{anything}, unknown)...))
	}
	v.Censored = v.Censored || math.IsInf(with.Upper, 1) && with.Estimate == v.Estimate
	v.Lower, v.Upper = min(v.Lower, with.Lower), max(v.Upper, with.Upper)
	return v
}

// flatters reports whether a part of the samples looks better than all of them, in its estimate or in its worst
// sample. That can be a selection effect, because a check rarely casts doubt on a fault that did no harm. Speed is
// exempt: a stalled load generator always makes it look worse than it is.
func flatters(m metric.Metric, part, all Value) bool {
	worse := flaws.Exceeds
	switch {
	case slices.Contains(flaws.SpeedGroups(), m.Group):
		return false
	case m.Better == results.More && m.Unit == metric.Ratio:
		return worse(1-all.Estimate, 1-part.Estimate)
	}
	return m.Better == results.Less && (worse(all.Estimate, part.Estimate) || worse(all.Max().Estimate, part.Max().Estimate))
}

// combine applies the metric's statistic to samples that all have a value.
func combine(m metric.Metric, all []Observation) Value {
	v := Absent(m.Missing)
	v.Unit = m.Unit
	if len(all) == 0 {
		return v
	}
	var used, weighted []bounded.Value
	var validity validitySum
	for _, o := range all {
		validity.add(o.validity)
		used = append(used, o.Value)
		weighted = append(weighted, o.Map(func(x float64) float64 { return x * o.Base }))
		if !o.duplicate {
			v.Samples = append(v.Samples, o.Sample)
		}
		v.Base += o.Base
		v.Resolution = max(v.Resolution, o.Resolution)
		v.Floor = max(v.Floor, o.Floor)
		v.Weak = v.Weak || o.Weak
	}
	v.Validity = validity.Validity
	slices.SortStableFunc(v.Samples, func(a, b metric.Sample) int { return cmp.Compare(a.Estimate, b.Estimate) })
	v.N = len(v.Samples)
	v.Included = len(all)
	switch m.Aggregate {
	case metric.Sum:
		v.Value = bounded.Sum(used)
	case metric.Pooled:
		v.Value = bounded.Sum(weighted).Map(func(x float64) float64 { return x / v.Base })
	case metric.Median:
		v.Value = bounded.Median(used)
		v.setInterval(0.5)
	}
	return v
}
