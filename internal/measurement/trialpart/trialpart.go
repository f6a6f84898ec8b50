// Package trialpart names the parts of a trial, and finds those that belong together.
//
// A trial ends early if its cluster does not recover from an episode, if a placed leader has moved, or if its process
// crashes, hangs or fails to start. The remaining episodes run in a further part, on a fresh cluster. Each part has
// its own directory and its own summary.
//
// A cluster has recovered when all nodes agree on one leader, and 95% of the requests were good in five consecutive
// time buckets, with some on every node. A system that was slow before the first fault gets a longer deadline for this
// test.
//
// For the whole trial, a maximum is the highest value of any part. Percentiles and worst windows are measured on the
// requests of all parts, as if they had followed each other without a pause. Rates, ratios and costs are weighted by
// the time or the requests of the parts. If a part is missing, no threshold passes, and comparisons leave the trial
// out. A later part repeats the time before the first injection. Its requests do not count, so that the parts give the
// values of a trial in one piece.
package trialpart

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"nines/results"
)

// Name returns the name of a part. The first has the name of the trial.
func Name(trial string, part int) string {
	if part <= 1 {
		return trial
	}
	return trial + "." + strconv.Itoa(part)
}

// Number returns the number of a part, from 1.
func Number(f *results.Facts) int {
	if f.Episodes == nil {
		return 1
	}
	return max(1, f.Episodes.Part)
}

// Trial returns the name of the trial that a part belongs to.
func Trial(f *results.Facts) string {
	return strings.TrimSuffix(f.Trial, Name("", Number(f)))
}

// IsLast reports whether a part leaves no episodes to another.
func IsLast(f *results.Facts) bool { return f.Episodes == nil || f.Episodes.Left == 0 }

// AreAll reports whether n different parts, the latest of which has the facts f, are all that their trial has.
func AreAll(n int, f *results.Facts) bool { return Number(f) == n && IsLast(f) }

// IsWhole reports whether a part is the only one of its trial.
func IsWhole(f *results.Facts) bool { return AreAll(1, f) }

// Group returns the parts of each trial in their order, and the trials in order of first appearance. The parts may
// come from several runs, whose trials have the same names.
func Group[T any](parts []T, facts func(T) *results.Facts) (trials [][]T) {
	byName := map[string][]int{} // indexes of trials
	for _, part := range parts {
		f := facts(part)
		if IsWhole(f) {
			trials = append(trials, []T{part})
			continue
		}
		name := Trial(f)
		sameNumber := func(other T) bool { return Number(facts(other)) == Number(f) }
		lacksIt := func(trial int) bool { return !slices.ContainsFunc(trials[trial], sameNumber) }
		if at := slices.IndexFunc(byName[name], lacksIt); at >= 0 {
			trial := byName[name][at]
			trials[trial] = append(trials[trial], part)
			continue
		}
		byName[name] = append(byName[name], len(trials))
		trials = append(trials, []T{part})
	}
	for _, trial := range trials {
		slices.SortFunc(trial, func(a, b T) int { return cmp.Compare(Number(facts(a)), Number(facts(b))) })
	}
	return trials
}
