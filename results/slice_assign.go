package results

import (
	"cmp"
	"slices"
	"time"
)

// AssignSlices gives each group of work to one of count slices, and returns the index of each group's slice, from 1. The
// weights are the estimated durations of the groups. They must not depend on the machine, or the slices would disagree.
//
// The longest remaining group goes to the slice with the least work so far, and ties go to the lower index. So no
// slice exceeds the mean by more than one group.
func AssignSlices(weights []time.Duration, count int) []int {
	order := make([]int, len(weights))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(weights[b], weights[a]) })
	assigned := make([]int, len(weights))
	loads := make([]time.Duration, min(count, len(weights)))
	for _, group := range order {
		least := slices.Index(loads, slices.Min(loads))
		loads[least] += max(weights[group], 1) // groups without an estimate are spread too
		assigned[group] = least + 1
	}
	return assigned
}
