package speed

import (
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

// oneTo returns 1 ms, 2 ms, … n ms, with the last never values replaced by [bench.Never].
func oneTo(n, never int) []time.Duration {
	v := make([]time.Duration, n)
	for i := range v {
		v[i] = time.Duration(i+1) * msec
		if i >= n-never {
			v[i] = bench.Never
		}
	}
	return v
}

func TestQuantiles(t *testing.T) {
	inf, none := number.Inf(), number.NaN()
	for _, c := range []struct {
		name                            string
		values                          []time.Duration
		mean, p50, p90, p99, p999, most number.MS
	}{
		{"none", nil, none, none, none, none, none, none},
		{"one", oneTo(1, 0), 1, none, none, none, none, 1},
		{"five support no median", oneTo(5, 0), 3, none, none, none, none, 5},
		{"six do", oneTo(6, 0), 3.5, 3, none, none, none, 6},
		{"35 support no p90", oneTo(35, 0), 18, 18, none, none, none, 35},
		{"36 do: rank 33", oneTo(36, 0), 18.5, 18, 33, none, none, 36},
		{"367 support no p99", oneTo(367, 0), 184, 184, 331, none, none, 367},
		{"368 do: rank 365", oneTo(368, 0), 184.5, 184, 332, 365, none, 368},
		{"1 % never is above p99", oneTo(1000, 10), 495.5, 500, 900, 990, none, inf},
		{"a little more is not", oneTo(1000, 11), 495, 500, 900, inf, none, inf},
		{"half never", oneTo(1000, 501), 250, inf, inf, inf, none, inf},
		{"all never", oneTo(1000, 1000), none, inf, inf, inf, none, inf},
		{"p999", oneTo(10_000, 10), 4995.5, 5000, 9000, 9900, 9990, inf},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := QuantilesOf(c.values)
			got, want := []number.MS{q.Mean, q.P50, q.P90, q.P99, q.P999, q.Max}, []number.MS{c.mean, c.p50, c.p90, c.p99, c.p999, c.most}
			if !slices.EqualFunc(got, want, recordtest.Same) || q.N != uint64(len(c.values)) {
				t.Errorf("mean, p50, p90, p99, p999, max = %v of %d, want %v", got, q.N, want)
			}
		})
	}
}

// TestMinimumSampleSizes pins the minimum sample sizes that the documentation gives for each percentile.
func TestMinimumSampleSizes(t *testing.T) {
	for q, want := range map[float64]int{0.5: 6, 0.9: 36, 0.99: 368, 0.999: 3688, 0.9999: 36887} {
		if Supported(q, want-1) || !Supported(q, want) {
			t.Errorf("a %v-quantile is not shown from %d operations on", q, want)
		}
	}
}

// The curve rises from the minimum to the maximum, and each point q is the smallest value that covers a
// fraction q.
func TestCurve(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 5000).Draw(t, "n")
		values := oneTo(n, rapid.IntRange(0, n-1).Draw(t, "never"))
		c := QuantilesOf(values).Curve
		if len(c) > curvePoints || c[0].MS != 1 || c[len(c)-1].MS != number.Millis(values[n-1]) {
			t.Fatalf("%d points from %v to %v, want at most %d from 1 to %v", len(c), c[0], c[len(c)-1], curvePoints, number.Millis(values[n-1]))
		}
		for i, p := range c {
			if p.Q < 0 || p.Q >= 1 || i > 0 && (p.Q <= c[i-1].Q || p.MS < c[i-1].MS) {
				t.Fatalf("point %d: %v after %v", i, p, c[max(0, i-1)])
			}
			if k := int(p.MS); !math.IsInf(float64(p.MS), 0) && (float64(k) < p.Q*float64(n)-1e-6 || k > 1 && float64(k-1) >= p.Q*float64(n)) {
				t.Fatalf("point %v of %d values: rank %d is not ⌈qN⌉", p, n, k)
			}
		}
	})
}
