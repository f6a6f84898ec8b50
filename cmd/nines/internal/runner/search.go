package runner

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"nines/analysis"
	"nines/analysis/saturation"
	"nines/bench/scenario"
	"nines/cmd/nines/internal/console"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/resultdir"
	"nines/internal/assembly"
	"nines/internal/humanize"
	"nines/results"
)

// A saturationSearch finds the knee of each system: the highest rate that it sustains.
type saturationSearch struct {
	dir      string
	scenario *scenario.Scenario // each trial overrides the load of this scenario
	params   results.Search
	try      func(ctx context.Context, dir string, p assembly.Trial, show *console.TrialProgress) (analysis.Summary, error)
	show     *console.Display
	began    time.Time
	all      []analysis.Summary  // the trials so far, in order
	systems  []saturation.System // what those trials show, which takes long to compute
}

// run measures until every system's search is finished. The systems take turns, so that drift in the
// machine's speed affects all alike.
func (h *saturationSearch) run(ctx context.Context) error {
	defer console.AnnounceInterrupt(ctx, h.show)()
	for busy := true; busy; {
		busy = false
		for _, y := range h.scenario.Systems {
			found := h.found(y.Label)
			point, more := found.Next(h.params)
			if !more {
				continue
			}
			busy = true
			if ctx.Err() != nil {
				return fmt.Errorf("%w after %s", exit.ErrInterrupted, humanize.Count(len(h.all), "trial"))
			}
			if err := h.measure(ctx, y.Label, point); err != nil {
				return err
			}
		}
	}
	return nil
}

// found returns the current state of one system's search.
func (h *saturationSearch) found(label string) saturation.System {
	for _, y := range h.systems {
		if y.Name == label {
			return y
		}
	}
	return saturation.New(label)
}

// left estimates the number of remaining trials.
func (h *saturationSearch) left() (n int) {
	for _, y := range h.scenario.Systems {
		found := h.found(y.Label)
		n += found.Left(h.params)
	}
	return n
}

// estimate returns the expected duration of that many trials, or 0 before the first has finished.
func (h *saturationSearch) estimate(trials int) time.Duration {
	if len(h.all) == 0 {
		return 0
	}
	return time.Duration(trials) * (time.Since(h.began) / time.Duration(len(h.all)))
}

// measure runs the trial for one rate or number of sessions, and records the result.
func (h *saturationSearch) measure(ctx context.Context, label string, point results.Variable) error {
	run, err := results.Open(h.dir) // reread, because trial processes update the manifest
	if err != nil {
		return err
	}
	e := h.entry(label, point)
	p, err := resultdir.AddedTrial(run.Manifest().Scenario, e)
	if err != nil {
		return err
	}
	if err := run.Add(e); err != nil {
		return err
	}
	left := h.left()
	stage := h.show.Begin(console.Position{Index: len(h.all) + 1, Total: len(h.all) + left, Remaining: h.estimate(left)}, p)
	sum, err := h.try(ctx, h.dir, p, stage)
	stage.Close()
	switch {
	case errors.Is(err, exit.ErrInterrupted):
		return fmt.Errorf("%w during trial %d, %s", exit.ErrInterrupted, len(h.all)+1, p.Name)
	case err != nil:
		return err
	}
	h.all = append(h.all, sum)
	h.systems = saturation.Of(h.all, h.params).Systems
	h.printResult(stage.Title, label, &sum)
	return nil
}

// entry returns the manifest entry for a trial at one rate or session count. Its repeat number follows
// those of earlier trials at that value.
func (h *saturationSearch) entry(label string, point results.Variable) results.Entry {
	e := results.Entry{Repeat: 1, Set: pointSets(h.scenario, point), Variant: []results.Variable{point}}
	e.System = label + resultdir.VariantSuffix(e.Variant)
	for i := range h.all {
		if h.all[i].Facts.System == e.System {
			e.Repeat++
		}
	}
	e.Trial = fmt.Sprintf("%s-%d", e.System, e.Repeat)
	return e
}

// printResult prints the result of a trial, and the knee if the trial completed its system's search.
func (h *saturationSearch) printResult(head, label string, s *analysis.Summary) {
	text := fmt.Sprintf("%.0f op/s", s.Throughput)
	if p99 := float64(s.Response.P99); !math.IsNaN(p99) && !math.IsInf(p99, 1) {
		text += ", p99 " + humanize.Millis(p99)
	}
	if s.Facts.Rate > 0 {
		j := saturation.Judge(s, h.params.SLO)
		text += ": " + string(j.Outcome)
		if j.Why != "" {
			text += " (" + j.Why + ")"
		}
	}
	if s.Verdict == analysis.VerdictUnknown {
		text += ", verdict unknown"
	}
	h.show.Line("%s: %s%s", head, text, console.FailedChecks(s))
	if found := h.found(label); found.Knee.State != saturation.Unfinished {
		h.show.Line("%s: knee %s", label, found.Knee)
	}
}

// Saturate searches for the highest rate that each system of a scenario sustains.
func Saturate(ctx context.Context, t console.Terminal, c Options, s *scenario.Scenario, p results.Search, command []string) error {
	target, err := c.preflight(ctx, t, []pending{{scenario: s, trials: assembly.List(s), search: &p}})
	if err != nil {
		return err
	}
	defer target.Close()
	show := console.NewDisplay(t.Err, c.Output.Quiet)
	defer show.Close()
	unwatch, err := show.ServeMetrics(c.Metrics)
	if err != nil {
		return err
	}
	defer unwatch()
	run, undo, err := resultdir.Create(c.Out, s, resultdir.WithKubernetes(results.Manifest{Command: command, Search: &p}, s, target))
	if err != nil {
		return err
	}
	for _, line := range append(append(searchOutline(s, p), notices(s)...), "results: "+run.Dir()) {
		show.Line("%s", line)
	}
	held, err := LockRun(ctx, run, undo)
	if err != nil {
		return err
	}
	defer held.Release()
	held.target = target
	h := &saturationSearch{dir: run.Dir(), scenario: s, params: p, try: held.runAlone, show: show, began: time.Now()}
	err = h.run(ctx)
	show.Close()
	if len(h.all) == 0 && undo() {
		return fmt.Errorf("%w (nothing was kept)", err)
	}
	return resultdir.Conclude(ctx, t, c.Output, run, h.all, err)
}

// searchOutline returns the lines that describe a search before it starts.
func searchOutline(s *scenario.Scenario, p results.Search) []string {
	each := assembly.List(s)[0].Lasts()
	about := time.Duration(len(s.Systems)) * typicalSearchTrials * each
	return []string{
		fmt.Sprintf("%s: %s; %s, no faults", s.Name, describeSystems(s), s.Workload.Name+plusProbes(s)),
		fmt.Sprintf("SLO: p99 latency within %s; trials of %s after %s of warm-up; about %s in all",
			humanize.Span(p.SLO), humanize.Span(s.Duration), humanize.Span(s.Warmup), humanize.Span(about.Round(time.Minute))),
	}
}

// typicalSearchTrials is the approximate number of trials in the search for one system.
const typicalSearchTrials = 25

// pointSets returns the overrides that turn a scenario into the trial of one point. Fields that derive
// from the load are reset, so that they are derived again.
func pointSets(s *scenario.Scenario, point results.Variable) []results.Variable {
	arrivals := s.Load.Arrivals
	switch {
	case point.Name == saturation.Sessions:
		arrivals = scenario.Closed
	case arrivals == scenario.Closed:
		arrivals = scenario.Poisson
	}
	sets := []results.Variable{{Name: "load.arrivals", Value: string(arrivals)}}
	for _, name := range []string{"rate", "sessions", "max_in_flight", "knee"} {
		v := results.Variable{Name: "load." + name} // an empty value selects the default
		if name == point.Name {
			v.Value = point.Value
		}
		sets = append(sets, v)
	}
	if n, err := strconv.Atoi(point.Value); err == nil && point.Name == saturation.Sessions && n < s.Load.Agents { // every agent needs a session
		sets = append(sets, results.Variable{Name: "load.agents", Value: point.Value})
	}
	return sets
}
