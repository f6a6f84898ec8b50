package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"nines/analysis/saturation"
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
	Commit bool // the system is a commit protocol

	Faults   Plan
	Jobs     Jobs // for the faults
	Search   Plan
	Params   results.Search
	HalfLoad func(knee float64) (Plan, error)
}

// Scorecard measures one system after the other, and reports them side by side. If a step fails, the other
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
	var failed error
	for i, p := range plans {
		if !o.Output.Quiet {
			fmt.Fprintf(t.Err, "System %d of %d: %s\n", i+1, len(plans), p.System)
		}
		err := p.run(ctx, t, filepath.Join(dir, p.System), o.Output.Quiet)
		if ctx.Err() != nil {
			failed = fmt.Errorf("%w at %s (what was recorded is kept in %s)", exit.ErrInterrupted, p.System, dir)
			break
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", p.System, err))
		}
		if exit.IsUnwritable(err) {
			break
		}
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
		effects, err := effectsOf(search.trials[0])
		if err != nil {
			return exit.BadInput(err)
		}
		for _, e := range effects {
			if why, cannot := strings.CutPrefix(e, cannotRun); cannot && !o.DryRun {
				return exit.BadInput(fmt.Errorf("system %s: %s", p.System, why))
			}
		}
	}
	target, err := o.preflight(ctx, t, steps)
	target.Close()
	return err
}

// run executes the steps in subdirectories of dir. The faults come first, so that no verdict rests on a
// healthy cluster alone. Their exit statuses are dropped, because the scorecard judges all steps together.
func (p *ScorePlan) run(ctx context.Context, t console.Terminal, dir string, quiet bool) error {
	t.Out = io.Discard
	step := func(name string) Options {
		return Options{Out: filepath.Join(dir, name), Output: console.Mode{Quiet: quiet}}
	}
	err := Run(ctx, t, Request{Options: step(scorecard.FaultStep), Plans: []Plan{p.Faults}, Jobs: p.Jobs})
	if err != nil && !isStatus(err) {
		return err
	}
	err = Saturate(ctx, t, step(scorecard.SearchStep), p.Search.Scenario, p.Params, p.Search.Command)
	if err != nil && !isStatus(err) {
		return err
	}
	var found saturation.Report
	if err := results.ReadJSON(filepath.Join(dir, scorecard.SearchStep, results.FoundFile), "nines search", &found); err != nil {
		return err
	}
	if len(found.Systems) == 0 || !found.Systems[0].Knee.Found() {
		return nil // the scorecard says why
	}
	load, err := p.HalfLoad(found.Systems[0].Knee.Rate)
	if err != nil {
		return err
	}
	if err := Run(ctx, t, Request{Options: step(scorecard.LoadStep), Plans: []Plan{load}}); !isStatus(err) {
		return err
	}
	return nil
}
