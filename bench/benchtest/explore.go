package benchtest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/internal/commands/explore"
)

// A Search bounds the work of [Explore]. Its fields are the flags of nines explore.
type Search struct {
	For    time.Duration // for each system; the default is one minute, and shrinking may take as long again
	Trials uint64        // if not 0, also stop after this many trials
	// Faults replaces the kinds of fault that the system must tolerate. Include and Exclude change them.
	Faults, Include, Exclude []string
}

// Explore searches for faults that break the systems of a scenario, as nines explore does, in virtual time and in
// this process. The scenario has no faults and no duration, and the search leaves its other fields alone:
//
//	benchtest.Explore(t, "systems: [mine]", benchtest.Search{For: time.Minute}, benchtest.System{Name: "mine", Open: Open})
//
// The first finding of each system fails the test, with a shrunk scenario that [Run] reproduces. Its files are
// kept. A panic in a goroutine of the system, or a trial that hangs, ends the process. Explore sets GOMAXPROCS
// to 1 while a trial runs, so the test should not be parallel.
//
// NINES_SET applies as in Run, so NINES_SET=seed=2 selects other trials.
func Explore(t testing.TB, scenario string, search Search, own ...System) {
	t.Helper()
	spaces, seed, err := spacesOf(scenario, os.Getenv(overridesVar), search, own)
	if err != nil {
		t.Fatal(err)
	}
	for _, space := range spaces {
		report, failed, err := exploreSpace(t.Context(), space, seed, search)
		switch {
		case err != nil:
			t.Fatalf("%s: %v", space.Label, err)
		case failed:
			t.Error(report)
		default:
			t.Log(report)
		}
	}
}

func spacesOf(text, overrideList string, search Search, own []System) (spaces []*explore.Space, seed uint64, err error) {
	extra, err := adapt(own)
	if err != nil {
		return nil, 0, err
	}
	sets, err := parseOverrides(overrideList)
	if err != nil {
		return nil, 0, err
	}
	common, err := explore.ParseOptions(text, sets.of(""), extra)
	if err != nil {
		return nil, 0, err
	}
	for i, y := range common.Scenario.Systems {
		o, err := explore.ParseOptions(text, sets.of(y.Label), extra)
		if err != nil {
			return nil, 0, err
		}
		o.System, o.Only, o.Include, o.Exclude = o.Scenario.Systems[min(i, len(o.Scenario.Systems)-1)], search.Faults, search.Include, search.Exclude
		space, err := explore.NewSpace(o)
		if err != nil {
			return nil, 0, err
		}
		if !space.Virtual {
			return nil, 0, fmt.Errorf("system %s: a test searches in virtual time: for real servers or real time, use nines explore", y.Label)
		}
		spaces = append(spaces, space)
	}
	return spaces, common.Scenario.Seed, nil
}

// exploreSpace searches one system, and describes the result.
func exploreSpace(ctx context.Context, space *explore.Space, seed uint64, limits Search) (report string, failed bool, err error) {
	dir, err := os.MkdirTemp("", "nines-explore-")
	if err != nil {
		return "", false, err
	}
	budget := cmp.Or(limits.For, time.Minute)
	search := explore.Search{
		Space: space, Runner: space.InMemory(panicWithStacks), Dir: dir, State: explore.State{Seed: seed},
		Budget: budget, Overtime: budget, Trials: limits.Trials, First: true,
	}
	err = search.Run(ctx)
	state := &search.State
	lines := []string{state.Headline()}
	for _, f := range state.Violations() {
		lines = append(lines, fmt.Sprintf("%s (%s): %s", f.Title, f.Class, f.Why), f.History(), space.File(f),
			"For details, run: nines report "+filepath.Join(dir, f.Dir, explore.RunDir))
	}
	if len(state.Violations()) == 0 {
		lines, err = append(lines, space.Covered(state)...), cmp.Or(err, os.RemoveAll(dir))
	}
	return strings.Join(lines, "\n"), len(state.Violations()) > 0 || !state.Conclusive(), err
}
