package scorecard

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/analysis/scorecard"
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/results"
)

// A systemPlan is the steps that measure one system of a scorecard.
type systemPlan struct {
	System string
	scorecard.Class

	Runs  []plannedStep // the steps that need no knee, beginning with the faults
	Speed *speedPlan    // nil in a quick scorecard, and if another slice measures the speed

	capacity func(clients map[int]int, rounds []scorecard.Round) (runner.Plan, error) // see [scoreRun.repeatCapacity]

	// inRealTime returns the plan for a system that cannot run in virtual time. It is nil if the user insists on that.
	inRealTime func() (systemPlan, error)

	others []plannedStep // what [restrict] has taken out of Runs
	times  stepTimes     // see [estimate]
}

// stepTimes is how long the steps of a system are expected to take.
type stepTimes struct {
	runs, search, load time.Duration
	steps              []runner.Pending
}

// A plannedStep is a run in the directory Name below that of its system.
type plannedStep struct {
	Name string
	Plan runner.Plan
	Jobs runner.Jobs

	exploration *exploration // if set, Plan is only the template of its trials
}

func (s plannedStep) pending() runner.Pending {
	p := runner.PendingOf(s.Plan)[0]
	p.Jobs = s.Jobs
	if s.exploration != nil {
		p.Exploration = &s.exploration.Exploration
	}
	return p
}

// speedPlan is the search for a system's maximum throughput, and the run at half of that.
type speedPlan struct {
	Search   runner.Plan
	Params   results.Search
	HalfLoad func(knee float64) (runner.Plan, error)
}

func (p *systemPlan) row() scorecard.Row {
	r := scorecard.Row{System: p.System, Commit: p.Commit}
	for _, step := range p.Runs {
		r.Planned = append(r.Planned, step.Name)
	}
	if p.Speed != nil {
		r.Planned = append(r.Planned, scorecard.SearchStep, scorecard.LoadStep)
	}
	return r
}

// runPlans measures the systems, and reports them side by side. If a step fails, the other systems are still measured.
func runPlans(ctx context.Context, t console.Terminal, o runner.Options, plans []systemPlan, card *scorecard.Card) error {
	for _, p := range plans {
		card.Rows = append(card.Rows, p.row())
	}
	groups, err := groupSteps(plans)
	if err != nil {
		return err
	}
	own := groups
	if !card.Slice.IsZero() {
		if own, err = divide(card, groups); err != nil {
			return err
		}
	}
	if o.DryRun && checkSliceable(groups) == nil {
		o = o.Describing(division(groups, card.Slice))
	}
	if err := reviewScorecard(ctx, t, o, restrict(plans, own)); err != nil {
		return err
	}
	if !card.Slice.IsZero() {
		return runSlice(ctx, t, o, plans, card, own)
	}
	if err := estimate(plans); err != nil {
		return err
	}
	r := newScoreRun(t, o, card)
	if r.dir, err = createDir(o.Out, card); err != nil {
		return err
	}
	r.measure(ctx, plans)
	return r.conclude(ctx, t, o.Output)
}

// conclude reports the steps, and returns the error that decides the exit code.
func (r *scoreRun) conclude(ctx context.Context, t console.Terminal, o console.Mode) error {
	failed := r.failed
	if ctx.Err() != nil {
		failed = fmt.Errorf("%w (what was recorded is kept in %s)", exit.ErrInterrupted, r.dir)
	}
	status := Report(context.WithoutCancel(ctx), t, o, r.dir)
	switch {
	case failed == nil:
		return status
	case status == nil || isStatus(status) || errors.Is(status, errNoStep):
		return failed
	}
	return errors.Join(failed, status)
}

func isStatus(err error) bool { return errors.As(err, new(exit.Status)) }

// reviewScorecard is the preflight of all steps, which prints the dry run. It also refuses a server that is
// not installed, which its first trial would otherwise discover many minutes later.
func reviewScorecard(ctx context.Context, t console.Terminal, o runner.Options, plans []systemPlan) error {
	var steps []runner.Pending
	for _, p := range plans {
		own, err := p.pending()
		if err != nil {
			return err
		}
		steps = append(steps, own...)
		first := own[0].Trials[0]
		if _, err := runner.EffectsOf(first); err != nil {
			return exit.BadInput(err)
		}
		if err := runner.CheckBinaries(first); err != nil && !o.DryRun {
			return exit.BadInput(fmt.Errorf("system %s: %w", p.System, err))
		}
	}
	target, err := o.Preflight(ctx, t, steps)
	target.Close()
	return err
}

// estimate sets the times of the plans.
func estimate(plans []systemPlan) error {
	for i := range plans {
		p := &plans[i]
		steps, err := p.pending()
		if err != nil {
			return err
		}
		n := len(p.Runs)
		p.times = stepTimes{runs: runner.Estimate(steps[:n]...).Usual, steps: steps}
		if p.Speed != nil {
			p.times.search = runner.Estimate(steps[n]).Usual
			p.times.load = runner.Estimate(steps[n+1]).Usual
		}
	}
	return nil
}

// pending lists all trials of the system, as far as they are known.
func (p *systemPlan) pending() (steps []runner.Pending, err error) {
	for _, step := range p.Runs {
		steps = append(steps, step.pending())
	}
	if p.Speed == nil {
		return steps, nil
	}
	load, err := p.Speed.HalfLoad(2 * p.Speed.Params.MinRate) // a stand-in, because the knee is not known yet
	if err != nil {
		return nil, err
	}
	load.Scenario.Name = scorecard.LoadStep
	search := p.Speed.Search.Scenario
	steps = append(steps, runner.Pending{Scenario: search, Trials: assembly.List(search), Search: &p.Speed.Params})
	return append(steps, runner.PendingOf(load)...), nil
}
