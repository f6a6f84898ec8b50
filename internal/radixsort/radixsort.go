// Package radixsort sorts durations. A report sorts the samples of a trial dozens of times to compute
// percentiles, and comparison sorts took a third of its time.
package radixsort

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
	"time"
)

const (
	digitBits   = 11      // bits per digit
	minRadixLen = 200     // shorter slices are faster with a comparison sort
	maxRadixLen = 1 << 20 // longer ones are first divided in place, because a radix sort needs two copies
)

// keyed is a value with its offset from the minimum. The value comes first, because a zero-size field at
// the end would be padded.
type keyed[T any] struct {
	value T
	key   uint64
}

// Times sorts durations in ascending order.
func Times(v []time.Duration) {
	if len(v) < minRadixLen {
		slices.Sort(v)
		return
	}
	if len(v) > maxRadixLen {
		below, above := partition(v)
		Times(below)
		Times(above)
		return
	}
	first, last := bounds(len(v), func(i int) time.Duration { return v[i] })
	highest := sortKey(math.MaxInt64, first, last)
	if highest <= math.MaxUint32 { // for a range under four seconds, 32-bit keys halve the bytes to move
		byKeys[uint32](v, first, last, highest)
	} else {
		byKeys[uint64](v, first, last, highest)
	}
}

// partition is one step of quicksort, around the median of a sample.
func partition(v []time.Duration) (below, above []time.Duration) {
	var sample [101]time.Duration
	for i := range sample {
		sample[i] = v[len(v)/len(sample)*i]
	}
	slices.Sort(sample[:])
	pivot := sample[len(sample)/2]
	low := 0
	high := len(v) - 1
	for low <= high {
		switch {
		case v[low] < pivot:
			low++
		case v[high] > pivot:
			high--
		default:
			v[low], v[high] = v[high], v[low]
			low++
			high--
		}
	}
	return v[:high+1], v[low:]
}

// byKeys sorts durations by their offsets from the minimum. It counts all digits in one pass.
func byKeys[K uint32 | uint64](v []time.Duration, first, last time.Duration, highest uint64) {
	digits := (bits.Len64(highest) + digitBits - 1) / digitBits
	var next [(64 + digitBits - 1) / digitBits][1 << digitBits]int32
	room := make([]K, 2*len(v))
	list, other := room[:len(v)], room[len(v):]
	for i, at := range v {
		key := sortKey(at, first, last)
		list[i] = K(key)
		for d := range digits {
			next[d][key>>(d*digitBits)%(1<<digitBits)]++
		}
	}
	for d := range digits {
		starts(next[d][:])
		for _, key := range list {
			at := &next[d][key>>(d*digitBits)%(1<<digitBits)]
			other[*at] = key
			*at++
		}
		list, other = other, list
	}
	for i, key := range list {
		if v[i] = first + time.Duration(key); v[i] > last {
			v[i] = math.MaxInt64
		}
	}
}

// starts turns the count of each digit into its first index in the output.
func starts(counts []int32) {
	before := int32(0)
	for d, n := range counts {
		counts[d] = before
		before += n
	}
}

// By sorts values by their durations. The sort is stable.
func By[T any](v []T, at func(T) time.Duration) {
	if len(v) < minRadixLen {
		slices.SortStableFunc(v, func(a, b T) int { return cmp.Compare(at(a), at(b)) })
		return
	}
	first, last := bounds(len(v), func(i int) time.Duration { return at(v[i]) })
	list := make([]keyed[T], len(v))
	for i, value := range v {
		list[i] = keyed[T]{value, sortKey(at(value), first, last)}
	}
	for i, k := range byDigits(list, sortKey(math.MaxInt64, first, last)) {
		v[i] = k.value
	}
}

// bounds returns the minimum and maximum of n durations. It ignores math.MaxInt64, which stands for
// "never" and would add digits that all other values share.
func bounds(n int, at func(int) time.Duration) (first, last time.Duration) {
	first, last = math.MaxInt64, math.MinInt64
	for i := range n {
		if t := at(i); t != math.MaxInt64 {
			first, last = min(first, t), max(last, t)
		}
	}
	return first, last
}

// sortKey returns the sort key: the offset from the minimum, or one more than the largest offset for
// "never".
func sortKey(at, first, last time.Duration) uint64 {
	if at == math.MaxInt64 {
		if last < first { // all values are "never"
			return 0
		}
		return uint64(last-first) + 1
	}
	return uint64(at - first)
}

// byDigits is a least-significant-digit radix sort. No key exceeds highest.
func byDigits[T any](list []keyed[T], highest uint64) []keyed[T] {
	other := make([]keyed[T], len(list))
	for shift := 0; shift < 64 && highest>>shift > 0; shift += digitBits {
		var next [1 << digitBits]int32 // first the count of each digit, then its next output index
		for i := range list {
			next[list[i].key>>shift%(1<<digitBits)]++
		}
		starts(next[:])
		for i := range list {
			d := list[i].key >> shift % (1 << digitBits)
			other[next[d]] = list[i]
			next[d]++
		}
		list, other = other, list
	}
	return list
}
