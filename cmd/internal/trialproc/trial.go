package trialproc

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/refusal"
	"nines/adapters/server"
	"nines/analysis/stored"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/trial"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/console"
	"nines/cmd/internal/contact"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/resultdir"
	"nines/internal/redact"
	"nines/results"
	"nines/workloads/election"
)

// Request holds the arguments with which [Child.Run] starts the process of a trial.
type Request struct {
	Dir, Name string
	Watch     bool // also send the live view
	Shared    bool // record the trials that run at the same time
	Secrets   bool // the first line of standard input has the secrets of the scenario
	Check     bool // run the steps of nines check instead of the trial
}

// Run runs the trial in this process.
func (c *Request) Run(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer, outside assembly.Outside, elect election.Elector) error {
	debug.SetGCPercent(stored.GCPercent)
	signal.Ignore(syscall.SIGPIPE) // clean up even if the parent is gone
	defer kubetarget.RemoveIfOrphaned(os.Getenv)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	secrets, in := redact.FromContext(ctx), bufio.NewReader(stdin)
	if c.Secrets {
		line, err := in.ReadBytes('\n')
		if err := cmp.Or(err, secrets.Decode(line)); err != nil {
			return fmt.Errorf("read the secrets of the run: %w", err)
		}
	}
	enough := make(chan struct{})
	go func() { // ends with the process, because a read cannot be cancelled
		if n, _ := in.Read(make([]byte, 1)); n > 0 {
			close(enough)
		}
		_, _ = io.Copy(io.Discard, in)
		cancel(exit.ErrInterrupted)
	}()
	run, err := results.Open(c.Dir)
	if err != nil {
		return err
	}
	p, err := resultdir.Recall(run, c.Name, secrets, outside...)
	if err != nil {
		return err
	}
	x, err := assembly.Specify(p)
	if err != nil {
		return err
	}
	x.Hire, x.Elect, x.Secrets = startAgent, elect, secrets
	if x.Ready.Start == nil {
		if x.Ready.Start, err = startServer(ctx, x); err != nil {
			return err
		}
	}
	if c.Check {
		return check(ctx, x, c.Dir, stdout)
	}
	tell := newProgressReporter(stdout)
	tell.watched = c.Watch
	defer tell.stop()
	if p.Virtual() {
		runtime.GOMAXPROCS(1)      // trials in virtual time run in parallel, on one CPU each
		capacity.PaceCollector(25) // a collection takes no virtual time
		asTest(func(test *testing.T) int {
			err := stopIfUnwritable(tell, record(ctx, run, x, tell, &virtual{t: test, tell: tell, stuck: virtualtime.DefaultTimeout}))
			tell.stop()
			return exit.Report(err, stderr)
		})
	}
	return stopIfUnwritable(tell, record(ctx, run, x, tell, &realTime{timeout: hangTimeout(x), grace: GracePeriod, stopEarly: enough, shared: c.Shared}))
}

// stopIfUnwritable tells the parent to stop the run after an error that every trial would meet.
func stopIfUnwritable(tell *progressReporter, err error) error {
	if refused := new(refusal.Error); errors.As(err, &refused) {
		tell.stopRun(refused)
	} else if broken, ok := errors.AsType[*server.ApplicationError](err); ok {
		tell.send(func(m *console.TrialStatus) { m.Stop = broken.Error() + "\n  see docs/guides/test-your-application.md" })
	} else if errors.As(err, new(*projectError)) || exit.IsUnwritable(err) || footprint.Stopped(err) || errors.Is(err, contact.ErrDown) {
		tell.stopRun(err)
	}
	return err
}

// record runs the trial and writes its directory. If it returns an error, it leaves nothing behind.
func record(ctx context.Context, in *results.Run, x *assembly.Spec, tell *progressReporter, by timeMode) error {
	_, err := setup.WriteTrial(in, x.Entry(), x.Secrets, func(files *results.Trial) (result trial.Result, err error) {
		tell.dir(files.Dir())
		profiled, err := profile(files.Dir())
		if err != nil {
			return result, err
		}
		if x.Host().Simulated {
			result, err = simulate(x, files)
		} else {
			run := func(cfg trial.Config) (trial.Result, error) { return runCluster(ctx, x, cfg, files, tell, by) }
			result, err = setup.RunInto(files, x, run)
		}
		if err := cmp.Or(err, profiled()); err != nil {
			return result, err
		}
		f := &result.Facts
		credentials.MaskRecord(x.Secrets, f, result.Faults, result.Events)
		if f.Failure != "" && !faultUnsupported(result.Faults) {
			f.Episodes = RemainingEpisodes(f.Episodes, tell.at())
		}
		err = moveStackToFile(f, files.Dir())
		return result, err
	})
	return err
}

// faultUnsupported reports whether the last fault could not be injected, in which case a fresh cluster
// could not run the remaining episodes either.
func faultUnsupported(faults []bench.Interval) bool {
	return len(faults) > 0 && faults[len(faults)-1].NA != ""
}

// longestDeferral is the longest trial whose samples are compressed after the measurement, where that takes
// no CPU time from the system. A longer trial could need gigabytes until then, and minutes to stop.
const longestDeferral = time.Minute

// runCluster runs the trial with its safeguards, and reports its progress.
func runCluster(ctx context.Context, x *assembly.Spec, cfg trial.Config, files *results.Trial, tell *progressReporter, by timeMode) (trial.Result, error) {
	if f := &cfg.Facts; !f.Virtual && f.Duration <= longestDeferral {
		if err := files.Samples.DeferCompression(); err != nil {
			return trial.Result{}, err
		}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	cfg.Continued = !x.Scenario.IsRegression() // a finding may need all of its episodes on one cluster
	cfg.Start = stopOnDiskFull(cfg.Start, files.Dir(), cancel)
	cfg.Start = announceReservation(guardWrites(ctx, x, cfg.Start, cancel), tell.print)
	if start := cfg.StartApplication; start != nil && x.Repeat == 1 && x.Part == 1 { // later, a failed start is only a failed trial
		cfg.StartApplication = func(ctx context.Context, c bench.Cluster) (trial.Application, error) {
			app, err := start(ctx, c)
			if broken, ok := errors.AsType[*server.ApplicationError](err); ok {
				cancel(&server.ApplicationError{Err: errors.New(x.Secrets.Message(broken.Err.Error()))})
			}
			return app, err
		}
	}
	if x.Repeat == 1 && x.Part == 1 && !x.Scenario.IsRegression() {
		cfg.Start = stopIfProjectFails(cfg.Start, cancel)
	}
	cfg.Recorder = bench.Tee(cfg.Recorder, &tell.live)
	cfg.Progress, cfg.Episode = tell.phase, tell.episode
	reportOutages(ctx, x, &cfg, func(line string) { tell.print(x.Secrets.Message(line)) })
	if tell.watched {
		tell.watch(&cfg)
	}
	cfg.Began = func(c bench.Cluster, base time.Time) {
		tell.setBase(base)
		setup.TellBase(c, base)
	}
	result, err := by.run(ctx, cfg, files)
	if result.Facts.Started.IsZero() { // the watchdog abandoned the trial
		result.Facts.Started = tell.started()
	}
	return result, cmp.Or(err, failedForSpace(result.Facts.Failure))
}

// moveStackToFile moves the stack trace of a recovered panic from the failure message into a file.
func moveStackToFile(f *results.Facts, dir string) error {
	reason, _, found := strings.Cut(f.Failure, "\ngoroutine ")
	if !found {
		return nil
	}
	err := writeStacks(dir, []byte(f.Failure))
	f.Failure = reason + " (see " + results.StacksFile + ")"
	return err
}

// RemainingEpisodes records how many episodes a failed trial leaves to a continuation. at is the 1-based
// episode in which it failed, or 0 before the first. At least one episode counts as used, so that
// continuations eventually end.
func RemainingEpisodes(e *results.Episodes, at int) *results.Episodes {
	if e == nil {
		return nil
	}
	short := *e
	short.Left = max(0, e.Planned-max(at, e.First+1))
	return &short
}
