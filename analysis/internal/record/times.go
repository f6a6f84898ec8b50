package record

import (
	"slices"
	"time"

	"nines/bench"
	"nines/internal/radixsort"
)

// Times is a list of instants that can be counted by period. Each takes four bytes.
type Times struct {
	high   []int32  // the distinct upper halves of the instants, sorted
	starts []int    // where each of them starts in low, followed by the length of low
	low    []uint32 // the lower halves
	except *Times   // instants that do not count
}

// newTimes sorts the list, and does not retain it.
func newTimes(list []time.Duration) Times {
	radixsort.Times(list)
	t := Times{low: make([]uint32, len(list))}
	for i, at := range list {
		if i == 0 || at>>32 != list[i-1]>>32 {
			t.high = append(t.high, int32(at>>32))
			t.starts = append(t.starts, i)
		}
		t.low[i] = uint32(at)
	}
	t.starts = append(t.starts, len(list))
	return t
}

// timesOf returns a time of each operation, and that of the good ones. The two share their memory.
func (t *Load) timesOf(ops Ops, of func(*bench.Sample) time.Duration) (all, good Times) {
	list := make([]time.Duration, 0, ops.Len())
	var bad []time.Duration
	for s := range ops.All {
		list = append(list, of(s))
		if !s.Good(t.Facts.Deadline) {
			bad = append(bad, of(s))
		}
	}
	all = newTimes(list)
	good = all
	good.except = new(newTimes(bad))
	return all, good
}

// Count counts the instants in [from, to).
func (t *Times) Count(from, to time.Duration) int {
	if t == nil || from >= to {
		return 0
	}
	return t.before(to) - t.before(from) - t.except.Count(from, to)
}

func (t *Times) before(at time.Duration) int {
	i, found := slices.BinarySearch(t.high, int32(at>>32))
	if !found {
		return t.starts[i]
	}
	n, _ := slices.BinarySearch(t.low[t.starts[i]:t.starts[i+1]], uint32(at))
	return t.starts[i] + n
}
