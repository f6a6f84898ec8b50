package trialproc

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/trial"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// watched is a trial of the null system in virtual time, under a watchdog.
type watched struct {
	realTime
	cfg     trial.Config
	samples clitest.Samples
	cluster bench.Cluster
}

func guard(t *testing.T, settings string) *watched {
	t.Helper()
	s := clitest.Scenario(t, "{systems: [{system: null"+settings+"}], duration: 2s, warmup: 0s, load: {rate: 1000, abandon: 1s}}")
	x, err := assembly.Specify(assembly.Plan(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	w := &watched{timeout: steadily(time.Minute), grace: 5 * time.Second, dir: t.TempDir()}
	cfg, logs, err := x.Config(w.dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := logs.Close(); err != nil {
		t.Fatal(err)
	}
	start := cfg.Start
	cfg.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		var err error
		w.cluster, err = start(ctx, report)
		return w.cluster, err
	}
	cfg.Pacer = bench.Sleeping
	cfg.Progress = func(trial.Phase) {}
	cfg.Recorder = &w.samples
	w.cfg = cfg
	return w
}

// steadily returns the same hang timeout for every phase.
func steadily(d time.Duration) func(trial.Phase) time.Duration {
	return func(trial.Phase) time.Duration { return d }
}

// stacks returns the stack traces that the watchdog saved.
func (w *watched) stacks() string {
	b, _ := os.ReadFile(filepath.Join(w.dir, results.StacksFile))
	return string(b)
}

func TestWatchdogIgnoresProgressingTrial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := guard(t, "")
		w.timeout = steadily(1100 * time.Millisecond) // half the trial's duration, so the trial survives only if progress resets the timer
		r, err := w.guard(t.Context(), w.cfg)
		if err != nil || r.Facts.Failure != "" || r.Facts.Cut || r.Facts.Offered == 0 || w.stacks() != "" {
			t.Errorf("%v: %+v", err, r.Facts)
		}
	})
}

// TestHungTrialIsAbandoned checks that clients that ignore cancellation are abandoned, that the recorded data is
// kept, and that recording stops. This must also hold for a one-hour trial that keeps dropping
// operations.
func TestHungTrialIsAbandoned(t *testing.T) {
	messages := golden.Open(t)
	for _, lasts := range []time.Duration{2 * time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			w := guard(t, ", hangs: 1500ms")
			w.cfg.Facts.Duration = lasts
			began := time.Now()
			r, err := w.guard(t.Context(), w.cfg)
			if took := time.Since(began); err != nil || took < 66*time.Second || took > 67*time.Second {
				t.Errorf("%v after %v", err, took)
			}
			if !strings.Contains(r.Facts.Failure, string(trial.Measuring)) || !r.Facts.Cut || r.Facts.Trial != "null-1" || len(r.Facts.Nodes) != 3 {
				t.Errorf("%+v", r.Facts)
			}
			messages.Check(t, "failure", r.Facts.Failure)
			if s := w.stacks(); !strings.Contains(s, "null.(*client).Do") || !strings.Contains(s, "goroutine ") {
				t.Errorf("the stacks do not show who hangs:\n%.1000s", s)
			}
			kept := w.samples.Len()
			if kept < 1000 {
				t.Errorf("%d samples, want those of the first second and a half", kept)
			}
			if err := w.cluster.Close(); err != nil { // unblocks the clients
				t.Error(err)
			}
			synctest.Wait()
			if late := w.samples.Len() - kept; late != 0 {
				t.Errorf("%d samples were recorded after the end", late)
			}
		})
	}
}

// TestHungUntilCancelled checks that a hung trial that responds to cancellation keeps all its data.
func TestHungUntilCancelled(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		w := guard(t, "")
		w.cfg.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
			report(time.Now(), bench.Event{Kind: bench.EventLeader})
			<-ctx.Done()
			return nil, ctx.Err()
		}
		r, err := w.guard(t.Context(), w.cfg)
		if err != nil || r.Facts.Failure == "" || r.Facts.Cut || len(r.Events) != 1 {
			t.Errorf("%v: %+v", err, r)
		}
		messages.Check(t, "failure", r.Facts.Failure)
		if !strings.Contains(w.stacks(), "TestHungUntilCancelled") {
			t.Errorf("no stacks: %s", w.stacks())
		}
	})
}

// TestCanceledTrialIsDiscarded checks that a canceled trial either ends or is abandoned, and that nothing of it is
// kept.
func TestCanceledTrialIsDiscarded(t *testing.T) {
	for settings, within := range map[string]time.Duration{"": time.Second, ", hangs: 500ms": 6 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			w := guard(t, settings)
			ctx, cancel := context.WithCancelCause(t.Context())
			time.AfterFunc(time.Second, func() { cancel(exit.ErrInterrupted) })
			began := time.Now()
			if _, err := w.guard(ctx, w.cfg); !errors.Is(err, exit.ErrInterrupted) || time.Since(began) > within+100*time.Millisecond {
				t.Errorf("%q: %v after %v", settings, err, time.Since(began))
			}
			if err := w.cluster.Close(); err != nil {
				t.Error(err)
			}
			if w.stacks() != "" {
				t.Error("stacks of a trial that did not hang")
			}
		})
	}
}

func TestStacksOfARecoveredPanic(t *testing.T) {
	dir := t.TempDir()
	all := "load: panic in a session: no\ngoroutine 7 [running]:\nmain.main()"
	f := results.Facts{Failure: all}
	err := moveStackToFile(&f, dir)
	b, readErr := os.ReadFile(filepath.Join(dir, results.StacksFile))
	if err != nil || readErr != nil || string(b) != all {
		t.Errorf("%v, %v: %q", err, readErr, b)
	}
	if !strings.HasPrefix(f.Failure, "load: panic in a session: no") || !strings.Contains(f.Failure, results.StacksFile) || strings.Contains(f.Failure, "\n") {
		t.Errorf("%q, want the first line and the name of the file", f.Failure)
	}
	golden.Open(t).Check(t, "failure", f.Failure)
	f.Failure = "no leader\nand no follower"
	if err := moveStackToFile(&f, dir+"/none"); err != nil || f.Failure != "no leader\nand no follower" {
		t.Errorf("%v: %q", err, f.Failure)
	}
}

// TestHangTimeout checks the hang timeout of each phase. It derives from the default timeouts: 10 s for a
// request, 30 s to settle, and a minute to heal.
func TestHangTimeout(t *testing.T) {
	for settings, between := range map[string]time.Duration{
		"":                                20 * time.Millisecond, // 100 probes per second to each node
		"duration: 1h":                    20 * time.Millisecond,
		"duration: 1h, probes: {rate: 2}": time.Second,
		"probes: {rate: 0}, load: {arrivals: closed, sessions: 4}":                                                                 10 * time.Second,
		"probes: {rate: 0}, load: {arrivals: constant, rate: 2}":                                                                   4 * 500 * time.Millisecond,
		"probes: {rate: 0}, load: {arrivals: constant, schedule: [{at: 0s, rate: 100}, {at: 4s, rate: 0}]}, nodes: 1":              2 * 16 * time.Second,
		"probes: {rate: 0}, load: {arrivals: poisson, schedule: [{at: 0s, rate: 1000}, {at: 4s, rate: 0}, {at: 11s, rate: 1000}]}": 4 * 7 * time.Second,
	} {
		x, err := assembly.Specify(assembly.Plan(clitest.Scenario(t, "{systems: [null], "+settings+"}"))[0])
		if err != nil {
			t.Fatal(err)
		}
		timeoutOf := hangTimeout(x)
		for phase, want := range map[trial.Phase]time.Duration{
			trial.Starting: 5 * time.Minute, trial.Preloading: 100 * time.Second, trial.Measuring: 100*time.Second + between,
			trial.Settling: 100 * time.Second, trial.Reading: 100 * time.Second,
		} {
			if got := timeoutOf(phase); got < want || got > want+25*time.Millisecond {
				t.Errorf("%s: %s: %v, want %v", settings, phase, got, want)
			}
		}
	}
	x, err := assembly.Specify(assembly.Plan(clitest.Scenario(t, "{systems: [null], load: {deadline: 1ms, abandon: 2ms}, settle: 1ms}"))[0])
	if err != nil {
		t.Fatal(err)
	}
	if got := hangTimeout(x)(trial.Measuring); got < time.Minute {
		t.Errorf("%v: a machine that stalls for half a minute would do", got)
	}
}
