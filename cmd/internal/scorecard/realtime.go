package scorecard

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/analysis/stored"
	"nines/bench/scenario"
	"nines/cmd/internal/runner"
)

// A stuckStep is the step in which the virtual time of a system stopped.
type stuckStep struct {
	name string
	*runner.StuckError
}

func (r *scoreRun) noteStuck(system string, s *stuckStep) {
	r.show.Line("%s: %s. It will be measured in real time, which is much slower.", system, s.Summary)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stuck == nil {
		r.stuck = make(map[string]*stuckStep)
	}
	r.stuck[system] = s
}

func (r *scoreRun) stuckStepOf(system string) *stuckStep {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stuck[system]
}

// goOnInRealTime is like runSteps. It also repeats the steps that were completed in virtual time, so that a row has one clock.
func (r *scoreRun) goOnInRealTime(ctx context.Context, p systemPlan, stuck *stuckStep) bool {
	if r.stopped(ctx) {
		return false
	}
	if hasViolation(filepath.Join(r.dir, p.System)) { // real time might not show it again
		r.show.Line("%s had a consistency violation before that, so its results in virtual time are kept instead.", p.System)
		return false
	}
	again, err := p.inRealTime()
	if !r.completed(p.System, err) {
		return false
	}
	r.card.Rows[r.card.RowOf(p.System)].Planned = again.row().Planned // some steps exist only in virtual time
	if err := r.discardVirtual(p, stuck); !r.completed(p.System, err) {
		return false
	}
	delete(r.stuck, p.System)                                             // no other step is running
	again.Runs = slices.DeleteFunc(again.Runs, func(s plannedStep) bool { // those that the user has put in real time
		_, err := os.Stat(filepath.Join(r.dir, p.System, s.Name))
		return err == nil
	})
	var pending []runner.Pending
	for _, step := range again.Runs {
		pending = append(pending, step.pending())
	}
	r.show.Overall.Extend(runner.Estimate(pending...).Usual)
	r.show.Overall.Stage("scorecard: "+p.System+" in real time", runner.Estimate(pending...).Usual)
	return r.runSteps(ctx, again, r.output)
}

// hasViolation reports whether a trial of any step of a system has found one.
func hasViolation(systemDir string) bool {
	steps, _ := os.ReadDir(systemDir) // without steps, there is none
	return slices.ContainsFunc(steps, func(step os.DirEntry) bool { return violationsIn(filepath.Join(systemDir, step.Name())) != nil })
}

// violationsIn returns the trials of a step that have found a violation, even if the step has not ended.
func violationsIn(stepDir string) (all []analysis.Summary) {
	run, err := stored.Open(context.Background(), stepDir) // the answer must not depend on an interruption
	if err != nil {
		return nil
	}
	for _, s := range run.Summaries {
		if s.Verdict == analysis.VerdictIllegal {
			all = append(all, s)
		}
	}
	return all
}

// discardVirtual removes the steps of a system that ran in virtual time. It keeps the stuck one aside, and records why.
func (r *scoreRun) discardVirtual(p systemPlan, stuck *stuckStep) error {
	dir := filepath.Join(r.dir, p.System)
	kept := filepath.Join(dir, scorecard.StuckStep)
	if err := errors.Join(os.RemoveAll(kept), os.Rename(filepath.Join(dir, stuck.name), kept)); err != nil { // a slice may have got this far before
		return err
	}
	for _, step := range slices.Concat(p.Runs, p.others) {
		if step.Plan.Scenario.Time != scenario.Virtual {
			continue
		}
		if err := os.RemoveAll(filepath.Join(dir, step.Name)); err != nil {
			return err
		}
	}
	r.card.Rows[r.card.RowOf(p.System)].Stuck = stuck.Summary
	return r.writeCard()
}
