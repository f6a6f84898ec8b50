package thresholdreport

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"nines/analysis/threshold"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// A Plan is a run whose thresholds have yet to be evaluated.
type Plan struct {
	Name       string // the run's directory name, if the command has several runs
	Thresholds []string
	Trials     []threshold.PlannedTrial
	Begun      []*results.Run // the run if it is resumed, or its slices if they are merged
}

// PlanOf describes the run of a scenario, with all its trials.
func PlanOf(s *scenario.Scenario) Plan {
	if s.IsRegression() { // its thresholds are part of its result
		return Plan{Trials: Planned(s)}
	}
	return Plan{Thresholds: s.Thresholds, Trials: Planned(s)}
}

// Prepare rejects thresholds that the planned runs cannot pass, and reads the baseline. With several
// plans, a --threshold applies only to the plans that its selector matches. A run that has begun keeps the flags
// that it was given, and the command's are added to them.
func (c *Checks) Prepare(plans ...Plan) error {
	if c == nil {
		return nil
	}
	var problems exit.Messages
	for _, p := range plans {
		r := &run{name: p.Name}
		for _, text := range p.Thresholds { // the scenario parser has already checked that these match its trials
			t, err := threshold.Parse(text)
			if err != nil {
				problems = append(problems, "nines: thresholds: "+err.Error())
			}
			r.checks = append(r.checks, t)
		}
		if err := c.recall(r, p); err != nil {
			return exit.BadInput(err)
		}
		c.runs = append(c.runs, r)
	}
	for _, f := range c.flags {
		if err := c.assign(f, plans); err != nil {
			problems = append(problems, "nines: --threshold "+err.Error())
		}
	}
	if problems != nil {
		return problems
	}
	for i, r := range c.runs {
		if c.Baseline != "" {
			var err error
			if r.given.Baseline, err = filepath.Abs(filepath.Join(c.Baseline, r.name)); err != nil {
				return exit.BadInput(fmt.Errorf("--baseline: %w", err))
			}
		}
		for _, t := range r.checks {
			c.warn(t, plans[i].Trials)
		}
	}
	if c.deferred && c.Baseline == "" { // only nines merge needs it
		return nil
	}
	return c.readBaselines(plans)
}

func (c *Checks) assign(f threshold.Threshold, plans []Plan) (unmatched error) {
	matched := false
	for i, p := range plans {
		err := f.Check(p.Trials)
		switch {
		case err == nil:
			c.runs[i].add(f)
			matched = true
		case errors.Is(err, threshold.ErrNoMatch):
			unmatched = err
		case p.Name != "":
			return fmt.Errorf("%w (scenario %s)", err, p.Name)
		default:
			return err
		}
	}
	if matched {
		return nil
	}
	return unmatched
}

func (c *Checks) readBaselines(plans []Plan) error {
	used := false
	for i, r := range c.runs {
		for _, t := range r.checks {
			if !t.Baseline {
				continue
			}
			if used = true; r.given.Baseline == "" {
				return exit.BadInput(errNoBaseline(t, plans[i]))
			}
			if err := c.readBaseline(r); err != nil {
				return exit.BadInput(err)
			}
			if err := t.CheckBaseline(plans[i].Trials, r.baseline.Summaries()); err != nil {
				return exit.BadInput(fmt.Errorf("--baseline %s: threshold %w", cmp.Or(c.Baseline, r.given.Baseline), err))
			}
		}
	}
	if c.Baseline != "" && !used {
		return exit.BadInput(errors.New("--baseline: no threshold refers to it: add one such as --threshold 'latency_p99 < baseline + 10%'"))
	}
	return nil
}

// readBaseline reads the run that --baseline names, or else the one that it named when r began.
func (c *Checks) readBaseline(r *run) (err error) {
	switch {
	case r.baseline.Trials != nil:
		return nil
	case c.Baseline != "":
		if r.baseline, err = c.open(filepath.Join(c.Baseline, r.name)); err != nil {
			return fmt.Errorf("--baseline: %w", err)
		}
	default:
		if r.baseline, err = c.open(r.given.Baseline); err != nil {
			return fmt.Errorf("the baseline of the run: %w; if it has moved, add --baseline DIR", err)
		}
	}
	if why := resultdir.WhyPartial(&r.baseline); why != "" {
		fmt.Fprintf(c.warnings, "warning: --baseline %s, so the thresholds that refer to it will be inconclusive\n", why)
	}
	return nil
}

func errNoBaseline(t threshold.Threshold, p Plan) error {
	if p.Begun != nil {
		return fmt.Errorf("threshold %q needs a baseline: add --baseline DIR", t)
	}
	return fmt.Errorf("threshold %q needs a baseline: use nines run --baseline DIR, or nines compare BASELINE DIR; "+
		"to record the first baseline, leave the threshold out (--set thresholds= removes those of a scenario)", t)
}

// AgainstBaseline returns the thresholds of the flags that refer to a baseline.
func (c *Checks) AgainstBaseline() []threshold.Threshold {
	if c == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.flags), func(t threshold.Threshold) bool { return !t.Baseline })
}

// RefuseBaseline returns an error if a threshold refers to a baseline, for a command that has none.
func (c *Checks) RefuseBaseline() error {
	if all := c.AgainstBaseline(); len(all) > 0 {
		return exit.BadInput(fmt.Errorf("--threshold %q needs two runs: use nines compare BASELINE DIR; "+
			"within one run, name the other system, as in 'latency_p99 < latency_p99(etcd) + 10%%'", all[0]))
	}
	return nil
}
