package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"nines/cmd/nines/internal/console"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/resultdir"
	"nines/internal/run/assembly"
	"nines/internal/scorecard"
	"nines/results"
)

// A ScorePlan is the steps that measure one system of a scorecard.
type ScorePlan struct {
	System string
	scorecard.Class

	Faults   Plan
	Jobs     Jobs // for the faults
	Search   Plan
	Params   results.Search
	HalfLoad func(knee float64) (Plan, error)
}

// Scorecard measures one class of systems after the other, and reports them side by side. If a step fails, the other
// systems are still measured.
func Scorecard(ctx context.Context, t console.Terminal, o Options, plans []ScorePlan, command []string) error {
	if err := o.reviewScorecard(ctx, t, plans); err != nil {
		return err
	}
	card := scorecard.Card{Command: command}
	for _, p := range plans {
		card.Rows = append(card.Rows, scorecard.Row{System: p.System, Commit: p.Commit})
	}
	dir, err := resultdir.CreateScorecard(o.Out, &card)
	if err != nil {
		return err
	}
	r := scoreRun{dir: dir, terminal: t, output: console.Mode{Quiet: o.Output.Quiet}}
	r.terminal.Out = io.Discard
	for _, class := range byClass(plans) {
		r.measure(ctx, class)
	}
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
		load, err := p.HalfLoad(2 * p.Params.MinRate) // a stand-in, because the knee is not known yet
		if err != nil {
			return err
		}
		search := pending{scenario: p.Search.Scenario, trials: assembly.List(p.Search.Scenario), search: &p.Params}
		load.Scenario.Name = scorecard.LoadStep
		steps = append(steps, pendingOf(p.Faults)[0], search, pendingOf(load)[0])
		if _, err := effectsOf(search.trials[0]); err != nil {
			return exit.BadInput(err)
		}
		if err := checkBinaries(search.trials[0]); err != nil && !o.DryRun {
			return exit.BadInput(fmt.Errorf("system %s: %w", p.System, err))
		}
	}
	target, err := o.preflight(ctx, t, steps)
	target.Close()
	return err
}

func byClass(plans []ScorePlan) (classes [][]ScorePlan) {
	for _, p := range plans {
		i := slices.IndexFunc(classes, func(class []ScorePlan) bool { return class[0].Class == p.Class })
		if i < 0 {
			i = len(classes)
			classes = append(classes, nil)
		}
		classes[i] = append(classes[i], p)
	}
	return classes
}

// A scoreRun executes the steps of a scorecard.
type scoreRun struct {
	dir      string
	terminal console.Terminal
	output   console.Mode
	failed   error // of all steps so far
}

// measure runs the steps of the systems of one class. The faults come first, so that no verdict rests on a healthy
// cluster alone.
func (r *scoreRun) measure(ctx context.Context, plans []ScorePlan) {
	var passed []ScorePlan
	for _, p := range plans {
		if r.step(ctx, p.System, scorecard.FaultStep, p.Faults, p.Jobs) {
			passed = append(passed, p)
		}
	}
	knees := r.search(ctx, passed)
	for _, p := range passed {
		if knees[p.System] == 0 {
			continue // the scorecard says why
		}
		if load, err := p.HalfLoad(knees[p.System]); r.completed(p.System, err) {
			r.step(ctx, p.System, scorecard.LoadStep, load, 0)
		}
	}
}

// step runs a scenario, and reports whether it was completed.
func (r *scoreRun) step(ctx context.Context, system, name string, plan Plan, jobs Jobs) bool {
	o := Options{Out: filepath.Join(r.dir, system, name), Output: r.output}
	return !r.stopped(ctx) && r.completed(system, Run(ctx, r.terminal, Request{Options: o, Plans: []Plan{plan}, Jobs: jobs}))
}

// search interleaves the searches of the systems, and returns the knees that they found.
func (r *scoreRun) search(ctx context.Context, plans []ScorePlan) map[string]float64 {
	if r.stopped(ctx) {
		return nil
	}
	show := console.NewDisplay(r.terminal.Err, r.output.Quiet)
	var searches []*saturationSearch
	for _, p := range plans {
		h, err := beginSearch(ctx, filepath.Join(r.dir, p.System, scorecard.SearchStep), p.Search, p.Params, nil, show)
		if r.completed(p.System, err) {
			searches = append(searches, h)
		}
	}
	interleave(ctx, show, searches...)
	show.Close()
	knees := map[string]float64{}
	for _, h := range searches {
		y := h.systems[0].found
		if r.completed(y.Name, h.conclude(ctx, r.terminal, r.output)) && y.Knee.Found() {
			knees[y.Name] = y.Knee.Rate
		}
		h.Release()
	}
	return knees
}

// completed records the error of a step. It drops an exit status, because the scorecard judges all steps together.
func (r *scoreRun) completed(system string, err error) bool {
	if err == nil || isStatus(err) {
		return true
	}
	r.failed = errors.Join(r.failed, fmt.Errorf("%s: %w", system, err))
	return false
}

func (r *scoreRun) stopped(ctx context.Context) bool {
	return ctx.Err() != nil || exit.IsUnwritable(r.failed)
}
