package stats

import (
	"math"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

// Mean returns the mean of independent values, such as one per trial, with Student's t interval
// (Biometrika 6, 1908). The interval assumes a normally distributed mean, which a few skewed values do
// not have: for lognormal values, a 95% interval covered 82% with 5 values, 84% with 10 and 88% with 30.
// There is no interval for fewer than two values, or if one is infinite.
func Mean(x []float64, level float64) (mean float64, i Interval) {
	x, ok := finite(x)
	switch {
	case len(x) == 0:
		return math.NaN(), none(level)
	case !ok:
		return infiniteMean(x), none(level)
	case len(x) == 1:
		return x[0], none(level)
	}
	mean, sd := stat.MeanStdDev(x, nil)
	half := Student(float64(len(x)-1), level) * sd / math.Sqrt(float64(len(x)))
	return mean, Interval{Lo: mean - half, Hi: mean + half, Level: level}
}

// MeanDifference returns the confidence interval of the mean of b minus the mean of a, which may have unequal
// variances (Welch, Biometrika 34, 1947). It shares the limits of [Mean].
func MeanDifference(a, b []float64, level float64) Interval {
	a, finiteA := finite(a)
	b, finiteB := finite(b)
	if !finiteA || !finiteB || min(len(a), len(b)) < 2 {
		return none(level)
	}
	n, m := float64(len(a)), float64(len(b))
	from, varianceA := stat.MeanVariance(a, nil)
	to, varianceB := stat.MeanVariance(b, nil)
	u, v := varianceA/n, varianceB/m
	var half float64
	if u+v > 0 {
		half = Student((u+v)*(u+v)/(u*u/(n-1)+v*v/(m-1)), level) * math.Sqrt(u+v)
	}
	return Interval{Lo: to - from - half, Hi: to - from + half, Level: level}
}

// Deviation returns the sample standard deviation, with n-1 degrees of freedom. It is NaN for fewer than
// two values, or if one is infinite.
func Deviation(x []float64) float64 {
	x, ok := finite(x)
	if !ok || len(x) < 2 {
		return math.NaN()
	}
	return stat.StdDev(x, nil)
}

// Student returns the half-width of a t interval in standard errors, for the given positive degrees of
// freedom.
func Student(freedom, level float64) float64 {
	return distuv.StudentsT{Mu: 0, Sigma: 1, Nu: freedom}.Quantile(1 - tail(level))
}

func infiniteMean(x []float64) float64 {
	sum := 0.0
	for _, v := range x {
		sum += v
	}
	return sum // NaN for infinities of both signs
}

// Dispersion returns the index of dispersion of counts, their variance over their mean. It is 1 for a
// Poisson process, lower for regular events and higher for bursts.
//
// The interval is not a confidence interval. It is the range in which a Poisson process's index falls
// with probability 0.95: χ²/(n-1) with n-1 degrees of freedom (Fisher 1925; Cox and Lewis, The
// Statistical Analysis of Series of Events, 1966, §6.3). It is accurate for mean counts of 5 or more.
// Both results are NaN for fewer than two counts, or if all are 0.
func Dispersion(counts []int) (index float64, i Interval) {
	const level = 0.95
	x := make([]float64, len(counts))
	for k, c := range counts {
		x[k] = float64(c)
	}
	if len(x) < 2 || stat.Mean(x, nil) == 0 {
		return math.NaN(), none(level)
	}
	mean, variance := stat.MeanVariance(x, nil)
	freedom := float64(len(x) - 1)
	chi := distuv.ChiSquared{K: freedom}
	return variance / mean, Interval{
		Lo: chi.Quantile(tail(level)) / freedom, Hi: chi.Quantile(1-tail(level)) / freedom, Level: level,
	}
}
