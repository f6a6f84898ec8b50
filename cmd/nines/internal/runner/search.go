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
	"nines/internal/base/humanize"
	"nines/internal/run/assembly"
	"nines/results"
)

// A saturationSearch finds the knee of each system: the highest rate that it sustains.
type saturationSearch struct {
	dir      string
	scenario *scenario.Scenario // each trial overrides the load of this scenario
	params   results.Search
	try      func(ctx context.Context, dir string, p assembly.Trial, show *console.TrialProgress) (analysis.Summary, error)
	show     *console.Display
	all      []analysis.Summary       // the trials so far, in order
	systems  map[string]*systemSearch // by label
}

// A systemSearch is one system's part of a search.
type systemSearch struct {
	trials []analysis.Summary
	took   []time.Duration   // how long each trial took, with its analysis
	found  saturation.System // what the trials show, which takes long to compute
}

// run measures until every system's search is finished. The systems take turns, so that drift in the
// machine's speed affects all alike.
func (h *saturationSearch) run(ctx context.Context) error {
	defer console.AnnounceInterrupt(ctx, h.show)()
	for busy := true; busy; {
		busy = false
		for _, y := range h.scenario.Systems {
			s := h.system(y.Label)
			point, more := s.found.NextAfter(h.params, s.took)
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

// system returns the current state of one system's search.
func (h *saturationSearch) system(label string) *systemSearch {
	if h.systems[label] == nil {
		h.systems[label] = &systemSearch{found: saturation.New(label)}
	}
	return h.systems[label]
}

// position estimates how many trials and how much time the search still needs.
func (h *saturationSearch) position() console.Position {
	p := console.Position{Index: len(h.all) + 1, Total: len(h.all)}
	for _, y := range h.scenario.Systems {
		s := h.system(y.Label)
		left := s.found.LeftAfter(h.params, s.took)
		p.Total += left
		if len(s.took) > 0 {
			p.Remaining += time.Duration(left) * s.took[len(s.took)-1]
		}
	}
	return p
}

// measure runs the trial for one rate or number of sessions, and records the result.
func (h *saturationSearch) measure(ctx context.Context, label string, point results.Variable) error {
	began := time.Now()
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
	stage := h.show.Begin(h.position(), p)
	sum, err := h.try(ctx, h.dir, p, stage)
	stage.Close()
	switch {
	case errors.Is(err, exit.ErrInterrupted):
		return fmt.Errorf("%w during trial %d, %s", exit.ErrInterrupted, len(h.all)+1, p.Name)
	case err != nil:
		return err
	}
	h.all = append(h.all, sum)
	s := h.system(label)
	s.trials = append(s.trials, sum)
	if found := saturation.Of(s.trials, h.params).Systems; len(found) > 0 {
		s.found = found[0]
	}
	s.took = append(s.took, time.Since(began))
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
	y := h.system(label)
	if s.Facts.Rate > 0 {
		j := y.found.Open[len(y.found.Open)-1]
		text += ": " + string(j.Outcome)
		if j.Why != "" {
			text += " (" + j.Why + ")"
		}
	}
	if s.Verdict == analysis.VerdictUnknown {
		text += ", verdict unknown"
	}
	h.show.Line("%s: %s", head, text)
	if y.found.LeftAfter(h.params, y.took) == 0 {
		h.show.Line("%s: knee %s", label, y.found.Knee)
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
	h := &saturationSearch{dir: run.Dir(), scenario: s, params: p, try: held.runAlone, show: show, systems: map[string]*systemSearch{}}
	err = h.run(ctx)
	show.Close()
	if len(h.all) == 0 && undo() {
		return fmt.Errorf("%w (nothing was kept)", err)
	}
	return resultdir.Conclude(ctx, t, c.Output, run, h.all, err)
}

// searchOutline returns the lines that describe a search before it starts.
func searchOutline(s *scenario.Scenario, p results.Search) []string {
	limit := time.Duration(len(s.Systems)) * p.TimeLimit
	return []string{
		fmt.Sprintf("%s: %s; %s, no faults", s.Name, describeSystems(s), s.Workload.Name+plusProbes(s)),
		fmt.Sprintf("SLO: p99 latency within %s; trials of %s after %s of warm-up; up to %s in all",
			humanize.Span(p.SLO), humanize.Span(s.Duration), humanize.Span(s.Warmup), humanize.Span(limit)),
	}
}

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
	if point.Name == saturation.Sessions { // these trials only choose the first rate, so they can be short
		sets = append(sets, results.Variable{Name: "duration", Value: max(time.Second, s.Duration/3).String()})
	}
	if n, err := strconv.Atoi(point.Value); err == nil && point.Name == saturation.Sessions && n < s.Load.Agents { // every agent needs a session
		sets = append(sets, results.Variable{Name: "load.agents", Value: point.Value})
	}
	return sets
}
