package analysis

import (
	"math"
	"slices"
	"time"

	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/base/radixsort"
)

// Percentiles are exact. The q-quantile of N sorted values is the one of rank ⌈qN⌉ (nearest rank),
// which is +Inf if a fraction of more than 1-q never succeeded. A percentile is reported only if it has
// a two-sided 95% confidence interval, that is, if q^N ≤ 0.025. That takes 6 operations for the
// median, 36 for p90, 368 for p99, 3688 for p99.9 and 36887 for p99.99.

// supported reports whether n operations support a q-quantile.
func supported(q float64, n int) bool { return stats.Supported(q, 0.95, n) }

// rank returns the 1-based rank of the q-quantile among n values.
func rank(q float64, n int) int { return stats.Rank(q, n) }

// quantiles summarises values, which it sorts. [bench.Never] is infinite.
func quantiles(values []time.Duration) Quantiles {
	radixsort.Times(values)
	out := percentiles(values)
	if len(values) > 0 {
		out.Curve = curve(values)
	}
	if succeeded, someFailed := slices.BinarySearch(values, bench.Never); someFailed {
		successful := percentiles(values[:succeeded])
		out.Successful = &successful
	}
	return out
}

// percentiles summarises sorted values.
func percentiles(values []time.Duration) Quantiles {
	n := len(values)
	at := func(q float64) MS {
		if !supported(q, n) {
			return MS(nan)
		}
		return ms(values[rank(q, n)-1])
	}
	out := Quantiles{
		N: uint64(n), Mean: mean(values), Max: MS(nan),
		P50: at(0.5), P90: at(0.9), P99: at(0.99), P999: at(0.999), P9999: at(0.9999),
	}
	if n > 0 {
		out.Max = ms(values[n-1])
	}
	return out
}

func mean(values []time.Duration) MS {
	sum, n := 0.0, 0
	for _, v := range values {
		if v != bench.Never {
			sum += float64(v)
			n++
		}
	}
	return MS(ratio(sum/float64(time.Millisecond), float64(n)))
}

// curvePoints bounds the points of a percentile curve.
const curvePoints = 80

// curve samples the quantiles of sorted values at points where 1/(1-q) is spaced evenly on a logarithmic
// axis, from 1 to twice the number of values, which reaches the maximum. It skips consecutive points of
// equal rank.
func curve(values []time.Duration) []Point {
	n := len(values)
	var out []Point
	last := 0
	for i := range curvePoints {
		q := 1 - math.Pow(2*float64(n), -float64(i)/(curvePoints-1))
		if r := rank(q, n); r != last {
			out = append(out, Point{Q: q, MS: ms(values[r-1])})
			last = r
		}
	}
	return out
}

// responses returns the response times of all operations. Dropped operations count as never succeeding.
func responses(ops []*bench.Sample) []time.Duration {
	out := make([]time.Duration, len(ops))
	for i, s := range ops {
		out[i] = s.Response()
	}
	return out
}

// services returns the service times of the operations that were sent.
func services(ops []*bench.Sample) []time.Duration {
	out := make([]time.Duration, 0, len(ops))
	for _, s := range ops {
		if s.Outcome != bench.Dropped {
			out = append(out, s.Service())
		}
	}
	return out
}

// lags returns the send lags of the operations that were sent.
func lags(ops []*bench.Sample) []time.Duration {
	out := make([]time.Duration, 0, len(ops))
	for _, s := range ops {
		if s.Outcome != bench.Dropped {
			out = append(out, s.Sent-s.Due)
		}
	}
	return out
}

// overall returns the latencies of the whole load, and the effective sample sizes of the response and
// service percentiles.
func (t *trial) overall() (response, service, lag Quantiles, rests []Independent) {
	of := func(name string, ops []*bench.Sample, took []time.Duration) Quantiles {
		sorted := slices.Clone(took)
		q := quantiles(sorted)
		rests = append(rests, t.independent(name, ops, took, sorted)...)
		return q
	}
	response = of("response", t.load, responses(t.load))
	sent := t.where(func(s *bench.Sample) bool { return s.Outcome != bench.Dropped })
	service = of("service", sent, services(sent))
	return response, service, quantiles(lags(sent)), rests
}
