package radixsort_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/internal/radixsort"
)

// lists returns slices of lengths around the threshold of the radix sort, with various ranges of values.
func lists(r *rand.Rand) [][]time.Duration {
	var out [][]time.Duration
	for _, n := range []int{0, 1, 2, 199, 200, 201, 5000} {
		for _, draw := range []func() int64{
			func() int64 { return r.Int64N(5) },
			func() int64 { return r.Int64N(int64(10*time.Second)) - int64(2*time.Second) },
			func() int64 { return math.MaxInt64 - r.Int64N(3) },
			func() int64 { return math.MaxInt64 },
			func() int64 { return int64(r.Uint64()) },
			func() int64 { return []int64{math.MinInt64, math.MaxInt64 - 1, math.MaxInt64}[r.IntN(3)] },
		} {
			v := make([]time.Duration, n)
			for i := range v {
				v[i] = time.Duration(draw())
			}
			out = append(out, v)
		}
	}
	return out
}

func TestTimes(t *testing.T) {
	for i, v := range lists(rand.New(rand.NewPCG(1, 2))) {
		want := slices.Sorted(slices.Values(v))
		if radixsort.Times(v); !slices.Equal(v, want) {
			t.Errorf("list %d of %d is not sorted", i, len(v))
		}
	}
}

func TestTimesOfLongList(t *testing.T) {
	const n = 1<<20 + 1
	for _, repeats := range []int{1, n / 3, n} {
		v := make([]time.Duration, n)
		for i := range v {
			v[i] = time.Duration(i * 1009 % n / repeats)
		}
		radixsort.Times(v)
		for i := range v {
			if v[i] != time.Duration(i/repeats) {
				t.Fatalf("with %d repeats, value %d is %d", repeats, i, v[i])
			}
		}
	}
}

// TestBy also checks that the sort is stable.
func TestBy(t *testing.T) {
	type event struct {
		at     time.Duration
		number int
	}
	for i, times := range lists(rand.New(rand.NewPCG(3, 4))) {
		v := make([]event, len(times))
		for n, at := range times {
			v[n] = event{at, n}
		}
		want := slices.SortedStableFunc(slices.Values(v), func(a, b event) int { return cmp.Compare(a.at, b.at) })
		if radixsort.By(v, func(e event) time.Duration { return e.at }); !slices.Equal(v, want) {
			t.Errorf("list %d of %d is not sorted", i, len(v))
		}
	}
}

func BenchmarkTimes(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2))
	drawn := make([]time.Duration, 100_000)
	for i := range drawn {
		drawn[i] = time.Duration(r.ExpFloat64() * float64(3*time.Millisecond))
	}
	v := make([]time.Duration, len(drawn))
	for name, sort := range map[string]func([]time.Duration){"digits": radixsort.Times, "comparing": slices.Sort[[]time.Duration]} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				copy(v, drawn)
				sort(v)
			}
		})
	}
}
