package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"nines/analysis"
	"nines/bench/explore"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/trial"
	"nines/results"
)

// Warn prints a warning. Package testing shows the log of a passing test, or of a parent benchmark, only with -v.
func Warn(text string) { fmt.Println("Warning:", text) }

// runNext runs the trial with the next seed, and analyzes it. It returns an error if the trial does not
// count as evidence. It keeps the files of such a trial, and of every trial if artifacts names a directory.
func (c *benchCase) runNext(ctx context.Context, crashes *crashWatch, artifacts string) (s analysis.Summary, err error) {
	c.done++
	t := c.first
	t.Repeat, t.Name = c.done, fmt.Sprintf("%s-%d", t.Label, c.done)
	x, err := c.systems.Specify(t)
	if err != nil {
		return s, err
	}
	dir, err := os.MkdirTemp(artifacts, "nines-"+t.Name+"-")
	if err != nil {
		return s, err
	}
	schedule := scheduleOf(x)
	if err = crashes.note(c.name + "\n" + schedule); err == nil {
		s, err = recordAndAnalyze(ctx, x, dir)
	}
	switch {
	case err != nil:
		return s, errors.Join(fmt.Errorf("%w\n%s", err, schedule), os.RemoveAll(dir))
	case s.NoEvidence() != "":
		return s, fmt.Errorf("seed %d: %s\n%s", x.Seed, whyExcluded(&s), reportLine(dir, &s))
	case artifacts != "":
		return s, writeReport(dir, &s)
	}
	return s, os.RemoveAll(dir)
}

// scheduleOf returns the seed and the faults of a trial.
func scheduleOf(x *setup.Spec) string {
	var text strings.Builder
	fmt.Fprintf(&text, "seed: %d\n", x.Seed)
	sets, _ := x.Scenario.Sets() // a scenario that was parsed can be written
	for _, set := range sets {
		if strings.HasPrefix(set.Path, "faults") {
			text.WriteString(set.Path + ": " + set.Value + "\n")
		}
	}
	return text.String()
}

// recordAndAnalyze runs a trial as the only one of a new results directory.
func recordAndAnalyze(ctx context.Context, x *setup.Spec, dir string) (analysis.Summary, error) {
	finished, err := x.WriteAlone(dir, nil, func(files *results.Trial) (trial.Result, error) {
		return setup.RunInto(files, x, func(cfg trial.Config) (trial.Result, error) { return runTrial(ctx, x, cfg) })
	})
	if err != nil {
		return analysis.Summary{}, err
	}
	return analysis.Trial(finished, analysis.Options{})
}

// runTrial runs the cluster under its load and faults, in real or in virtual time.
func runTrial(ctx context.Context, x *setup.Spec, cfg trial.Config) (trial.Result, error) {
	if !x.Virtual() {
		return runInRealTime(ctx, x, cfg)
	}
	bubble := virtualtime.Bubble{Timeout: virtualtime.DefaultTimeout, FullTimeout: true}
	if x.IsService() { // it was not written for virtual time, so a hang is likely
		bubble = virtualtime.Bubble{Timeout: explore.HangTimeout, Today: true}
	}
	return bubble.Run(cfg)
}

// whyExcluded explains why a trial does not count as evidence.
func whyExcluded(s *analysis.Summary) string {
	switch {
	case s.Verdict == analysis.VerdictIllegal:
		return describeViolations(s.Checks)
	case s.Facts.Failure != "":
		return "the trial failed: " + s.Facts.Failure
	case !s.Valid:
		return fmt.Sprintf("the trial is invalid: %v", s.DescribeChecks(func(g analysis.Gate) bool { return !g.Pass }))
	default:
		return s.NoEvidence() + ": " + s.WhyVerdict()
	}
}
