package runner

import (
	"context"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/exit"
	"nines/results"
)

// restartReasons returns the validity checks for which a trial is to be run again, or nil. Only a
// flaw before the first fault counts, so that a restart cannot select for a good failover. In virtual
// time a second attempt would fail in the same way.
func restartReasons(p assembly.Trial, s *analysis.Summary) (checks []string) {
	if f := &s.Facts; !p.Scenario.RestartInvalid || f.Restarted != nil || f.Virtual || f.Interrupted != nil || f.Regression != nil {
		return nil
	}
	for _, g := range s.InvalidBeforeFaults() {
		checks = append(checks, g.Name)
	}
	return checks
}

// mayRepeat reports whether another attempt may replace an invalid one. If not, it says why.
func (h *LockedRun) mayRepeat(j *job, s analysis.Summary) bool {
	all := []analysis.Summary{s}
	o := attempt.Of(all, true, exit.OfTrials(all), h.checks.Breaches(h.Run.Dir(), all))
	if failures := o.Failures(); failures != "" {
		j.stage.Display.LineOnce("%s: invalid, but not repeated, because it has %s", j.stage.Title, failures)
		return false
	}
	return true
}

// runWithRestart runs a trial, and runs it once more if the scenario allows that and the trial was
// invalid before its first fault.
func (h *LockedRun) runWithRestart(ctx context.Context, j *job) (analysis.Summary, error) {
	sum, err := h.runTrial(ctx, j)
	checks := restartReasons(j.Trial, &sum)
	if err != nil || checks == nil || ctx.Err() != nil || !h.mayRepeat(j, sum) {
		return sum, err
	}
	j.stage.Display.Line("%s: invalid before its first fault (%s); restarting it once", j.stage.Title, results.CheckFlaws(checks))
	if err := h.Run.Restart(j.Name, checks); err != nil {
		return analysis.Summary{}, err
	}
	return h.runTrial(ctx, j)
}
