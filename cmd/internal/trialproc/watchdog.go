package trialproc

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"sync"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/run/watchdog"
	"nines/bench/trial"
	"nines/internal/stacks"
	"nines/results"
)

// realTime runs a trial in real time, and saves the goroutine stacks if it hangs.
type realTime struct {
	timeout func(trial.Phase) time.Duration // how long a phase may make no progress
	grace   time.Duration                   // how long a cancelled trial may take to return
	dir     string                          // the trial's directory

	stopEarly <-chan struct{} // closed to end the measured period early
	shared    bool            // other trials may run at the same time
}

// run implements [timeMode] for real time.
func (w *realTime) run(ctx context.Context, cfg trial.Config, files *results.Trial) (trial.Result, error) {
	w.dir, cfg.Enough = files.Dir(), w.stopEarly
	if w.shared {
		defer noteConcurrent(files)()
	}
	return w.guard(ctx, cfg)
}

// noteConcurrent records which other trials are running, until end is called. It polls once per second,
// which no trial is short enough to escape.
func noteConcurrent(files *results.Trial) (end func()) {
	var looking sync.WaitGroup
	stop := make(chan struct{})
	looking.Go(func() {
		for over := false; !over; {
			files.NoteConcurrent()
			select {
			case <-stop:
				over = true
			case <-time.After(time.Second):
			}
		}
		files.NoteConcurrent()
	})
	return func() {
		close(stop)
		looking.Wait()
	}
}

// hangTimeout returns how long a trial may make no progress in each phase.
func hangTimeout(x *assembly.Spec) func(trial.Phase) time.Duration {
	return watchdog.Timeouts(&x.Spec, !x.Host().Virtual)
}

// guard runs the trial under a watchdog.
func (w *realTime) guard(ctx context.Context, cfg trial.Config) (trial.Result, error) {
	return watchdog.Watchdog{Timeout: w.timeout, Grace: w.grace, Stacks: w.saveStacks}.Run(ctx, cfg)
}

func (w *realTime) saveStacks() (where string, err error) {
	dump := bytes.NewBufferString(stacks.Distinct(stacks.All()) + "\n\nAll goroutines:\n")
	if err := pprof.Lookup("goroutine").WriteTo(dump, 2); err != nil {
		return "", fmt.Errorf("dump the stacks of a trial that hangs: %w", err)
	}
	return "the goroutine stacks are in " + results.StacksFile, writeStacks(w.dir, dump.Bytes())
}

// writeStacks saves goroutine stacks in a trial's directory.
func writeStacks(dir string, stacks []byte) error {
	if err := os.WriteFile(filepath.Join(dir, results.StacksFile), stacks, 0o644); err != nil {
		return fmt.Errorf("save the stacks of a trial that failed: %w", err)
	}
	return nil
}
