package stats

import (
	"math"
	"slices"
	"sort"
)

// Shift estimates how much larger b is than a, as the median of all pairwise differences (Hodges and
// Lehmann, Ann. Math. Statist. 34, 1963). It is NaN if a sample is empty. The interval holds the shifts
// that [MannWhitney] would not reject (Lehmann 1963; Hollander, Wolfe and Chicken, Nonparametric
// Statistical Methods, 2014, §4.3). It is as exact as that test without ties, and conservative with
// them. It assumes that the samples differ only by a shift.
//
// ok is false if there are too few values for a two-sided interval. A 95% interval needs 4 per sample,
// and then covers 97.1%; see [ShiftSizeFor]. The difference of two equal infinities is 0. Time and
// memory grow with the product of the sizes, so use it on trials or episodes, not on operations.
func Shift(a, b []float64, level float64) (diff float64, i Interval, ok bool) {
	a, b = withoutNaN(a), withoutNaN(b)
	diffs := make([]float64, 0, len(a)*len(b))
	for _, x := range a {
		for _, y := range b {
			d := y - x
			if x == y {
				d = 0
			}
			diffs = append(diffs, d)
		}
	}
	n := len(diffs)
	if n == 0 {
		return math.NaN(), none(level), false
	}
	slices.Sort(diffs)
	diff = middle(diffs)
	k := ShiftRank(len(a), len(b), level)
	if k < 1 {
		return diff, none(level), false
	}
	return diff, Interval{Lo: diffs[k-1], Hi: diffs[n-k], Level: level}, true
}

// ShiftSizeFor returns the minimum number of values per sample for which [Shift] has an interval. It
// returns 0 if level is not between 0 and 1.
func ShiftSizeFor(level float64) int {
	if !(0 < level && level < 1) {
		return 0
	}
	n := 1
	for ShiftRank(n, n, level) < 1 {
		n++
	}
	return n
}

// ShiftRank returns the 1-based rank of the lower bound among the n·m differences, or 0 if there is
// none. The upper bound has the same rank from the top. The number of differences below the true shift
// is the Mann-Whitney U statistic.
func ShiftRank(n, m int, level float64) int {
	if n < 1 || m < 1 || !(0 < level && level < 1) {
		return 0
	}
	atMost := uDistribution(n, m)
	return sort.Search(n*m/2, func(u int) bool { return atMost(u) > tail(level) })
}
