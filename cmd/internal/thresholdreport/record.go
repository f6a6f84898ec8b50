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
	recorded, err := c.recorded(p.Begun, p.Trials)
	if err != nil {
		return err
	}
	var baselines []string
	for i, flags := range recorded {
		for _, text := range flags.Thresholds {
			t, err := threshold.ParseRecorded(text)
			if err != nil {
				return fmt.Errorf("%s was given --threshold %w", p.Begun[i].Dir(), err)
			}
			r.add(t)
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
func (r *run) add(t threshold.Threshold) {
	if !slices.ContainsFunc(r.checks, func(has threshold.Threshold) bool { return has.String() == t.String() }) {
		r.checks = append(r.checks, t)
		r.given.Thresholds = append(r.given.Thresholds, t.String())
	}
}

// Asked returns the thresholds of the run in dir. One that has not been evaluated has not passed. Without checks, they
// are those that the run has recorded.
func (c *Checks) Asked(dir string) (all []results.Threshold) {
	if c == nil {
		return Recorded(dir)
	}
	for _, r := range c.runs {
		if r.name == filepath.Base(dir) || len(c.runs) == 1 {
			all = c.askedOf(r)
		}
	}
	return all
}

func (c *Checks) askedOf(r *run) (all []results.Threshold) {
	for _, t := range r.checks {
		own := slices.DeleteFunc(slices.Clone(c.results), func(x Result) bool { return x.Run != r.name || x.Threshold != t.String() })
		passed := len(own) > 0 && !slices.ContainsFunc(own, func(x Result) bool { return x.Status != threshold.Pass })
		all = append(all, results.Threshold{Threshold: t.String(), Passed: passed})
	}
	return all
}

// Recorded returns what [Checks.Record] has saved in dir. An unreadable file is an error of the report.
func Recorded(dir string) []results.Threshold {
	var all results.Thresholds
	_ = results.ReadJSON(filepath.Join(dir, results.ThresholdsFile), "list of thresholds", &all)
	return all.Results
}

// Record saves the outcomes for the run in dir, where its report finds them. Call it after the run was evaluated.
// No threshold passes unless the run has finished.
func (c *Checks) Record(dir string, finished bool) {
	if c == nil {
		return
	}
	if !finished {
		c.doubt(didNotFinish, everyResult)
	}
	var all []results.Threshold
	for _, r := range c.results {
		if r.Run == "" || r.Run == filepath.Base(dir) {
			full := r.WithWarnings()
			for _, text := range []*string{&full.Threshold, &full.Subject, &full.Detail} {
				*text = c.secrets.Message(*text)
			}
			all = append(all, full.Record())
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
