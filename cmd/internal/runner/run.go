// Package runner plans and runs the trials of all commands that measure: the checks before the
// first trial, scheduling, resuming, and series of runs.
package runner

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"nines/analysis/claims"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/thresholdreport"
	"nines/internal/humanize"
	"nines/results"
)

// A Request is the scenarios to run, or the run to resume.
type Request struct {
	Options
	Plans   []Plan
	Name    string         // name of the series, if there are several plans
	Command []string       // the command line that repeats the series
	Claims  *claims.Report // what the series tests, or nil
	Resume  string         // the results directory to continue, instead of Plans
	Live    bool           // serve the live report during the run
	Jobs    Jobs
	Within  *console.Display // the display of the command, if the run is one of its steps
	Checks  *thresholdreport.Checks

	StopIfStuck  bool             // end a single run with a [StuckError] as soon as the virtual time of a trial stops
	ValidateOnly bool             // return before anything is contacted or created
	Outside      assembly.Outside // the systems that a resumed run may have
}

// A StuckError is a trial whose virtual time has stopped.
type StuckError struct{ Summary string }

// Error implements the error interface.
func (e *StuckError) Error() string { return e.Summary }

// Run runs the trials of a request and reports them.
func Run(ctx context.Context, t console.Terminal, c Request) (err error) {
	if err := c.divide(); err != nil {
		return err
	}
	runs := PendingOf(c.Plans...)
	if c.Resume != "" {
		if runs, err = pendingIn(c.Resume, c.Outside...); err != nil {
			return err
		}
	} else if c.Live && len(c.Plans) > 1 {
		return errLiveOne
	}
	for i := range runs {
		runs[i].Jobs = c.jobsOf(runs[i].resumed)
	}
	if len(runs) > 0 && !runs[0].slice.IsZero() {
		c.Checks.Defer()
	}
	if err := c.Checks.Prepare(c.thresholdPlans(runs)...); err != nil {
		for _, r := range runs { // a threshold may name a system that is n/a
			warn(t, r.Scenario.Notes)
		}
		return err
	}
	c.Plans = slices.Clone(c.Plans)
	for i := range c.Plans {
		c.Plans[i].flags = c.Checks.Flags(i)
	}
	if c.ValidateOnly {
		return nil
	}
	target, err := c.Preflight(ctx, t, runs)
	if err != nil {
		return err
	}
	defer target.Close()
	show := c.display(t)
	defer show.Close()
	unwatch, err := show.ServeMetrics(c.Metrics)
	if err != nil {
		return err
	}
	defer unwatch()
	if several, err := c.series(target, show); err != nil {
		return err
	} else if several != nil {
		if err := c.addFlags(runs); err != nil {
			return err
		}
		return c.together(ctx, t, several, show)
	}
	held, s, err := c.begin(ctx, target, show)
	if err != nil {
		return err
	}
	defer held.Release()
	if err := c.addFlags(runs); err != nil {
		return err
	}
	held.Target, held.jobs, held.checks = target, c.Jobs, c.Checks
	if c.Live {
		if show.Live, err = console.ListenLive(held.Run.Manifest()); err != nil {
			return err
		}
		defer show.Live.Close()
		show.Line("live: %s", show.Live.URL())
	}
	for _, line := range append(held.outline(s, runs[0].Jobs), "results: "+held.Run.Dir()) {
		show.Line("%s", line)
	}
	return c.alone(ctx, t, held, s, show)
}

// alone executes the only run of a request, evaluates its thresholds, and prints its results.
func (c *Request) alone(ctx context.Context, t console.Terminal, held *LockedRun, s *scenario.Scenario, show *console.Display) error {
	slice := held.Run.Manifest().Slice
	if resultdir.IsEmptySlice(held.Run) {
		show.Close()
		return errors.Join(held.Run.End(time.Now()), ReportEmptySlice(t.Out, c.Output, held.Run.Dir(), slice, "systems", "trials"))
	}
	// A slice never keeps an interrupted trial, because it could not be resumed then.
	all, err := (&scheduler{LockedRun: held, show: show, last: slice.IsZero(), stopIfStuck: c.StopIfStuck}).runMissing(ctx, s)
	show.Close()
	if len(all) == 0 && slice.IsZero() && held.Undo() {
		return fmt.Errorf("%w (nothing was kept)", err)
	}
	c.Checks.Evaluate(held.Run.Dir(), all)
	c.Checks.Record(held.Run.Dir(), err == nil && ctx.Err() == nil && !resultdir.Interrupted(held.Run))
	return resultdir.Conclude(ctx, t, c.Output, held.Run, all, err, c.Checks.Asked(held.Run.Dir())...)
}

// jobsOf returns the value of --jobs that applies to a run. resumed is nil for a new one.
func (c *Request) jobsOf(resumed *results.Run) Jobs {
	if c.Live || c.Metrics != "" {
		return 1
	}
	return c.Jobs.orAsStarted(resumed)
}

func (c *Request) display(t console.Terminal) *console.Display {
	if c.Within != nil {
		return c.Within.Nested(c.Output.Quiet)
	}
	return console.NewDisplay(t.Err, c.Output.Quiet)
}

// thresholdPlans describes the runs for their thresholds, with all trials, finished or not.
func (c *Request) thresholdPlans(runs []Pending) (all []thresholdreport.Plan) {
	for i, r := range runs {
		p := thresholdreport.PlanOf(r.Scenario)
		for k, t := range assembly.List(r.Scenario) {
			if len(r.Trials) > 1 && !c.Live && c.Metrics == "" && c.Jobs.orAsStarted(r.resumed).shares(t) {
				p.Trials[k].Facts.Shared = new(results.Sharing)
			}
		}
		if r.resumed != nil {
			p.Begun = []*results.Run{r.resumed}
		}
		switch {
		case len(runs) == 1:
		case r.resumed != nil:
			p.Name = filepath.Base(r.resumed.Dir())
		default:
			p.Name = c.Plans[i].Name
		}
		all = append(all, p)
	}
	return all
}

// addFlags records the thresholds that the command has added to those of resumed runs.
func (c *Request) addFlags(runs []Pending) error {
	for i, r := range runs {
		if r.resumed == nil || c.Checks == nil {
			continue
		}
		if err := r.resumed.SetThresholdFlags(c.Checks.Flags(i)); err != nil {
			return err
		}
	}
	return nil
}

// begin creates and locks a new results directory for the scenario, or reopens the one to resume.
func (c *Request) begin(ctx context.Context, target *kubetarget.Target, show *console.Display) (*LockedRun, *scenario.Scenario, error) {
	if c.Resume != "" {
		if run, err := results.Open(c.Resume); err == nil && resultdir.Interrupted(run) {
			return nil, nil, exit.BadInput(fmt.Errorf("the only trial in %s was interrupted, and was kept as a shorter trial, which cannot be resumed; %s", c.Resume, resultdir.ResumeHint(run)))
		}
		return reopen(ctx, c.Resume, show, c.Outside...)
	}
	s := c.Plans[0].Scenario
	run, undo, err := c.Plans[0].Share.Create(c.Out, s, c.Plans[0].Command, c.Plans[0].flags, target)
	if err != nil {
		return nil, nil, err
	}
	h, err := LockRun(ctx, run, undo)
	return h, s, err
}

// series creates or reopens the series for a request with several runs: several scenarios, a family, or
// the directory of a series to resume. It returns nil for a single run.
func (c *Request) series(target *kubetarget.Target, show *console.Display) (*Series, error) {
	if c.Resume != "" {
		s, err := OpenSeries(c.Resume, show, c.Outside...)
		if s == nil {
			return nil, err
		}
		if s.target = target; c.Live {
			err = errLiveOne
		}
		return s, err
	}
	if len(c.Plans) == 1 {
		return nil, nil
	}
	s, err := NewSeries(c.Out, c.Name, c.Command, c.Plans, target)
	if err != nil || c.Claims == nil {
		return s, err
	}
	return s, s.SaveClaims(c.Claims)
}

var errLiveOne = exit.BadInput(errors.New("--live shows one run: name one scenario, or the directory of one run"))

// together executes the runs of a series, evaluates their thresholds, and prints the combined results.
func (c *Request) together(ctx context.Context, t console.Terminal, s *Series, show *console.Display) error {
	show.Line("%s; results: %s", humanize.Count(len(s.members), "run"), s.Dir)
	s.jobs = c.Jobs
	s.checks = c.Checks
	err := s.Run(ctx, show)
	show.Close()
	return s.Conclude(c.Output, t, err, s.Status())
}
