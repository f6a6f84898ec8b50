package scorecard

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"nines/analysis/scorecard"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/saturate"
	"nines/internal/humanize"
	"nines/results"
)

// A scoreRun executes the steps of a scorecard.
type scoreRun struct {
	dir      string
	card     *scorecard.Card
	terminal console.Terminal
	output   console.Mode
	show     *console.Display

	mu     sync.Mutex
	failed error                 // of all steps so far
	stuck  map[string]*stuckStep // by system, until it goes on in real time
}

func newScoreRun(t console.Terminal, o runner.Options, card *scorecard.Card) *scoreRun {
	t.Out = io.Discard
	return &scoreRun{card: card, terminal: t, output: console.Mode{Quiet: o.Output.Quiet, NoChartFiles: true}}
}

func (r *scoreRun) writeCard() error {
	return results.WriteJSON(filepath.Join(r.dir, scorecard.File), r.card)
}

// measure runs all steps. The faults come first, so that no verdict rests on a healthy cluster alone.
func (r *scoreRun) measure(ctx context.Context, plans []systemPlan) {
	r.show = console.NewDisplay(r.terminal.Err, r.output.Quiet)
	defer r.show.Close()
	var virtual time.Duration
	var steps []runner.Pending
	for _, p := range plans {
		steps = append(steps, p.times.steps...)
		if p.virtual() {
			virtual += p.times.runs
		}
	}
	r.show.BeginOverall(runner.Estimate(steps...))
	r.show.Overall.Stage("scorecard: trials in virtual time", virtual)
	passed := r.runVirtual(ctx, plans)
	var searched []systemPlan
	for i, p := range plans {
		if !p.virtual() {
			r.show.Overall.Stage("scorecard: faults of "+p.System, p.times.runs)
			passed[i] = r.runSteps(ctx, p, r.output)
		}
		if stuck := r.stuckStepOf(p.System); stuck != nil {
			passed[i] = r.goOnInRealTime(ctx, p, stuck)
		}
		if passed[i] && p.Speed != nil {
			searched = append(searched, p)
		}
	}
	for _, class := range byClass(searched) {
		r.measureSpeed(ctx, class)
	}
}

// virtual reports whether there are p.Runs, and all are in virtual time.
func (p *systemPlan) virtual() bool {
	return len(p.Runs) > 0 && !slices.ContainsFunc(p.Runs, func(s plannedStep) bool { return s.Plan.Scenario.Time != scenario.Virtual })
}

// shareMemory returns how many systems in virtual time run at once, and how many trials of each then fit in memory.
// It takes two systems if it can, because a step leaves CPUs idle during its last trial and its report.
func shareMemory(m capacity.Machine, plans []systemPlan) (systems, trials int) {
	var all []assembly.Trial
	for _, p := range plans {
		if !p.virtual() {
			continue
		}
		systems++
		for _, step := range p.Runs {
			all = append(all, assembly.List(step.Plan.Scenario)...)
		}
	}
	fit := m.Parallel(all)
	systems = max(1, min(2, systems, fit))
	return systems, fit / systems
}

// limitedTo returns a plan in virtual time whose steps run at most this many trials at once.
func (p systemPlan) limitedTo(trials int) systemPlan {
	p.Runs = slices.Clone(p.Runs)
	for i, step := range p.Runs {
		if step.Jobs.Limit(assembly.List(step.Plan.Scenario), false) > trials {
			p.Runs[i].Jobs = runner.Jobs(trials)
		}
	}
	return p
}

// runVirtual calls runSteps for the systems in virtual time, and returns its results by the index of the plan.
func (r *scoreRun) runVirtual(ctx context.Context, plans []systemPlan) (passed []bool) {
	show := r.show
	defer console.AnnounceInterrupt(ctx, show)()
	passed = make([]bool, len(plans))
	systems, trials := shareMemory(capacity.Here(r.dir), plans)
	slots := make(chan struct{}, systems)
	var running sync.WaitGroup
	for i, p := range plans {
		if !p.virtual() {
			continue
		}
		slots <- struct{}{}
		if r.stopped(ctx) {
			break
		}
		show.Line("[%d/%d] %s: trials in virtual time%s; results: %s", i+1, len(plans), p.System, show.TimeLeft(), filepath.Join(r.dir, p.System))
		for _, step := range p.Runs {
			for _, line := range runner.Notices(step.Plan.Scenario) {
				show.LineOnce("%s", line)
			}
		}
		running.Go(func() {
			passed[i] = r.runSteps(ctx, p.limitedTo(trials), console.Mode{Quiet: true, NoChartFiles: true})
			<-slots
		})
	}
	running.Wait()
	return passed
}

// runSteps runs p.Runs, and reports whether the first was completed. If it was not, the others are skipped.
func (r *scoreRun) runSteps(ctx context.Context, p systemPlan, output console.Mode) bool {
	if len(p.Runs) == 0 { // another slice or an earlier attempt has them
		return true
	}
	for i, step := range p.Runs {
		completed := r.step(ctx, p, step, output)
		if i == 0 && !completed {
			return false
		}
		if completed && step.Name == scorecard.CapacityStep {
			r.completed(p.System, r.repeatCapacity(ctx, p, output))
		}
	}
	return true
}

// measureSpeed runs the searches of the systems of one class, and then each system at half of its knee.
func (r *scoreRun) measureSpeed(ctx context.Context, plans []systemPlan) {
	var searches time.Duration
	for _, p := range plans {
		searches += p.times.search
	}
	r.show.Overall.Stage("scorecard: maximum throughput", searches)
	knees := r.search(ctx, plans)
	for _, p := range plans {
		r.show.Overall.Stage("scorecard: latency of "+p.System, p.times.load)
		if knees[p.System] == 0 {
			continue // the scorecard says why
		}
		if load, err := p.Speed.HalfLoad(knees[p.System]); r.completed(p.System, err) {
			r.step(ctx, p, plannedStep{Name: scorecard.LoadStep, Plan: load}, r.output)
		}
	}
}

// step runs a scenario, and reports whether it was completed.
func (r *scoreRun) step(ctx context.Context, p systemPlan, s plannedStep, output console.Mode) bool {
	if r.stopped(ctx) || r.stuckStepOf(p.System) != nil {
		return false
	}
	dir := filepath.Join(r.dir, p.System, s.Name)
	if s.exploration != nil {
		if !output.Quiet {
			r.show.Line("%s: searching for bugs for about %s; results: %s", p.System, humanize.Span(s.exploration.Takes), dir)
		}
		return r.completed(p.System, r.explore(ctx, s, dir))
	}
	request := runner.Request{Output: output, Jobs: s.Jobs, Within: r.show, StopIfStuck: true}
	if resultdir.IsFile(filepath.Join(dir, results.ManifestFile)) { // see [scoreRun.remaining]
		request.Resume, request.Outside = dir, assembly.OutsideOf(s.Plan.Scenario)
	} else {
		request.Out, request.Plans = dir, []runner.Plan{s.Plan}
	}
	err := runner.Run(ctx, r.terminal, request)
	stuck, isStuck := errors.AsType[*runner.StuckError](err)
	switch {
	case !isStuck:
		return r.completed(p.System, err)
	case p.inRealTime == nil:
		return r.completed(p.System, exit.BadInput(fmt.Errorf("%w. Remove --set time=virtual to measure it in real time", stuck)))
	}
	r.noteStuck(p.System, &stuckStep{s.Name, stuck})
	return false
}

// search interleaves the searches of the systems, and returns the knees that they found.
func (r *scoreRun) search(ctx context.Context, plans []systemPlan) map[string]float64 {
	if r.stopped(ctx) {
		return nil
	}
	var searches []*saturate.Search
	for _, p := range plans {
		h, err := saturate.BeginSearch(ctx, filepath.Join(r.dir, p.System, scorecard.SearchStep), p.Speed.Search, p.Speed.Params, nil, r.show)
		if r.completed(p.System, err) {
			searches = append(searches, h)
		}
	}
	saturate.Interleave(ctx, r.show, searches...)
	knees := map[string]float64{}
	for _, h := range searches {
		y := h.Systems[0].Found
		if r.completed(y.Name, h.Conclude(ctx, r.terminal, r.output)) && y.Knee.Found() {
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
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed = errors.Join(r.failed, fmt.Errorf("%s: %w", system, err))
	return false
}

func (r *scoreRun) stopped(ctx context.Context) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return ctx.Err() != nil || exit.IsUnwritable(r.failed)
}

func byClass(plans []systemPlan) (classes [][]systemPlan) {
	for _, p := range plans {
		i := slices.IndexFunc(classes, func(class []systemPlan) bool { return class[0].Class == p.Class })
		if i < 0 {
			i = len(classes)
			classes = append(classes, nil)
		}
		classes[i] = append(classes[i], p)
	}
	return classes
}
