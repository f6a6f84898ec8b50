// Package thresholdreport applies thresholds to the results of a command, and reports them on the terminal, in
// the exit code and as JUnit XML.
package thresholdreport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/stored"
	"nines/analysis/threshold"
	"nines/bench/explore"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/redact"
	"nines/results"
)

// Options are the flags of a command that concern thresholds.
type Options struct {
	Command    string // such as "nines run"
	Thresholds []string
	Baseline   string // results directory of the baseline run
	JUnit      string // path of the JUnit XML file
	Out        string // the results directory that the command will create
	Quiet      bool   // print only the thresholds that did not pass
	DryRun     bool   // write no file
	// Lenient excludes invalid trials instead of failing the command.
	Lenient bool
	// AcceptPartialView lets thresholds on downtime pass for the shards that were probed.
	AcceptPartialView bool
}

// Checks are the thresholds of one command, and their results so far. A nil *Checks has none.
type Checks struct {
	Options
	warnings io.Writer
	secrets  *redact.Secrets
	open     func(dir string) (compare.Run, error)
	recorded func([]*results.Run, []threshold.PlannedTrial) ([]results.ThresholdFlags, error)
	flags    []threshold.Threshold
	runs     []*run
	warned   []string // the warnings about thresholds so far
	results  []Result
	searches []testCase // the results of nines explore
	notes    []string   // how a run differs from its baseline
	deferred bool       // see [Checks.Defer]

	alternatives []Alternative
}

// A run is one of the scenarios of a command.
type run struct {
	name     string // empty if the command has only one run
	checks   []threshold.Threshold
	trials   []analysis.Summary
	baseline compare.Run
	given    results.ThresholdFlags // see [Checks.Flags]
}

// A Result is the outcome of one threshold for one system.
type Result struct {
	threshold.Result
	Run      string
	warnings []string // the likely mistakes in the threshold
}

// WithWarnings returns the result for a file or a page. The detail of a pass includes the warnings about its
// threshold, because its reader does not see the terminal.
func (r *Result) WithWarnings() threshold.Result {
	full := r.Result
	if r.Status == threshold.Pass {
		for _, w := range r.warnings {
			full.Detail += "; warning: the threshold " + w
		}
	}
	return full
}

// regressionTest takes the place of the threshold in the result of a regression test.
const regressionTest = "regression test"

// Run runs a command with its checks, reports them to w, and returns the error that decides the
// exit code. The JUnit file is written however the command ends.
func Run(ctx context.Context, w io.Writer, o Options, command func(*Checks) error) error {
	secrets := redact.FromContext(ctx)
	c := &Checks{Options: o, warnings: secrets.Writer(w), secrets: secrets}
	c.open = func(dir string) (compare.Run, error) { return resultdir.ReadForComparison(ctx, dir) }
	c.recorded = func(runs []*results.Run, planned []threshold.PlannedTrial) ([]results.ThresholdFlags, error) {
		return stored.ThresholdFlags(ctx, runs, planned)
	}
	if err := Reserve(ctx, o, ErrRunning); err != nil {
		return err
	}
	err := c.parse()
	if err == nil {
		err = command(c)
	}
	finished := err == nil || errors.As(err, new(exit.Status))
	if !finished {
		c.doubt(didNotFinish, everyResult)
	}
	for _, r := range c.results {
		if finished {
			err = exit.Worse(err, statusError(r.Status))
		}
	}
	c.print(w, secrets)
	if failed := c.writeJUnit(err, secrets); failed != nil {
		if failed = exit.BadInput(fmt.Errorf("--junit: %w", failed)); err == nil || !finished {
			return errors.Join(err, failed)
		}
		fmt.Fprintf(w, "nines: %v\n", failed)
	}
	return err
}

// RunInterruptible is [Run] for a command that is [exit.Interruptible] as a whole. The JUnit file of such a
// command fails until it has finished.
func RunInterruptible(ctx context.Context, w io.Writer, o Options, command func(*Checks) error) error {
	return exit.Interruptible(ctx, func() error { return Run(ctx, w, o, command) })
}

func statusError(s threshold.Status) error {
	switch s {
	case threshold.Fail:
		return exit.Status(exit.Breached)
	case threshold.Inconclusive:
		return exit.Status(exit.Invalid)
	}
	return nil
}

func (c *Checks) parse() error {
	var problems exit.Messages
	for _, text := range c.Thresholds {
		t, err := threshold.Parse(text)
		if err != nil {
			problems = append(problems, "nines: --threshold "+err.Error())
			continue
		}
		c.flags = append(c.flags, t)
		c.warn(t, nil)
	}
	if problems != nil {
		return problems
	}
	return nil
}

// Evaluate applies the thresholds to the trials of a prepared run, whose results are in dir.
func (c *Checks) Evaluate(dir string, trials []analysis.Summary) {
	if c == nil || len(trials) == 0 {
		return
	}
	for _, r := range c.runs {
		if r.name == filepath.Base(dir) || len(c.runs) == 1 {
			c.evaluate(r, trials, r.baseline.Summaries())
			c.doubtBaseline(r.name, &r.baseline)
			c.noteDifferences(r, dir)
		}
	}
}

// noteDifferences records the settings and machines in which a run differs from its baseline, as
// nines compare does: they may be the cause of a change.
func (c *Checks) noteDifferences(r *run, dir string) {
	if r.baseline.Trials == nil || c.deferred {
		return
	}
	current, err := c.open(dir)
	var both compare.Comparison
	if err == nil {
		both, err = compare.Chosen{}.Runs(r.baseline, current)
	}
	if err != nil {
		both.Notes = []string{err.Error()}
	}
	for _, note := range both.Notes {
		c.notes = append(c.notes, fmt.Sprintf("Baseline %s (A) against this run (B): %s", r.baseline.Dir, note))
	}
}

// EvaluateRecorded applies the thresholds to results that existed before the command.
func (c *Checks) EvaluateRecorded(trials, baseline []analysis.Summary) {
	if c != nil {
		c.runs = []*run{{checks: c.flags}}
		c.evaluate(c.runs[0], trials, baseline)
	}
}

func (c *Checks) evaluate(r *run, trials, baseline []analysis.Summary) {
	r.trials = trials
	if c.AcceptPartialView {
		trials = AcceptingPartialViews(trials)
		baseline = AcceptingPartialViews(baseline)
	}
	for _, result := range explore.Regressions(trials) {
		if !c.deferred || result.Status == threshold.Fail {
			result.Threshold = regressionTest
			c.results = append(c.results, Result{Result: result, Run: r.name})
		}
	}
	if c.deferred {
		return
	}
	for _, t := range r.checks {
		for _, result := range c.decide(t, trials, baseline) {
			c.results = append(c.results, Result{Result: result, Run: r.name, warnings: t.Warnings(nil)})
		}
	}
}

// AcceptingPartialViews returns copies of the trials for thresholds alone, so that reports keep their bounds.
func AcceptingPartialViews(trials []analysis.Summary) []analysis.Summary {
	trials = slices.Clone(trials)
	for i := range trials {
		trials[i].Facts.PartialViewAccepted = true
	}
	return trials
}
