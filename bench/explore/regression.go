package explore

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench/scenario"
	"nines/internal/humanize"
	"nines/results"
)

// RecordRegression judges a trial of a regression test, and adds the result to the facts in its directory.
func RecordRegression(dir string, s *scenario.Scenario) error {
	in, err := analysis.Load(dir)
	if err != nil {
		return err
	}
	o := Judge(in, s.Regression, s.Thresholds)
	result := &results.Regression{Inconclusive: cmp.Or(o.NotRun, o.Inconclusive)}
	if in.Facts.Interrupted != nil {
		result.Inconclusive = "it was interrupted"
	}
	if y := o.Violation(); y != nil {
		result = &results.Regression{Finding: y.Title + ": " + y.Explanation()}
	}
	in.Facts.Regression = result
	return results.ReplaceFacts(dir, &in.Facts)
}

// Regressions returns the result of each system whose trials are a regression test. A finding in any trial fails it.
// It passes if most trials reached a verdict.
func Regressions(trials []analysis.Summary) (all []threshold.Result) {
	var systems []string
	bySystem := make(map[string][]*results.Regression)
	for i := range trials {
		if f := &trials[i].Facts; f.Regression != nil {
			if !slices.Contains(systems, f.System) {
				systems = append(systems, f.System)
			}
			bySystem[f.System] = append(bySystem[f.System], f.Regression)
		}
	}
	for _, system := range systems {
		r := regressionResult(bySystem[system])
		r.Subject = system
		all = append(all, r)
	}
	return all
}

func regressionResult(trials []*results.Regression) threshold.Result {
	var findings, doubts []string
	for _, t := range trials {
		if t.Finding != "" {
			findings = append(findings, t.Finding)
		} else if t.Inconclusive != "" {
			doubts = append(doubts, t.Inconclusive)
		}
	}
	of := humanize.Count(len(trials), "trial")
	switch {
	case findings != nil && doubts != nil:
		return threshold.Result{Status: threshold.Fail, Detail: fmt.Sprintf("%d of %s reached no verdict, and %d had a finding: %s", len(doubts), of, len(findings), findings[0])}
	case findings != nil:
		return threshold.Result{Status: threshold.Fail, Detail: fmt.Sprintf("%d of %s had a finding: %s", len(findings), of, findings[0])}
	case 2*len(doubts) >= len(trials):
		return threshold.Result{Status: threshold.Inconclusive, Detail: fmt.Sprintf("%d of %s reached no verdict: %s", len(doubts), of, doubts[0])}
	case doubts != nil:
		return threshold.Result{Status: threshold.Pass, Detail: fmt.Sprintf("no finding in %s, of which %d reached no verdict", of, len(doubts))}
	}
	return threshold.Result{Status: threshold.Pass, Detail: "no finding in " + of}
}

// VirtualRuns is the least number of runs of a regression test in virtual time whose seed does not fix its history.
const VirtualRuns = 20

// regressionRuns returns how many runs all miss a finding with an estimated probability of 0.1%.
func (s *Space) regressionRuns(f *Finding) int {
	const missed, mostInRealTime = 0.001, 30
	if f.Deterministic {
		return 1
	}
	runs := runsFor(f.lowChance(), missed)
	if s.Virtual {
		return max(VirtualRuns, runs)
	}
	return min(mostInRealTime, runs)
}
