package thresholdreport

import (
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/threshold"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// Defer makes the checks those of a slice, whose trials cannot decide a threshold. Call it before [Checks.Prepare].
func (c *Checks) Defer() {
	if c != nil {
		c.deferred = true
	}
}

func appendNew(all, more []string) []string {
	for _, text := range more {
		if !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// deferredCases returns a skipped test case for each threshold of a slice.
func (c *Checks) deferredCases() (cases []testCase) {
	var texts []string
	for _, r := range c.runs {
		for _, t := range r.checks {
			texts = appendNew(texts, []string{t.String()})
		}
	}
	for _, text := range texts {
		cases = append(cases, testCase{Name: text, Skipped: newMessage("not evaluated for one slice: nines merge evaluates it")})
	}
	return cases
}

// Breaches returns the thresholds of the prepared run in dir that some of its trials breach by themselves. It also
// does so for a slice, and may be called concurrently.
func (c *Checks) Breaches(dir string, trials []analysis.Summary) (b attempt.Breaches) {
	if c == nil || len(trials) == 0 {
		return b
	}
	fails := func(r threshold.Result) bool { return r.Status == threshold.Fail }
	for _, r := range c.runs {
		if r.name != filepath.Base(dir) && len(c.runs) > 1 {
			continue
		}
		for _, t := range r.checks {
			switch {
			case t.Baseline && r.baseline.Trials == nil: // a slice need not have it
			case !slices.ContainsFunc(t.Evaluate(trials, r.baseline.Summaries()), fails):
			case t.Pools():
				b.Pooled = append(b.Pooled, t.String())
			default:
				b.Certain = append(b.Certain, t.String())
			}
		}
	}
	return b
}

// Doubt applies [threshold.Result.Doubt] to the results so far of a run, if it has gaps.
func (c *Checks) Doubt(run *results.Run) {
	if m := run.Manifest(); c != nil && m.Gaps != nil {
		c.doubt("the run is incomplete: "+m.DescribeGaps(), func(r *Result) bool { return r.Run == "" || r.Run == filepath.Base(run.Dir()) })
	}
}

// doubt applies [threshold.Result.Doubt] to the affected results, unless why is empty.
func (c *Checks) doubt(why string, affected func(*Result) bool) {
	for i := range c.results {
		if r := &c.results[i]; why != "" && affected(r) {
			r.Doubt(why)
		}
	}
}

func everyResult(*Result) bool { return true }

// doubtBaseline makes the comparisons of the named run with its baseline inconclusive, if that is incomplete.
func (c *Checks) doubtBaseline(name string, baseline *compare.Run) {
	c.doubt(resultdir.WhyPartial(baseline), func(r *Result) bool { return r.Run == name && r.UsesBaseline })
}

// EvaluateCompared is [Checks.EvaluateRecorded] for two runs, either of which may be a slice or have gaps.
func (c *Checks) EvaluateCompared(run, baseline *compare.Run) []Result {
	if c == nil {
		return nil
	}
	c.EvaluateRecorded(run.Summaries(), baseline.Summaries())
	c.doubt(resultdir.WhyPartial(run), everyResult)
	c.doubtBaseline("", baseline)
	return c.results
}
