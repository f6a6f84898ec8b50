package saturate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"nines/analysis"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/internal/humanize"
	"nines/results"
)

// A Search finds the knee of each system of one results directory: the highest rate that it sustains.
type Search struct {
	*runner.LockedRun
	scenario *scenario.Scenario // each trial overrides the load of this scenario
	params   results.Search
	try      func(ctx context.Context, dir string, p assembly.Trial, show *console.TrialProgress) (analysis.Summary, error)
	show     *console.Display
	all      []analysis.Summary // the trials so far, in order
	Systems  []*systemSearch
	err      error // what ended the search early
}

// A systemSearch is one system's part of a search.
type systemSearch struct {
	in      *Search
	adapter string
	host    assembly.Host
	trials  []analysis.Summary
	took    []time.Duration   // how long each trial took, with its analysis
	Found   saturation.System // what the trials show, which takes long to compute
}

// BeginSearch creates and locks the results directory of a search. The caller releases it.
func BeginSearch(ctx context.Context, out string, plan runner.Plan, p results.Search, target *kubetarget.Target, show *console.Display) (*Search, error) {
	s := plan.Scenario
	m := resultdir.WithKubernetes(results.Manifest{Command: plan.Command, Search: &p}, s, target)
	run, undo, err := resultdir.Create(out, s, m)
	if err != nil {
		return nil, err
	}
	for _, line := range append(append(runner.SearchOutline(s, p), runner.Notices(s)...), "results: "+run.Dir()) {
		show.Line("%s", line)
	}
	held, err := runner.LockRun(ctx, run, undo)
	if err != nil {
		return nil, err
	}
	held.Target = target
	h := &Search{LockedRun: held, scenario: s, params: p, try: held.RunAlone, show: show}
	for _, y := range s.Systems {
		host := assembly.HostOf(s.Host, y.Name)
		h.Systems = append(h.Systems, &systemSearch{in: h, adapter: y.Name, host: host, Found: saturation.New(y.Label)})
	}
	return h, nil
}

// Conclude reports the search, and returns its error or its exit status.
func (h *Search) Conclude(ctx context.Context, t console.Terminal, o console.Mode) error {
	if len(h.all) == 0 && h.Undo() {
		return fmt.Errorf("%w (nothing was kept)", h.err)
	}
	return resultdir.Conclude(ctx, t, o, h.Run, h.all, h.err)
}

// measure runs the trial for one rate or number of sessions, and records the result.
func (s *systemSearch) measure(ctx context.Context, point results.Variable, at console.Position) error {
	h := s.in
	began := time.Now()
	run, err := results.Open(h.Run.Dir()) // reread, because trial processes update the manifest
	if err != nil {
		return err
	}
	e := h.entry(s.Found.Name, point)
	p, err := resultdir.AddedTrial(run.Manifest().Scenario, e, assembly.OutsideOf(h.scenario)...)
	if err != nil {
		return err
	}
	if err := run.Add(e); err != nil {
		return err
	}
	stage := h.show.Begin(at, p)
	sum, err := h.try(ctx, h.Run.Dir(), p, stage)
	stage.Close()
	switch {
	case errors.Is(err, exit.ErrInterrupted):
		return fmt.Errorf("%w during trial %d, %s", exit.ErrInterrupted, len(h.all)+1, p.Name)
	case err != nil:
		return err
	}
	h.all = append(h.all, sum)
	s.trials = append(s.trials, sum)
	if found := saturation.Of(s.trials, h.params).Systems; len(found) > 0 {
		s.Found = found[0]
	}
	s.took = append(s.took, time.Since(began))
	s.printResult(stage.Title, &sum)
	return nil
}

// entry returns the manifest entry for a trial at one rate or session count. Its repeat number follows
// those of earlier trials at that value.
func (h *Search) entry(label string, point results.Variable) results.Entry {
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
func (s *systemSearch) printResult(head string, sum *analysis.Summary) {
	text := fmt.Sprintf("%.0f op/s", sum.Throughput)
	if p99 := float64(sum.Response.P99); !math.IsNaN(p99) && !math.IsInf(p99, 1) {
		text += ", p99 " + humanize.Millis(p99)
	}
	if sum.Facts.Rate > 0 {
		j := s.Found.Open[len(s.Found.Open)-1]
		text += ": " + string(j.Outcome)
		if j.Why != "" {
			text += " (" + j.Why + ")"
		}
	}
	if sum.Verdict == analysis.VerdictUnknown {
		text += ", verdict unknown"
	}
	s.in.show.Line("%s: %s", head, text)
	if s.Found.Left(s.in.params, s.took) == 0 {
		s.in.show.Line("%s: knee %s", s.Found.Name, s.Found.Knee)
	}
}

// runSaturation searches for the highest rate that each system of a scenario sustains.
func runSaturation(ctx context.Context, t console.Terminal, c runner.Options, plan runner.Plan, p results.Search) error {
	s := plan.Scenario
	target, err := c.Preflight(ctx, t, []runner.Pending{{Scenario: s, Trials: assembly.List(s), Search: &p, Warnings: plan.Warnings}})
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
	h, err := BeginSearch(ctx, c.Out, plan, p, target, show)
	if err != nil {
		return err
	}
	defer h.Release()
	Interleave(ctx, show, h)
	show.Close()
	return h.Conclude(ctx, t, c.Output)
}

// pointSets returns the overrides that turn a scenario into the trial of one point. Fields that derive
// from the load are reset, so that they are derived again.
func pointSets(s *scenario.Scenario, point results.Variable) []results.Variable {
	baseline := point.Name == rounds.BaselineVariable
	inRound := baseline || point.Name == rounds.Variable || point.Name == rounds.PeakVariable
	if inRound {
		point.Name = saturation.Sessions
	}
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
	if point.Name == saturation.Sessions { // these trials need no p99 and no backlog, so they can be short
		sets = append(sets, results.Variable{Name: "duration", Value: max(time.Second, s.Duration/3).String()})
	}
	if inRound && inProcess(s) { // there are no connections to open, and no backlog to clear
		sets = append(sets, results.Variable{Name: "warmup", Value: (s.Warmup / 2).String()})
	}
	if n, err := strconv.Atoi(point.Value); err == nil && point.Name == saturation.Sessions && n < s.Load.Agents { // every agent needs a session
		sets = append(sets, results.Variable{Name: "load.agents", Value: point.Value})
	}
	if baseline {
		sets = append(sets, results.Variable{Name: "systems", Value: "[" + rounds.BaselineSystem + "]"})
		sets = append(sets, results.Variable{Name: "leader"})
	}
	return sets
}
