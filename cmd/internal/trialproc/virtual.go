package trialproc

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"testing"
	"time"

	"nines/bench/run/virtualtime"
	"nines/bench/trial"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/results"
)

// A timeMode runs a trial in real or in virtual time.
type timeMode interface {
	run(ctx context.Context, cfg trial.Config, files *results.Trial) (trial.Result, error)
}

// asTest runs work as a test and exits with its code, because only a test can create a synctest bubble.
// It exits before package testing can print to stdout, which the parent parses.
func asTest(work func(t *testing.T) (exit int)) {
	os.Args = os.Args[:1] // package testing reads its own flags
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{
		Name: "trial",
		F:    func(t *testing.T) { os.Exit(work(t)) },
	}}, nil, nil)
}

// virtual runs a trial in a synctest bubble. From outside the bubble it ends the process if the trial is
// stuck or the run is interrupted.
type virtual struct {
	t    *testing.T
	tell *progressReporter
	// stuck is how long the bubble may make no progress, in real time.
	stuck time.Duration
}

// run implements [timeMode].
func (v *virtual) run(ctx context.Context, cfg trial.Config, files *results.Trial) (trial.Result, error) {
	goOn := context.AfterFunc(ctx, func() {
		err := files.Discard(context.Cause(ctx).Error())
		os.Exit(exit.Report(errors.Join(exit.ErrInterrupted, err), os.Stderr))
	})
	bubble := virtualtime.Bubble{T: v.t, Timeout: v.stuck, Stuck: exitWhenStuck(v.tell.stuck), Follow: v.tell.follow}
	result, err := bubble.Run(cfg)
	if !goOn() {
		select {} // the process is about to exit, and the trial is discarded
	}
	return result, err
}

// exitWhenStuck returns a function that tells the parent, prints the relevant goroutine stacks and then all of them, and
// ends the process. The parent saves the beginning and the end of that output.
func exitWhenStuck(tell func(*console.Stuck)) func(error) {
	return func(err error) {
		if stuck, ok := errors.AsType[*virtualtime.StuckError](err); ok {
			tell(&console.Stuck{Summary: stuck.Summary(), NeedsRealTime: stuck.NeedsRealTime()})
			fmt.Fprintf(os.Stderr, "%s\n\nAll goroutines:\n", stuck.Cause)
			stuck.Cause = ""
		}
		_ = pprof.Lookup("goroutine").WriteTo(os.Stderr, 2)
		os.Exit(exit.Report(err, os.Stderr))
	}
}
