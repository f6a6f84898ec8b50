package benchtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"nines/analysis"
	"nines/bench/trial"
	"nines/internal/run/assembly"
	"nines/internal/run/virtualtime"
	"nines/results"
)

// runNext runs the trial with the next seed, and analyzes it. It returns an error if the trial does not
// count as evidence, and then keeps its files.
func (c *benchCase) runNext(ctx context.Context) (analysis.Summary, error) {
	c.done++
	t := c.first
	t.Repeat, t.Name = c.done, fmt.Sprintf("%s-%d", t.Label, c.done)
	x, err := assembly.SpecifyWith(t, c.system)
	if err != nil {
		return analysis.Summary{}, err
	}
	dir, err := os.MkdirTemp("", "nines-bench-")
	if err != nil {
		return analysis.Summary{}, err
	}
	s, err := recordAndAnalyze(ctx, x, dir)
	if err == nil && s.NoEvidence() != "" {
		return s, fmt.Errorf("seed %d: %s\nFor details, run: nines report %s", x.Seed, whyExcluded(&s), dir)
	}
	return s, errors.Join(err, os.RemoveAll(dir))
}

// recordAndAnalyze runs a trial as the only one of a new results directory.
func recordAndAnalyze(ctx context.Context, x *assembly.Spec, dir string) (analysis.Summary, error) {
	files, err := x.BeginAlone(dir)
	if err != nil {
		return analysis.Summary{}, err
	}
	result, err := record(ctx, x, files)
	if err != nil {
		return analysis.Summary{}, errors.Join(err, files.Discard(err.Error()))
	}
	finished, err := files.Finish(result.Facts, result.Faults, result.Events)
	if err != nil {
		return analysis.Summary{}, err
	}
	return analysis.Trial(finished, analysis.Options{})
}

// record runs the cluster under its load and faults, and writes the history to files.
func record(ctx context.Context, x *assembly.Spec, files *results.Trial) (result trial.Result, err error) {
	cfg, logs, err := x.Config(files.Dir())
	if err != nil {
		return result, err
	}
	defer func() {
		err = errors.Join(err, logs.Close(), os.RemoveAll(filepath.Join(files.Dir(), assembly.DisksDir)))
	}()
	cfg.Recorder = files.Samples
	if cfg.Facts.Txns {
		if cfg.Txns, err = files.Txns(); err != nil {
			return result, err
		}
	}
	if !x.Virtual() {
		return trial.Run(ctx, cfg)
	}
	// Package synctest requires a *testing.T, which a benchmark cannot obtain. A zero T is enough,
	// because synctest uses only its name and output, which may be empty as long as the test does not
	// fail.
	bubble := virtualtime.Bubble{T: new(testing.T), Timeout: virtualtime.DefaultTimeout, Stuck: panicWithStacks}
	return bubble.Run(cfg)
}

func panicWithStacks(err error) {
	debug.SetTraceback("all")
	panic(err)
}

// whyExcluded explains why a trial does not count as evidence.
func whyExcluded(s *analysis.Summary) string {
	switch row := analysis.Row(s); {
	case s.Verdict == analysis.VerdictIllegal:
		return "consistency violation: " + row.WhyVerdict
	case s.Facts.Failure != "":
		return "the trial failed: " + s.Facts.Failure
	case !s.Valid:
		return fmt.Sprintf("the trial is invalid: %v", row.InvalidReasons)
	default:
		return s.NoEvidence() + ": " + row.WhyVerdict
	}
}
