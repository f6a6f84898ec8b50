package view

import (
	"cmp"
	"slices"
)

// Lanes arranges the labels of faults in rows, so that faults which overlap are in different rows. period returns where
// a fault starts and ends, as fractions of the time axis.
func Lanes[T any](faults []T, period func(T) (from, to float64)) (lanes [][]T) {
	const invisible = 0.001 // a fault may be healed just after the next has begun
	start := func(f T) float64 {
		from, _ := period(f)
		return from
	}
	byStart := func(a, b T) int { return cmp.Compare(start(a), start(b)) }
	for _, f := range slices.SortedStableFunc(slices.Values(faults), byStart) {
		i := slices.IndexFunc(lanes, func(lane []T) bool {
			from, to := period(lane[len(lane)-1])
			return from < start(f) && to < start(f)+invisible
		})
		if i < 0 {
			i, lanes = len(lanes), append(lanes, nil)
		}
		lanes[i] = append(lanes[i], f)
	}
	return lanes
}
