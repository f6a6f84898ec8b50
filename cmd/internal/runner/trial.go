package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"nines/analysis"
	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/trialproc"
)

// runTrial runs a trial in a child process and analyses it.
func (h *LockedRun) runTrial(ctx context.Context, j *job) (analysis.Summary, error) {
	if err := h.runChild(ctx, j); err != nil {
		return analysis.Summary{}, err
	}
	j.stage.Analysing()
	sum, err := analyse(ctx, h.Run.Dir(), j.Trial)
	if left := sum.Facts.Notes["keys left"]; left != "" {
		j.stage.Display.Line("%s", left)
	}
	return sum, err
}

// RunAlone is runTrial for a trial that is not in a queue.
func (h *LockedRun) RunAlone(ctx context.Context, _ string, p assembly.Trial, show *console.TrialProgress) (analysis.Summary, error) {
	return h.runTrial(ctx, &job{Trial: p, stage: show})
}

// analyse returns the summary of a completed trial.
func analyse(ctx context.Context, dir string, p assembly.Trial) (sum analysis.Summary, err error) {
	trial := resultdir.TrialPath(dir, p.Name)
	if p.Scenario.IsRegression() {
		err = explore.RecordRegression(trial, p.Scenario)
	}
	if err == nil {
		sum, err = resultdir.Summarize(ctx, trial)
	}
	if err != nil {
		return sum, fmt.Errorf("analyse trial %s: %w", p.Name, err)
	}
	return sum, nil
}

// runChild runs a trial in a child process. Unless it returns an error, the trial's directory exists
// afterwards, even if the child crashed.
func (h *LockedRun) runChild(ctx context.Context, j *job) error {
	dir, p, show := h.Run.Dir(), j.Trial, j.stage
	if p.Scenario.Disk.Kind == scenario.Files && !p.Virtual() && !j.shared {
		// Flush what the compiler or the previous trial wrote, so that the first fsyncs of this trial do
		// not wait for it. Beside other trials, that would delay their fsyncs instead.
		syncDisks()
	}
	began := time.Now()
	c := trialproc.Child{OnMessage: show.Update, Watch: show.Display.Watched(), Shared: j.shared, Lock: h.lock, KeepPartial: show.Position.Only && !p.Virtual()}
	if err := pointAtCluster(ctx, &c, h.Target, p, show.Display); err != nil {
		return err
	}
	if err := assembly.FindApplication(p); err != nil {
		return exit.BadInput(err)
	}
	if j.prepared != nil {
		c.PrepareLike(j.prepared)
	} else if err := c.Prepare(ctx, p, show.Display.Line); err != nil {
		if alone := len(p.Scenario.Systems) == 1; alone || ctx.Err() != nil {
			return err
		}
		f := trialproc.FailedTrial{Trial: p, Cause: &trialproc.ExitError{NotStarted: "n/a here: " + err.Error()}, Began: began}
		return f.Record(dir)
	}
	err := c.Run(ctx, dir, p.Name)
	j.stuck = c.Last.Stuck
	if _, missing := os.Stat(resultdir.TrialPath(dir, p.Name)); missing == nil {
		return nil
	}
	if err == nil {
		err = &trialproc.ExitError{Status: "no error, but it recorded no trial"}
	}
	if dead := (*trialproc.ExitError)(nil); errors.As(err, &dead) {
		f := trialproc.FailedTrial{Trial: p, Cause: dead, Began: began, PartialDir: c.Last.Dir, Episode: c.Last.Episode}
		return f.Record(dir)
	}
	if _, missing := os.Stat(c.Last.Dir); missing == nil { // the child could not clean up
		err = errors.Join(err, trialproc.Discard(dir, p))
	}
	return err
}
