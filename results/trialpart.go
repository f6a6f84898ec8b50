package results

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// PartName returns the name of a part. The first has the name of the trial.
//
// A trial ends early if its cluster does not recover from an episode, if a placed leader has moved, or if its process
// crashes, hangs or fails to start. The remaining episodes run in a further part, on a fresh cluster. Each part has its
// own directory and its own summary.
//
// A cluster has recovered when all nodes agree on one leader, and 95% of the requests were good in five consecutive
// time buckets, with some on every node. A system that was slow before the first fault gets a longer deadline for this
// test.
func PartName(trial string, part int) string {
	if part <= 1 {
		return trial
	}
	return trial + "." + strconv.Itoa(part)
}

// PartNumber returns the number of a part, from 1.
func PartNumber(f *Facts) int {
	if f.Episodes == nil {
		return 1
	}
	return max(1, f.Episodes.Part)
}

// TrialOfPart returns the name of the trial that a part belongs to.
func TrialOfPart(f *Facts) string {
	return strings.TrimSuffix(f.Trial, PartName("", PartNumber(f)))
}

// IsLastPart reports whether a part leaves no episodes to another.
func IsLastPart(f *Facts) bool { return f.Episodes == nil || f.Episodes.Left == 0 }

// AreAllParts reports whether n different parts, the latest of which has the facts f, are all that their trial has.
func AreAllParts(n int, f *Facts) bool { return PartNumber(f) == n && IsLastPart(f) }

// IsWholeTrial reports whether a part is the only one of its trial.
func IsWholeTrial(f *Facts) bool { return AreAllParts(1, f) }

// GroupParts returns the parts of each trial in their order, and the trials in order of first appearance. The parts may
// come from several runs, whose trials have the same names.
//
// For the whole trial, a maximum is the highest value of any part. Percentiles and worst windows are measured on the
// requests of all parts, as if they had followed each other without a pause. Rates, ratios and costs are weighted by
// the time or the requests of the parts. If a part is missing, no threshold passes, and comparisons leave the trial
// out. A later part repeats the time before the first injection. Its requests do not count, so that the parts give the
// values of a trial in one piece.
func GroupParts[T any](parts []T, facts func(T) *Facts) (trials [][]T) {
	byName := map[string][]int{} // indexes of trials
	for _, part := range parts {
		f := facts(part)
		if IsWholeTrial(f) {
			trials = append(trials, []T{part})
			continue
		}
		name := TrialOfPart(f)
		sameNumber := func(other T) bool { return PartNumber(facts(other)) == PartNumber(f) }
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
		slices.SortFunc(trial, func(a, b T) int { return cmp.Compare(PartNumber(facts(a)), PartNumber(facts(b))) })
	}
	return trials
}
