package scorecard

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/stored"
	"nines/bench/run/assembly"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/results"
)

// remaining returns what the earlier attempts at a slice have left to do of its groups, and sets aside what cannot be continued.
func (r *scoreRun) remaining(ctx context.Context, plans []systemPlan, groups []*group) (left []systemPlan, err error) {
	plans = slices.Clone(plans)
	for i, p := range plans {
		if r.card.Rows[i].Stuck != "" && p.inRealTime != nil {
			if plans[i], err = p.inRealTime(); err != nil {
				return nil, err
			}
		}
	}
	var todo []*group
	for _, g := range groups {
		dirOf := func(step stepID) string { return filepath.Join(r.dir, plans[step.plan].System, step.name) }
		for _, step := range g.steps {
			if err := restartRounds(ctx, dirOf(step)); err != nil {
				return nil, err
			}
		}
		steps := slices.DeleteFunc(slices.Clone(g.steps), func(step stepID) bool { return hasEnded(dirOf(step)) })
		if g.forSpeed && len(steps) > 0 { // the systems are compared at one time and on one machine
			steps = g.steps
		}
		for _, step := range steps {
			if explore.IsDir(dirOf(step)) { // a search always continues, and keeps its findings
				continue
			}
			if g.forSpeed || !runner.CanResume(dirOf(step), assembly.OutsideOf(g.pending[0].Scenario)...) {
				if err := setAside(ctx, dirOf(step)); err != nil {
					return nil, err
				}
			}
		}
		todo = append(todo, &group{steps: steps})
	}
	left = restrict(plans, todo)
	return left, estimate(left)
}

// hasEnded reports whether a step has ended, and still has its results.
func hasEnded(stepDir string) bool {
	run, err := stored.Open(context.Background(), stepDir)
	if err != nil {
		return false
	}
	m := run.Manifest()
	return m.Ended != nil && m.Damage() == nil
}

// replacedDir is where the directory of a system keeps the steps that were run again.
const replacedDir = "replaced"

// setAside makes room for a step that will be run again, unless the scorecard could then lose a violation or a lost
// write. In virtual time, the same seeds are likely to show it again. What a damaged trial showed is unknown.
func setAside(ctx context.Context, stepDir string) error {
	run, trials, err := openStep(ctx, stepDir)
	if err != nil {
		return err
	}
	if run != nil {
		if m := run.Manifest(); m.Damage() != nil {
			return exit.BadInput(fmt.Errorf("%s must be run again from its start, but %w, and may have had a failure: "+
				"restore the files, or move the directory elsewhere", stepDir, m.Damage()))
		}
	}
	trials = slices.DeleteFunc(trials, func(s analysis.Summary) bool { return s.Facts.Virtual })
	if failures := attempt.Of(trials, false, exit.OfTrials(trials), attempt.Breaches{}).Failures(); failures != "" {
		return exit.BadInput(fmt.Errorf("%s must be run again from its start, but has %s that might not recur: "+
			"run the slice with a new --out, and give both directories to nines merge", stepDir, failures))
	}
	if !resultdir.IsFile(filepath.Join(stepDir, results.ManifestFile)) { // it has no results
		return os.RemoveAll(stepDir)
	}
	kept := filepath.Join(filepath.Dir(stepDir), replacedDir)
	if err := os.MkdirAll(kept, 0o755); err != nil {
		return err
	}
	return os.Rename(stepDir, resultdir.UnusedName(filepath.Join(kept, filepath.Base(stepDir))))
}
