package runner

import (
	"context"
	"errors"
	"fmt"
	"io"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/comparison/scorecard"
	"nines/internal/run/assembly"
	"nines/results"
)

// A ScorePlan is the steps that measure one system of a scorecard.
type ScorePlan struct {
	System string
	scorecard.Class

	Runs  []ScoreStep // the steps that need no knee, beginning with the faults
	Speed *ScoreSpeed // nil in a quick scorecard
}

// A ScoreStep is a run in the directory Name below that of its system.
type ScoreStep struct {
	Name string
	Plan Plan
	Jobs Jobs
}

// ScoreSpeed is the search for a system's maximum throughput, and the run at half of that.
type ScoreSpeed struct {
	Search   Plan
	Params   results.Search
	HalfLoad func(knee float64) (Plan, error)
}

func (p *ScorePlan) row() scorecard.Row {
	r := scorecard.Row{System: p.System, Commit: p.Commit}
	for _, step := range p.Runs {
		r.Planned = append(r.Planned, step.Name)
	}
	if p.Speed != nil {
		r.Planned = append(r.Planned, scorecard.SearchStep, scorecard.LoadStep)
	}
	return r
}

// Scorecard measures the systems, and reports them side by side. If a step fails, the other systems are still measured.
func Scorecard(ctx context.Context, t console.Terminal, o Options, plans []ScorePlan, command []string) error {
	if err := o.reviewScorecard(ctx, t, plans); err != nil {
		return err
	}
	card := scorecard.Card{Command: command}
	for _, p := range plans {
		card.Rows = append(card.Rows, p.row())
	}
	dir, err := resultdir.CreateScorecard(o.Out, &card)
	if err != nil {
		return err
	}
	r := scoreRun{dir: dir, terminal: t, output: console.Mode{Quiet: o.Output.Quiet}}
	r.terminal.Out = io.Discard
	r.measure(ctx, plans)
	failed := r.failed
	if ctx.Err() != nil {
		failed = fmt.Errorf("%w (what was recorded is kept in %s)", exit.ErrInterrupted, dir)
	}
	status := resultdir.ReportScorecard(context.WithoutCancel(ctx), t, o.Output, dir)
	switch {
	case failed == nil:
		return status
	case status == nil || isStatus(status) || errors.Is(status, resultdir.ErrNoStep):
		return failed
	}
	return errors.Join(failed, status)
}

func isStatus(err error) bool { return errors.As(err, new(exit.Status)) }

// reviewScorecard is the preflight of all steps, which prints the dry run. It also refuses a server that is
// not installed, which its first trial would otherwise discover many minutes later.
func (o Options) reviewScorecard(ctx context.Context, t console.Terminal, plans []ScorePlan) error {
	var steps []pending
	for _, p := range plans {
		own, err := p.pending()
		if err != nil {
			return err
		}
		steps = append(steps, own...)
		first := own[0].trials[0]
		if _, err := effectsOf(first); err != nil {
			return exit.BadInput(err)
		}
		if err := checkBinaries(first); err != nil && !o.DryRun {
			return exit.BadInput(fmt.Errorf("system %s: %w", p.System, err))
		}
	}
	target, err := o.preflight(ctx, t, steps)
	target.Close()
	return err
}

// pending lists all trials of the system, as far as they are known.
func (p *ScorePlan) pending() (steps []pending, err error) {
	for _, step := range p.Runs {
		steps = append(steps, pendingOf(step.Plan)...)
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
	steps = append(steps, pending{scenario: search, trials: assembly.List(search), search: &p.Speed.Params})
	return append(steps, pendingOf(load)...), nil
}
