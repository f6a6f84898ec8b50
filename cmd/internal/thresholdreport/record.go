package thresholdreport

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"nines/analysis/threshold"
	"nines/results"
)

// Flags returns what the manifest of the i-th prepared run records, so that the run keeps its thresholds when it is
// resumed or merged.
func (c *Checks) Flags(i int) *results.ThresholdFlags {
	if c == nil {
		return nil
	}
	flags := c.runs[i].given
	flags.AcceptPartialView = c.AcceptPartialView
	return &flags
}

// recall gives a run the flags that it has recorded. If its slices name different baselines, it gets none.
func (c *Checks) recall(r *run, p Plan) error {
	var baselines []string
	for _, begun := range p.Begun {
		flags, err := begun.ThresholdFlags()
		if err != nil {
			return err
		}
		for i, text := range slices.Concat(flags.Thresholds, flags.FailOn) {
			f := check{failOn: i >= len(flags.Thresholds)}
			if f.failOn {
				f.Threshold, err = threshold.ParseFailOn(text, nil)
			} else {
				f.Threshold, err = threshold.Parse(text)
			}
			if err != nil {
				return fmt.Errorf("%s was given %s %w", begun.Dir(), f.flag(), err)
			}
			if f.failOn || !errors.Is(f.Check(p.Trials), threshold.ErrNoMatch) { // as in [Checks.assign]
				r.add(f)
			}
		}
		if flags.Baseline != "" {
			baselines = append(baselines, flags.Baseline)
		}
		c.AcceptPartialView = c.AcceptPartialView || flags.AcceptPartialView
	}
	if len(slices.Compact(baselines)) == 1 {
		r.given.Baseline = baselines[0]
	}
	return nil
}

// add gives a run the threshold of a flag, unless it has that already.
func (r *run) add(f check) {
	if slices.ContainsFunc(r.checks, func(has check) bool { return has.String() == f.String() && has.failOn == f.failOn }) {
		return
	}
	r.checks = append(r.checks, f)
	if f.failOn {
		r.given.FailOn = append(r.given.FailOn, f.String())
	} else {
		r.given.Thresholds = append(r.given.Thresholds, f.String())
	}
}

// Record saves the outcomes for the run in dir, where its report finds them. Call it after the run was evaluated.
// No threshold passes unless the run has finished.
func (c *Checks) Record(dir string, finished bool) {
	if c == nil {
		return
	}
	if !finished {
		c.withholdPasses(didNotFinish)
	}
	var all []results.Threshold
	for _, r := range c.results {
		if r.Run == "" || r.Run == filepath.Base(dir) {
			all = append(all, results.Threshold{
				Threshold: c.secrets.Message(r.Threshold),
				Subject:   c.secrets.Message(r.Subject),
				Passed:    r.Status == threshold.Pass,
				Failed:    r.Status == threshold.Fail,
				Detail:    c.secrets.Message(r.FullDetail()),
			})
		}
	}
	path := filepath.Join(dir, results.ThresholdsFile)
	err := os.Remove(path) // the outcomes of fewer trials
	if len(all) > 0 {
		err = results.WriteJSON(path, results.Thresholds{Schema: results.Schema, Results: all})
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		c.printWarning(fmt.Sprintf("WARNING: The report will not show the outcomes of the thresholds: %v", err))
	}
}

const didNotFinish = "the command did not finish"
