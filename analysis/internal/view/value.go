package view

import (
	"math"
	"slices"

	"nines/analysis/episodes"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/stats"
)

// Level is the confidence level of every interval.
const Level = episodes.Level

// A Value is a metric aggregated over trials or fault injections.
type Value struct {
	bounded.Value
	Unit     metric.Unit
	Missing  metric.Absence // why there is no estimate, if there is none
	Lo, Hi   float64        // the confidence interval; NaN if there are too few samples, and Hi may be +Inf
	N        int            // independent samples
	Validity Validity

	Base       float64 // the sum of the samples' bases, such as all acknowledged writes
	Resolution float64 // the coarsest resolution of the samples
	Floor      float64 // the highest floor of the samples
	Weak       bool    // some sample rests on few independent operations
	Against    bool    // the system failed one of the trials
	Excluded   int     // samples that were left out, because they are not valid or too few requests succeeded
	Included   int     // samples that were not left out, including those that are not independent

	Samples  []metric.Sample // the independent samples, ascending
	Evidence Evidence        // also has the samples that were left out
}

// Exact is a value that is not a statistic, such as a count or a setting.
func Exact(unit metric.Unit, x float64) Value { return Single(unit, metric.Of(x)) }

// Single is the value of one sample.
func Single(unit metric.Unit, x metric.Sample) Value {
	return Value{Value: x.Value, Unit: unit, Lo: math.NaN(), Hi: math.NaN(), Resolution: x.Resolution, Floor: x.Floor}
}

// Estimated is a statistic with its confidence interval. If there is no estimate, missing says why.
func Estimated(unit metric.Unit, x bounded.Value, lo, hi float64, missing metric.Absence) Value {
	return Value{Value: x, Unit: unit, Lo: lo, Hi: hi, Missing: missing}
}

// Absent is a value that does not exist for the given reason.
func Absent(why metric.Absence) Value {
	return Estimated(metric.Plain, bounded.None(), math.NaN(), math.NaN(), why)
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
	var all []Observation
	for _, s := range samples {
		all = append(all, Observation{Sample: s, validity: validity})
	}
	return aggregate(metric.Metric{Unit: unit, Missing: metric.NotObserved}, all)
}

// HasInterval reports whether there is a confidence interval.
func (v Value) HasInterval() bool { return !math.IsNaN(v.Lo) && !math.IsNaN(v.Hi) }

// Unprobed reports whether the value is only a bound because the probes did not cover every shard.
func (v Value) Unprobed() bool {
	return v.Censored && slices.ContainsFunc(v.Samples, func(s metric.Sample) bool { return s.Unprobed })
}

// Shared returns the outage that the median sample shares with a later fault, or 0.
func (v Value) Shared() float64 {
	if len(v.Samples) == 0 {
		return 0
	}
	return v.Samples[len(v.Samples)/2].Shared
}

// IsShared reports whether the value is only that outage, because the fault had no downtime of its own.
func (v Value) IsShared() bool {
	return v.Shared() > 0 && v.Shared() == v.Samples[len(v.Samples)/2].Estimate
}

// Under returns what a value that was measured as 0 is known to be below, or 0 for any other value. A threshold
// passes only above it.
func (v Value) Under() float64 {
	if v.Estimate != 0 || v.Censored || v.Floor == 0 {
		return 0
	}
	return max(v.Floor, v.Upper)
}

// Max is the largest sample, as a value of its own.
func (v Value) Max() Value {
	if len(v.Samples) > 0 {
		v.Value = bounded.Max(valuesOf(v.Samples)...)
		v.Lo, v.Hi = math.NaN(), math.NaN()
	}
	return v
}

// Mean is the mean of samples that cannot be negative, such as times. Its t interval is therefore cut off at 0.
func (v Value) Mean() Value {
	if !v.Present() {
		return v
	}
	var numbers []float64
	for _, s := range v.Samples {
		numbers = append(numbers, s.Estimate)
	}
	mean, i := stats.Mean(numbers, Level)
	v.Censored = v.Max().Censored
	v.Estimate = mean
	v.Lo = max(i.Lo, 0)
	v.Hi = i.Hi
	return v
}

// Quantile is another quantile of the samples. It is absent if they are too few for an interval.
func (v Value) Quantile(q float64) Value {
	if !v.Present() {
		return v
	}
	v.Value = bounded.Quantile(valuesOf(v.Samples), q)
	if v.setInterval(q); !v.HasInterval() {
		v.Value, v.Missing = bounded.None(), metric.TooFewSamples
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
		if s.Estimate > 0 || s.Censored {
			k++
		}
	}
	i := stats.Proportion(k, v.N, Level)
	return Value{Value: bounded.Exact(float64(k) / float64(v.N)), Unit: metric.Ratio, Lo: i.Lo, Hi: i.Hi, N: v.N, Validity: v.Validity}
}

// setInterval sets the confidence interval of a quantile. It allows for censoring, but not for the
// resolution, which a report states separately.
func (v *Value) setInterval(q float64) {
	var nominal []bounded.Value
	for _, s := range v.Samples {
		nominal = append(nominal, s.Nominal())
	}
	i := bounded.QuantileInterval(nominal, q, Level)
	v.Lo, v.Hi = i.Lo, i.Hi
}

func valuesOf(samples []metric.Sample) (all []bounded.Value) {
	for _, s := range samples {
		all = append(all, s.Value)
	}
	return all
}
