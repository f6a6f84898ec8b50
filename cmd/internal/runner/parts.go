package runner

import (
	"cmp"
	"os"
	"slices"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// sortSummaries sorts summaries in the order of list, with the continuations of each trial by number.
func sortSummaries(all []analysis.Summary, list []assembly.Trial) {
	at := make(map[string]int)
	for i, p := range list {
		at[p.Name] = i
	}
	slices.SortStableFunc(all, func(a, b analysis.Summary) int {
		return cmp.Or(
			cmp.Compare(at[results.TrialOfPart(&a.Facts)], at[results.TrialOfPart(&b.Facts)]),
			cmp.Compare(results.PartNumber(&a.Facts), results.PartNumber(&b.Facts)))
	})
}

// splitComplete divides a plan, including continuations, into the trials that are complete in dir and
// those that are still to run.
func splitComplete(dir string, todo []assembly.Trial) (complete, missing []assembly.Trial, err error) {
	for _, p := range todo {
		for more := true; more; {
			if _, absent := os.Stat(resultdir.TrialPath(dir, p.Name)); absent != nil {
				missing = append(missing, p)
				break
			}
			complete = append(complete, p)
			r, err := results.ReadTrial(resultdir.TrialPath(dir, p.Name))
			if err != nil {
				return nil, nil, err
			}
			p, more = p.Rest(&r.Facts)
		}
	}
	return complete, missing, nil
}
