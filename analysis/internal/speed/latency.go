package speed

import (
	"math"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/radixsort"
)

// Quantiles holds the exact latency percentiles of N operations. An operation that never succeeded
// counts as +Inf. A percentile is NaN if N is too small for it.
type Quantiles struct {
	N     uint64    `json:"n"`
	Mean  number.MS `json:"mean_ms"` // over the successful operations
	P50   number.MS `json:"p50_ms"`
	P90   number.MS `json:"p90_ms"`
	P95   number.MS `json:"p95_ms"`
	P99   number.MS `json:"p99_ms"`
	P999  number.MS `json:"p999_ms"`
	P9999 number.MS `json:"p9999_ms"`
	Max   number.MS `json:"max_ms"`
	Curve []Point   `json:"curve,omitempty"` // for the percentile chart; sorted by Q

	// Successful is the same statistics over the operations that succeeded, without the curve.
	// It is nil if every operation succeeded.
	Successful *Quantiles `json:"successful,omitempty"`

	// Reads and Writes cover the successful reads, and the successful writes and swaps. They are nil if there were
	// none, and are set only for the response times of a trial, of its baseline and of an episode.
	Reads  *Quantiles `json:"reads,omitempty"`
	Writes *Quantiles `json:"writes,omitempty"`
}

// Point is one point of a percentile curve.
type Point struct {
	Q  float64   `json:"q"`
	MS number.MS `json:"ms"`
}

// OfSuccessful returns the percentiles of the operations that succeeded.
func OfSuccessful(q *Quantiles) *Quantiles {
	if q.Successful != nil {
		return q.Successful
	}
	return q
}

// Percentiles are exact. The q-quantile of N sorted values is the one of rank ⌈qN⌉ (nearest rank),
// which is +Inf if a fraction of more than 1-q never succeeded. A percentile is reported only if it has
// a two-sided 95% confidence interval, that is, if q^N ≤ 0.025. That takes 6 operations for the
// median, 36 for p90, 368 for p99, 3688 for p99.9 and 36887 for p99.99.

// Supported reports whether n operations support a q-quantile.
func Supported(q float64, n int) bool { return stats.Supported(q, 0.95, n) }

// QuantilesOf summarises values, which it sorts. [bench.Never] is infinite.
func QuantilesOf(values []time.Duration) Quantiles {
	radixsort.Times(values)
	out := percentiles(values, Supported)
	if len(values) > 0 {
		out.Curve = curve(values)
	}
	if succeeded, someFailed := slices.BinarySearch(values, bench.Never); someFailed {
		successful := percentiles(values[:succeeded], Supported)
		out.Successful = &successful
	}
	return out
}

// LatencyOf summarises the operations that succeeded, without the curve. It includes the percentiles that are not
// [Supported], because the worst faults leave the fewest successes.
func LatencyOf(ops record.Ops) Quantiles {
	values := slices.DeleteFunc(responses(ops), func(d time.Duration) bool { return d == bench.Never })
	radixsort.Times(values)
	always := func(_ float64, n int) bool { return n > 0 }
	q := percentiles(values, always)
	q.splitByAccess(ops, always)
	return q
}

// splitByAccess sets Reads and Writes. A transaction is neither.
func (q *Quantiles) splitByAccess(ops record.Ops, reported func(q float64, n int) bool) {
	values := make([]time.Duration, 0, ops.Len())
	of := func(kinds ...bench.Kind) *Quantiles {
		values = values[:0]
		for s := range ops.All {
			if s.Outcome == bench.OK && slices.Contains(kinds, s.Kind) {
				values = append(values, s.Response())
			}
		}
		if len(values) == 0 {
			return nil
		}
		radixsort.Times(values)
		return new(percentiles(values, reported))
	}
	q.Reads = of(bench.Read)
	q.Writes = of(bench.Write, bench.CAS)
}

// percentiles summarises sorted values.
func percentiles(values []time.Duration, reported func(q float64, n int) bool) Quantiles {
	n := len(values)
	at := func(q float64) number.MS {
		if !reported(q, n) {
			return number.NaN()
		}
		return number.Millis(values[stats.Rank(q, n)-1])
	}
	out := Quantiles{
		N: uint64(n), Mean: mean(values), Max: number.NaN(),
		P50: at(0.5), P90: at(0.9), P95: at(0.95), P99: at(0.99), P999: at(0.999), P9999: at(0.9999),
	}
	if n > 0 {
		out.Max = number.Millis(values[n-1])
	}
	return out
}

func mean(values []time.Duration) number.MS {
	sum, n := 0.0, 0
	for _, v := range values {
		if v != bench.Never {
			sum += float64(v)
			n++
		}
	}
	return number.MS(number.Ratio(sum/float64(time.Millisecond), float64(n)))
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
		if r := stats.Rank(q, n); r != last {
			out = append(out, Point{Q: q, MS: number.Millis(values[r-1])})
			last = r
		}
	}
	return out
}

// responses returns the response times of all operations. Dropped operations count as never succeeding.
func responses(ops record.Ops) []time.Duration {
	out := make([]time.Duration, 0, ops.Len())
	for s := range ops.All {
		out = append(out, s.Response())
	}
	return out
}

// services returns the service times of the operations that were sent.
func services(ops record.Ops) []time.Duration {
	out := make([]time.Duration, 0, ops.Len())
	for s := range ops.All {
		if s.Outcome != bench.Dropped {
			out = append(out, s.Service())
		}
	}
	return out
}

// Lags returns the send lags of the operations that were sent.
func Lags(ops record.Ops) []time.Duration {
	out := make([]time.Duration, 0, ops.Len())
	for s := range ops.All {
		if s.Outcome != bench.Dropped {
			out = append(out, s.Lag())
		}
	}
	return out
}

// overall returns the latencies of the whole load, and the effective sample sizes of the response and
// service percentiles.
func (t *trial) overall() (response, service, lag Quantiles, rests []Independent) {
	of := func(name string, ops record.Ops, took latencyOf, values []time.Duration) Quantiles {
		q := QuantilesOf(values)
		rests = append(rests, t.independent(name, ops, took, values)...)
		return q
	}
	response = of("response", t.Counted, (*bench.Sample).Response, responses(t.Counted))
	response.splitByAccess(t.Counted, Supported)
	sent := t.Counted.Where(func(s *bench.Sample) bool { return s.Outcome != bench.Dropped })
	service = of("service", sent, (*bench.Sample).Service, services(sent))
	return response, service, QuantilesOf(Lags(sent)), rests
}
