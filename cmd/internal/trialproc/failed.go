package trialproc

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/cmd/internal/exit"
	"nines/results"
)

// Discard removes what an interrupted trial left behind, and updates the manifest.
func Discard(dir string, p assembly.Trial) error {
	run, err := results.Open(dir)
	if err != nil {
		return err
	}
	files, err := run.Begin(p.Name, p.Label, p.Repeat)
	if err != nil {
		return err
	}
	return files.Discard(exit.ErrInterrupted.Error())
}

// A FailedTrial is a trial whose process crashed or could not be started.
type FailedTrial struct {
	assembly.Trial
	Cause      *ExitError
	Began      time.Time
	PartialDir string // the directory that it left behind, which may not exist
	Episode    int    // the last episode that it reported, 1-based, or 0
}

// Record writes a trial that holds the cause of the failure, the nodes' logs and the process's stderr.
func (f *FailedTrial) Record(dir string) error {
	x, err := assembly.Specify(f.Trial)
	if err != nil {
		return err
	}
	run, err := results.Open(dir)
	if err != nil {
		return err
	}
	logs, aside := filepath.Join(f.PartialDir, results.NodesDir), filepath.Join(dir, "."+results.NodesDir+"-"+f.Name)
	saved := f.PartialDir != "" && os.Rename(logs, aside) == nil // move the logs aside, or WriteTrial would delete them
	defer os.RemoveAll(aside)
	facts := x.Facts()
	facts.Started = f.Began
	facts.Failure, facts.Cut = f.Cause.Error(), true
	if f.Cause.NotStarted != "" {
		facts.FailureKind = results.Unavailable
	}
	if f.Cause.Stuck != nil {
		facts.FailureKind = results.Stuck
	}
	if !f.Cause.NeedsRealTime() { // a continuation would get stuck too
		facts.Episodes = RemainingEpisodes(facts.Episodes, f.Episode)
	}
	_, err = setup.WriteTrial(run, x.Entry(), x.Secrets, func(files *results.Trial) (_ trial.Result, err error) {
		if saved {
			err = os.Rename(aside, filepath.Join(files.Dir(), results.NodesDir))
		}
		if f.Cause.Stderr != "" {
			facts.Failure += " (see " + results.StacksFile + ")"
			err = errors.Join(err, writeStacks(files.Dir(), []byte(f.Cause.Stderr)))
		}
		if err != nil {
			err = fmt.Errorf("keep trial %s, which failed: %w", f.Name, err)
		}
		return trial.Result{Facts: facts}, err
	})
	return err
}
