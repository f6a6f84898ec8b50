package view

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis/episodes"
	"nines/analysis/internal/metric"
	"nines/analysis/stats"
	"nines/results"
)

// Level is the confidence level of every interval.
const Level = episodes.Level

// A Value is a metric aggregated over trials or fault injections.
type Value struct {
	Unit     metric.Unit
	Estimate float64        // NaN if there is none
	Missing  metric.Absence // why Estimate is NaN, if it is
	Lo, Hi   float64        // the confidence interval; NaN if there are too few samples, and Hi may be +Inf
	N        int            // independent samples
	Censored bool           // the estimate is a lower bound
	Validity Validity

	Base       float64 // the sum of the samples' bases, such as all acknowledged writes
	Resolution float64 // the coarsest resolution of the samples
	Floor      float64 // the highest floor of the samples
	Weak       bool    // some sample rests on few independent operations
	Excluded   int     // samples that were left out because they are not valid

	Samples []metric.Sample // the independent samples, ascending
}

// Exact is a value that is not a statistic, such as a count or a setting.
func Exact(unit metric.Unit, x float64) Value {
	return Value{Unit: unit, Estimate: x, Lo: math.NaN(), Hi: math.NaN()}
}

// Absent is a value that does not exist for the given reason.
func Absent(why metric.Absence) Value {
	v := Exact(metric.Plain, math.NaN())
	v.Missing = why
	return v
}

// MedianOf is the median of numbers that no metric declares, with its confidence interval.
func MedianOf(unit metric.Unit, numbers []float64, validity Validity) Value {
	var all []metric.Sample
	for _, x := range numbers {
		all = append(all, metric.Of(x))
	}
	return MedianOfSamples(unit, all, validity)
}

// MedianOfSamples is [MedianOf] for samples that may be censored.
func MedianOfSamples(unit metric.Unit, samples []metric.Sample, validity Validity) Value {
	var all []observation
	for _, s := range samples {
		all = append(all, observation{Sample: s, validity: validity})
	}
	return aggregate(metric.Metric{Unit: unit, Missing: metric.NotObserved}, all)
}

// Present reports whether there is an estimate.
func (v Value) Present() bool { return !math.IsNaN(v.Estimate) }

// HasInterval reports whether there is a confidence interval.
func (v Value) HasInterval() bool { return !math.IsNaN(v.Lo) && !math.IsNaN(v.Hi) }

// Max is the largest sample, as a value of its own.
func (v Value) Max() Value {
	if n := len(v.Samples); n > 0 {
		v.Estimate, v.Lo, v.Hi = v.Samples[n-1].Value, math.NaN(), math.NaN()
		v.Censored = slices.ContainsFunc(v.Samples, func(s metric.Sample) bool { return s.Censored })
	}
	return v
}

// Quantile is another quantile of the samples. It is absent if they are too few for an interval.
func (v Value) Quantile(q float64) Value {
	if v.Present() {
		if v.estimateQuantile(v.Samples, q); !v.HasInterval() {
			v.Estimate, v.Missing = math.NaN(), metric.TooFewSamples
		}
	}
	return v
}

// Positive is the fraction of the samples that are above zero, with its Clopper-Pearson interval.
func (v Value) Positive() Value {
	if !v.Present() {
		return v
	}
	k := 0
	for _, s := range v.Samples {
		if s.Value > 0 || s.Censored {
			k++
		}
	}
	i := stats.Proportion(k, v.N, Level)
	return Value{Unit: metric.Ratio, Estimate: float64(k) / float64(v.N), Lo: i.Lo, Hi: i.Hi, N: v.N, Validity: v.Validity}
}

// An observation is a sample and how far it can be relied on.
type observation struct {
	metric.Sample
	validity  Validity
	duplicate bool // the sample repeats an earlier one, so it says nothing about variation
}

func present(s metric.Sample) bool { return !math.IsNaN(s.Value) }

// aggregate combines the valid samples. If none is valid, it combines all of them, and the value takes
// their worst status. Counts of damage, such as lost writes, always combine all samples: a trial that
// lost a write is a violation, and leaving it out would hide the loss.
func aggregate(m metric.Metric, all []observation) Value {
	v := Absent(m.Missing)
	v.Unit = m.Unit
	all = slices.DeleteFunc(all, func(o observation) bool { return !present(o.Sample) })
	harm := m.Aggregate == metric.Sum && m.Better == results.Less
	onlyValid := !harm && slices.ContainsFunc(all, func(o observation) bool { return o.validity.Status == Valid })
	var used []metric.Sample
	sum, weighted := 0.0, 0.0
	for _, o := range all {
		v.Validity.addReasons(o.validity.Reasons)
		if onlyValid && o.validity.Status != Valid {
			v.Excluded++
			continue
		}
		v.Validity.Status = max(v.Validity.Status, o.validity.Status)
		used = append(used, o.Sample)
		if !o.duplicate {
			v.Samples = append(v.Samples, o.Sample)
		}
		sum, weighted, v.Base = sum+o.Value, weighted+o.Value*o.Base, v.Base+o.Base
		v.Resolution, v.Floor = max(v.Resolution, o.Resolution), max(v.Floor, o.Floor)
		v.Weak, v.Censored = v.Weak || o.Weak, v.Censored || o.Censored
	}
	if len(used) == 0 {
		return v
	}
	slices.SortStableFunc(v.Samples, func(a, b metric.Sample) int { return cmp.Compare(a.Value, b.Value) })
	v.N = len(v.Samples)
	switch m.Aggregate {
	case metric.Sum:
		v.Estimate = sum
	case metric.Pooled:
		v.Estimate = weighted / v.Base
	case metric.Median:
		v.estimateQuantile(used, 0.5)
	}
	return v
}

// estimateQuantile sets the estimate from the given samples, and the interval from the independent
// ones. A censored sample enters the interval's lower end as it is, and its upper end as if it had
// never ended, so the interval holds whatever the sample would have become.
func (v *Value) estimateQuantile(samples []metric.Sample, q float64) {
	low, high := bounds(v.Samples)
	v.Lo, v.Hi = math.NaN(), math.NaN()
	if lo, ok := stats.QuantileInterval(low, q, Level); ok {
		hi, _ := stats.QuantileInterval(high, q, Level)
		v.Lo, v.Hi = lo.Lo, hi.Hi
	}
	low, _ = bounds(samples)
	if v.Estimate = stats.Quantile(low, q); q == 0.5 {
		v.Estimate = stats.Median(low)
	}
	var durations []stats.Censored
	v.Censored = false
	for _, s := range samples {
		durations = append(durations, stats.Censored{Value: s.Value, Censored: s.Censored})
		v.Censored = v.Censored || s.Censored && s.Value <= v.Estimate
	}
	if _, high = bounds(samples); q == 0.5 && math.IsInf(stats.Median(high), 1) && !math.IsInf(v.Estimate, 1) {
		v.Censored = true // the upper of the two middle samples is censored
	}
	if v.Censored && v.HasInterval() { // use the Kaplan-Meier estimate, as episodes.json does
		if km, ok := stats.KaplanMeier(durations).Quantile(q); ok {
			v.Estimate = km
		}
	}
}

// bounds returns the lower and upper bounds of the samples, each in ascending order.
func bounds(samples []metric.Sample) (low, high []float64) {
	for _, s := range samples {
		low, high = append(low, s.Value), append(high, s.Value)
		if s.Censored {
			high[len(high)-1] = math.Inf(1)
		}
	}
	slices.Sort(low)
	slices.Sort(high)
	return low, high
}
