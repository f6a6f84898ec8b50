package analyze

import (
	"cmp"
	"errors"
	"os"
	"sync/atomic"
	"time"

	"nines/analysis"
	"nines/analysis/report"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/redact"
	"nines/results"
)

// UnfinishedOutput is the results directory of an analysis while it is being written.
type UnfinishedOutput struct{ remove atomic.Pointer[func()] }

// Remove deletes what was written, unless it is complete. An interrupted analysis may still be running.
func (u *UnfinishedOutput) Remove() {
	if remove := u.remove.Load(); remove != nil {
		(*remove)()
	}
}

// report writes a results directory with the history as its only trial, and leaves nothing behind if it
// fails.
func (c *Request) report(in source) (run *results.Run, sum analysis.Summary, err error) {
	_, missing := os.Lstat(c.Out)
	f := &in.Facts
	m := results.Manifest{
		Name: f.System, Scenario: "# no scenario: the history was recorded before, and analysed by the command of this run\n",
		Command:  redact.Args(append([]string{"nines"}, os.Args[1:]...)),
		Versions: results.BuildVersions(), Machine: results.ThisMachine("."), Started: time.Now(),
		Trials: []results.Entry{{Trial: f.Trial, System: f.System, Repeat: f.Repeat, State: results.Planned}},
	}
	if run, err = results.Create(c.Out, m); err != nil {
		return nil, sum, exit.BadInput(err)
	}
	unfinished := cmp.Or(c.Unfinished, new(UnfinishedOutput))
	unfinished.remove.Store(new(func() {
		_ = os.RemoveAll(run.Path(results.TrialsDir))
		_ = os.Remove(run.Path(results.ManifestFile))
		_ = os.Remove(run.Path(results.ThresholdsFile))
		resultdir.RemoveReport(run)
		if missing != nil {
			_ = os.Remove(c.Out)
		}
	}))
	defer func() {
		if err != nil {
			unfinished.Remove()
		}
		unfinished.remove.Store(nil)
	}()
	dir, err := setup.WriteTrial(run, m.Trials[0], nil, func(files *results.Trial) (trial.Result, error) {
		err := errors.Join(in.each(files.Samples.Record), setup.WriteTxns(files, in.Txns))
		return trial.Result{Facts: *f, Faults: in.Faults, Events: in.Events}, err
	})
	if err != nil {
		return run, sum, err
	}
	if sum, err = analysis.Trial(dir, analysis.Options{Cutoff: c.Cutoff}); err != nil {
		return run, sum, err
	}
	if err := run.End(time.Now()); err != nil {
		return run, sum, err
	}
	c.Checks.EvaluateRecorded([]analysis.Summary{sum}, nil)
	c.Checks.Record(run.Dir(), true)
	_, err = resultdir.WriteReport(run, []analysis.Summary{sum}, report.Other{})
	return run, sum, err
}
