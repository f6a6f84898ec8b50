package explore

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"nines/internal/testenv"
	"nines/results"
)

// A loggingRunner notes the trials of the search itself, and has a coverage that depends on each.
type loggingRunner struct {
	fakeRunner
	mu     sync.Mutex
	trials map[string]bool
}

func (r *loggingRunner) Run(ctx context.Context, j Job) (Outcome, error) {
	o, err := r.fakeRunner.Run(ctx, j)
	o.Coverage.Requests = len(j.Scenario)
	o.Coverage.Faults = map[string]int{"kill": strings.Count(j.Scenario, "kill(")}
	r.mu.Lock()
	defer r.mu.Unlock()
	if j.Want == "" {
		r.trials[j.Scenario] = true
	}
	return o, err
}

// A splitSearch runs a search of a system whose defect needs these texts.
type splitSearch struct {
	space        *Space
	seed, trials uint64
	needs        []string
}

func (c splitSearch) run(t *testing.T, slice results.Slice, from State) (*Search, map[string]bool) {
	t.Helper()
	r := &loggingRunner{needs: c.needs, trials: make(map[string]bool)}
	from.Seed = c.seed
	s := &Search{Space: c.space, Runner: r, Dir: t.TempDir(), Budget: 1 << 60, Trials: c.trials, Slice: slice, State: from}
	if err := s.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s, r.trials
}

// merge runs and merges the slices other than the missing one, and fails if two have the same trial.
func (c splitSearch) merge(t *testing.T, count, missing int) (merged State, dir string, trials map[string]bool) {
	t.Helper()
	var parts []SliceResult
	trials = make(map[string]bool)
	for index := 1; index <= count; index++ {
		if index == missing {
			continue
		}
		slice := results.Slice{Index: index, Count: count}
		s, own := c.run(t, slice, State{})
		if want := TrialsOf(slice, c.trials); s.State.Started != want {
			t.Errorf("seed %d: slice %s started %d trials, want %d", c.seed, slice, s.State.Started, want)
		}
		for trial := range own {
			if trials[trial] {
				t.Errorf("seed %d: slice %s repeats the trial of another:\n%s", c.seed, slice, trial)
			}
			trials[trial] = true
		}
		parts = append(parts, SliceResult{slice, &s.State, func(from, to string) error { return os.CopyFS(to, os.DirFS(filepath.Join(s.Dir, from))) }})
	}
	dir = t.TempDir()
	merged, err := c.space.Merge(dir, parts)
	if err != nil {
		t.Fatal(err)
	}
	return merged, dir, trials
}

func TestSlicesRunTheWholeSearch(t *testing.T) {
	space := spaceOf(t, "paxos")
	for seed := range testenv.SeedRange(3, 30) {
		c := splitSearch{space, seed, 1 + rand.New(rand.NewPCG(seed, 0)).Uint64N(40), []string{"no trial has this"}}
		whole, want := c.run(t, results.Slice{}, State{})
		for count := 1; count <= 7; count++ {
			merged, _, got := c.merge(t, count, 0)
			if !reflect.DeepEqual(got, want) || merged.Started != c.trials || !reflect.DeepEqual(merged.Coverage, whole.State.Coverage) {
				t.Errorf("seed %d, %d slices: %d trials cover %+v, want the %d that cover %+v", seed, count, len(got), merged.Coverage, len(want), whole.State.Coverage)
			}
		}
	}
}

func TestSlicesFindWhatTheWholeSearchFinds(t *testing.T) {
	space := spaceOf(t, "paxos")
	for seed := range testenv.SeedRange(2, 20) {
		c := splitSearch{space, seed, 40, []string{"isolate("}}
		whole, _ := c.run(t, results.Slice{}, State{})
		want := whole.State.Findings[0]
		for count := 1; count <= 7; count++ {
			merged, dir, _ := c.merge(t, count, 0)
			if len(merged.Findings) != 1 || merged.Coverage.Trials != 40 {
				t.Fatalf("seed %d, %d slices: %+v, want one finding in 40 trials", seed, count, merged)
			}
			got := merged.Findings[0]
			text, err := os.ReadFile(filepath.Join(dir, got.Dir, ScenarioFile))
			if got.Kind != want.Kind || got.Trial != want.Trial || !strings.Contains(string(text), "isolate(") {
				t.Errorf("seed %d, %d slices: %+v (%v), want %+v", seed, count, got, err, want)
			}
		}
	}
}

func TestMergedSearchContinuesWithTheMissingTrials(t *testing.T) {
	c := splitSearch{spaceOf(t, "paxos"), 1, 31, []string{"no trial has this"}}
	whole, want := c.run(t, results.Slice{}, State{})
	merged, _, done := c.merge(t, 4, 2)
	resumed, rest := c.run(t, results.Slice{}, merged)
	if len(done)+len(rest) != len(want) || !reflect.DeepEqual(resumed.State.Coverage, whole.State.Coverage) {
		t.Errorf("%d and %d trials cover %+v, want %d that cover %+v", len(done), len(rest), resumed.State.Coverage, len(want), whole.State.Coverage)
	}
}

// Only every second or fourth trial checks progress.
func TestEverySliceChecksProgress(t *testing.T) {
	for _, count := range []int{2, 4, 8} {
		checks := make([]int, count)
		for n := range uint64(200 * count) {
			index, _ := locate(4*(n+1), count)
			checks[index-1]++
		}
		if slices.Min(checks) < 150 {
			t.Errorf("the slices get %v of these trials, want about 200 each", checks)
		}
	}
}

func TestMergeListsEachFindingOnce(t *testing.T) {
	lost, stale := Symptom{Class: Safety, Kind: "durable"}, Symptom{Class: Safety, Kind: "linearizable"}
	stall := Symptom{Class: Liveness, Kind: noProgress}
	found := func(y Symptom, trial uint64, faults, reproduced int, beside ...Symptom) *Finding {
		return &Finding{
			Symptom: y, Dir: fmt.Sprint(trial), Trial: trial, Plan: Plan{Faults: make([]Fault, faults)}, Beside: beside,
			Runs: 10, Reproduced: reproduced, Confirmed: reproduced > 0,
		}
	}
	for _, c := range []struct {
		name     string
		findings []*Finding // one for each slice
		want     []string   // the kind, the first trial, and the trial whose evidence is kept
	}{
		{"fewer faults", []*Finding{found(lost, 1, 3, 10), found(lost, 2, 1, 10)}, []string{"durable 1 2"}},
		{"confirmed", []*Finding{found(lost, 1, 1, 0), found(lost, 2, 3, 4)}, []string{"durable 1 2"}},
		{"more reliable", []*Finding{found(lost, 1, 1, 3), found(lost, 2, 1, 9)}, []string{"durable 1 2"}},
		{"equal", []*Finding{found(lost, 7, 1, 10), found(lost, 2, 1, 10)}, []string{"durable 2 2"}},
		{"two kinds", []*Finding{found(lost, 7, 1, 10), found(stale, 2, 1, 10)}, []string{"linearizable 2 2", "durable 7 7"}},
		{"same cause", []*Finding{found(lost, 1, 1, 10), found(stale, 2, 1, 10, lost)}, []string{"durable 1 1"}},
		{"beside an unconfirmed one", []*Finding{found(lost, 1, 1, 0), found(stale, 2, 1, 10, lost)}, []string{"durable 1 1", "linearizable 2 2"}},
		{"safety beside liveness", []*Finding{found(stall, 1, 1, 10), found(lost, 2, 1, 10, stall)}, []string{noProgress + " 1 1", "durable 2 2"}},
	} {
		var parts []SliceResult
		var copied, got []string
		for i, f := range c.findings {
			state := &State{Findings: []*Finding{f}, Symptoms: map[string]int{lost.Kind: 2, stale.Kind: 2, stall.Kind: 2}}
			parts = append(parts, SliceResult{results.Slice{Index: i + 1, Count: 2}, state, func(from, _ string) error {
				copied = append(copied, from)
				return nil
			}})
		}
		merged, err := spaceOf(t, "paxos").Merge(t.TempDir(), parts)
		for i, f := range merged.Findings {
			got = append(got, fmt.Sprint(f.Kind, " ", f.Trial, " ", copied[i]))
			if f.Seen != 4 {
				t.Errorf("%s: seen in %d trials, want the 2 of each slice", c.name, f.Seen)
			}
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q (%v), want %q", c.name, got, err, c.want)
		}
	}
}

func TestAttemptsAtASliceCountOnce(t *testing.T) {
	lost := Symptom{Class: Safety, Kind: "durable"}
	attempt := func(started uint64, seen int) SliceResult {
		state := &State{Started: started, Symptoms: map[string]int{lost.Kind: seen}}
		if seen > 0 {
			state.Findings = []*Finding{{Symptom: lost, Trial: 1}}
		}
		return SliceResult{results.Slice{Index: 1, Count: 1}, state, func(_, _ string) error { return nil }}
	}
	merged, err := spaceOf(t, "paxos").Merge(t.TempDir(), []SliceResult{attempt(9, 0), attempt(4, 2), attempt(4, 2)})
	if err != nil || merged.Started != 9 || len(merged.Findings) != 1 || merged.Findings[0].Seen != 2 {
		t.Errorf("got %+v (%v), want 9 trials, and one finding that was seen twice", merged, err)
	}
}

// The whole search lists a symptom as soon as one trial shows it without an earlier finding.
func TestMergeKeepsAFindingThatLaterStoodAlone(t *testing.T) {
	lost, stale := Symptom{Class: Safety, Kind: "durable"}, Symptom{Class: Safety, Kind: "linearizable"}
	for want, later := range map[int][]Symptom{1: {stale, lost}, 2: {stale}} {
		second := &Search{Slice: results.Slice{Index: 2, Count: 2}, State: State{Findings: []*Finding{{Symptom: stale, Trial: 2}}}}
		second.noteForMerge(&Outcome{Symptoms: []Symptom{stale, lost}}, second.State.Findings[0])
		second.noteForMerge(&Outcome{Symptoms: later}, nil)
		noCopy := func(_, _ string) error { return nil }
		merged, err := spaceOf(t, "paxos").Merge(t.TempDir(), []SliceResult{
			{results.Slice{Index: 1, Count: 2}, &State{Findings: []*Finding{{Symptom: lost, Trial: 1}}}, noCopy},
			{second.Slice, &second.State, noCopy},
		})
		if err != nil || len(merged.Findings) != want {
			t.Errorf("after a trial with %v: %d findings (%v), want %d", later, len(merged.Findings), err, want)
		}
	}
}
