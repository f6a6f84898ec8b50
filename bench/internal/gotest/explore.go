package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench/explore"
	"nines/bench/run/virtualtime"
	"nines/internal/humanize"
	"nines/internal/quantity"
)

// searchVar is the environment variable that replaces [Search.For].
const searchVar = "NINES_SEARCH"

// A Search bounds the work of [Suite.Explore]. See [nines/bench/benchtest.Search].
type Search struct {
	For                      time.Duration
	Trials                   uint64
	Faults, Include, Exclude []string
}

// Explore runs the saved findings of each system and, if they pass, searches for a new one.
func (u Suite) Explore(t testing.TB, limits Search) {
	t.Helper()
	budget, err := budgetOf(limits, os.Getenv(searchVar))
	if err != nil {
		t.Fatal(err)
	}
	overrides := os.Getenv(overridesVar)
	spaces, seed, err := u.spaces(overrides, limits)
	if err != nil {
		t.Fatal(err)
	}
	for i, space := range spaces {
		s := searcher{
			space: space, memory: explore.NewMemory(u.Systems, nil), artifacts: artifactDir(t),
			saved: filepath.Join("testdata", "nines", fileName(t.Name()), fileName(space.Label)),
			start: explore.State{Seed: seed}, eitherClock: u.mayLeaveVirtualTime(overrides),
		}
		lines, failed, err := s.run(t.Context(), budget, limits.Trials)
		if stuck, ok := errors.AsType[*virtualtime.StuckError](err); ok && s.eitherClock && !stuck.RealIO {
			warnOfRealTime(t.Name(), stuck)
			inRealTime, _, refused := u.inRealTime().spaces(overrides, limits)
			if refused != nil {
				t.Fatal(refused)
			}
			s.space = inRealTime[i]
			lines, failed, err = s.run(t.Context(), budget, limits.Trials)
		}
		if err != nil {
			lines = append(lines, fmt.Sprintf("%s: %v", space.Label, err))
		}
		if text := strings.Join(lines, "\n"); failed || err != nil {
			t.Error(text)
		} else {
			t.Log(text)
		}
	}
}

func budgetOf(limits Search, override string) (time.Duration, error) {
	if override == "" {
		return cmp.Or(limits.For, time.Minute), nil
	}
	d, err := quantity.Duration(override)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%s: %q: want a duration such as 5m, or 0 to run only the saved findings", searchVar, override)
	}
	return d, nil
}

// spaces returns the space of each system, and the seed of the search.
func (u Suite) spaces(overrideList string, search Search) (spaces []*explore.Space, seed uint64, err error) {
	sets, err := parseOverrides(overrideList)
	if err != nil {
		return nil, 0, err
	}
	registry := explore.InProcess(u.Systems)
	parse := func(label string) (explore.Options, error) {
		return explore.ParseOptions(u.Scenario, slices.Concat(u.Sets, sets.of(label)), registry)
	}
	common, err := parse("")
	if err != nil {
		return nil, 0, explainUnknown(err)
	}
	for i, y := range common.Scenario.Systems {
		o, err := parse(y.Label)
		if err != nil {
			return nil, 0, err
		}
		o.System, o.Only, o.Include, o.Exclude = o.Scenario.Systems[min(i, len(o.Scenario.Systems)-1)], search.Faults, search.Include, search.Exclude
		space, err := explore.NewSpace(o)
		if err != nil {
			return nil, 0, err
		}
		spaces = append(spaces, space)
	}
	return spaces, common.Scenario.Seed, nil
}

// A searcher runs the trials of one system.
type searcher struct {
	space     *explore.Space
	memory    *explore.Memory
	saved     string // the directory of its findings
	artifacts string // where to keep results; "" for the temporary directory

	start       explore.State // the seed, and the time scale once it is known
	eitherClock bool          // a trial whose virtual time sticks is no finding yet
	suspect     *suspect      // set when that has happened
}

// run runs the suspect and the saved findings and, if they pass, the search.
func (s *searcher) run(ctx context.Context, budget time.Duration, trials uint64) (lines []string, failed bool, err error) {
	if lines, err := s.checkSuspect(ctx); lines != nil || err != nil {
		return lines, true, err
	}
	lines, failed, err = s.replayAll(ctx)
	switch {
	case err != nil || failed:
		return lines, failed, err
	case budget == 0:
		return append(lines, s.space.Label+": no search, because "+searchVar+" is 0."), false, nil
	}
	found, failed, err := s.search(ctx, budget, trials)
	return append(lines, found...), failed, err
}

// search looks for one finding, saves it, and describes the result.
func (s *searcher) search(ctx context.Context, budget time.Duration, trials uint64) (lines []string, failed bool, err error) {
	crashes, err := watchForCrash(s.saved)
	if err != nil {
		return nil, false, err
	}
	defer crashes.close()
	dir, err := os.MkdirTemp(s.artifacts, "nines-explore-")
	if err != nil {
		return nil, false, err
	}
	runner := &watchedRunner{Memory: s.memory, crashes: crashes}
	search := explore.Search{
		Space: s.space, Runner: runner, Dir: dir, State: s.start,
		Budget: budget, ShrinkBudget: max(budget, time.Minute), Trials: trials, First: true,
	}
	state := &search.State
	runner.state, runner.test = state, ctx
	err = search.Run(ctx)
	if err == nil && state.Started == 0 && runner.stuck == nil { // measuring the failover took all the time
		search.Budget += state.Spent
		err = search.Run(ctx)
	}
	if unserved := s.space.OmitUnserved(&state.Coverage); unserved != nil {
		Warn(fmt.Sprintf("%s served no request of %s, which the search therefore does not cover.", s.space.Label, humanize.Either(unserved)))
	}
	findings := state.Violations()
	if len(findings) > 0 {
		lines = append(lines, state.Headline())
	}
	for _, f := range findings {
		text := s.space.File(f)
		saved := s.save(f.Kind, text)
		lines = append(lines, describe(f.Symptom), f.History(), text, saved, reportLine(filepath.Join(dir, f.Dir, explore.RunDir), nil))
	}
	switch {
	case runner.stuck != nil && s.eitherClock && len(findings) > 0:
		err = nil
		lines = append(lines, "Shrinking ended early, because the virtual clock of a trial stopped.")
	case runner.stuck != nil && s.eitherClock:
		err = runner.stuck
		if state.Started > 0 {
			s.start.TimeScale, s.start.Failover = state.TimeScale, state.Failover
			s.suspect = &suspect{scenario: runner.last, stuckAt: runner.stuck.At}
		}
	case runner.stuck != nil: // err is the same, or is lost if the search ran out of time
		err = nil
		lines = append(lines, runner.stuck.Error(), "", runner.last, s.save("hang", runner.last))
	case err == nil && len(findings) == 0:
		lines = append([]string{state.Headline()}, s.space.Covered(state)...)
	}
	if len(findings) > 0 {
		return lines, true, err
	}
	return lines, runner.stuck != nil || !state.Conclusive(), errors.Join(err, os.RemoveAll(dir))
}

// A watchedRunner notes each trial before it runs, and runs none after one has hung.
type watchedRunner struct {
	*explore.Memory
	crashes *crashWatch
	last    string // the scenario of the last trial
	stuck   *virtualtime.StuckError

	state *explore.State
	test  context.Context
}

// Run implements [explore.Runner].
func (r *watchedRunner) Run(ctx context.Context, j explore.Job) (explore.Outcome, error) {
	if r.stuck != nil {
		return explore.Outcome{}, r.stuck
	}
	r.last = j.Scenario
	if err := r.crashes.note(j.Scenario); err != nil {
		return explore.Outcome{}, err
	}
	// A trial of the search outlasts the budget. Otherwise none might finish in real time, least of all one that hangs.
	if r.state.Started > 0 && j.Want == "" {
		ctx = r.test
	}
	o, err := r.Memory.Run(ctx, j)
	r.stuck, _ = errors.AsType[*virtualtime.StuckError](err)
	return o, err
}
