package explore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/testbed/support/golden"
)

// A fakeRunner has a defect whose cause is known: a set of texts that must all be in the scenario.
type fakeRunner struct {
	needs []string
	every int64 // if not 0, only one in this many trials that could show the defect does
	runs  atomic.Int64
}

func (*fakeRunner) Parallel() int { return 3 }

func (r *fakeRunner) Run(_ context.Context, j Job) (Outcome, error) {
	o := Outcome{Coverage: Coverage{Trials: 1}, Deterministic: r.every == 0}
	if slices.ContainsFunc(r.needs, func(text string) bool { return !strings.Contains(j.Scenario, text) }) || r.every > 0 && r.runs.Add(1)%r.every != 0 {
		return o, nil
	}
	o.Symptoms = []Symptom{{Class: Safety, Kind: "durable", Title: "lost write"}, {Class: Liveness, Kind: "no-convergence"}}
	if j.Keeps(&o) != nil {
		return o, os.Mkdir(j.Keep, 0o755)
	}
	return o, nil
}

func newSearch(t *testing.T, system string, r Runner) *Search {
	return &Search{Space: spaceOf(t, system), Runner: r, Dir: t.TempDir(), Budget: time.Hour, ShrinkBudget: time.Hour, Trials: 400, State: State{Seed: 1}}
}

func TestShrinkingFindsTheCause(t *testing.T) {
	t.Parallel()
	for _, needs := range [][]string{{}, {"isolate("}, {"kill(", "delay("}, {"slow-sync(", "snapshot_every"}} {
		s := newSearch(t, "paxos", &fakeRunner{needs: needs})
		if err := s.Run(t.Context()); err != nil || len(s.State.Findings) != 1 {
			t.Fatalf("%v: %v, and %d findings; want one, because the second symptom has the same cause", needs, err, len(s.State.Findings))
		}
		f := s.State.Findings[0]
		text, err := os.ReadFile(filepath.Join(s.Dir, f.Dir, ScenarioFile))
		settings := len(slices.DeleteFunc(slices.Clone(needs), func(text string) bool { return strings.HasSuffix(text, "(") }))
		if err != nil || f.Plan.FaultCount() != len(needs)-settings || len(f.Plan.Optional) != settings || f.Plan.Rate >= 10 || !f.Shrunk || f.Reproduced != f.Runs {
			t.Errorf("%v: %v: %+v\n%s", needs, err, f, text)
		}
		if left, _ := os.ReadDir(s.Dir); len(left) != 1 || s.State.Coverage.Trials != 400 {
			t.Errorf("%v: %d trials, and the directory has %v", needs, s.State.Coverage.Trials, left)
		}
	}
}

func TestReproductionRate(t *testing.T) {
	s := newSearch(t, "etcd", &fakeRunner{needs: []string{"isolate("}, every: 2})
	s.First = true
	if err := s.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if f := s.State.Findings[0]; f.Reproduced != 5 || f.Runs != 10 || f.Deterministic {
		t.Errorf("%+v, want it reproduced in 5 of 10 runs", f)
	}
}

func TestHistoryOfFinding(t *testing.T) {
	messages := golden.Open(t)
	one := Plan{Faults: make([]Fault, 1)}
	for name, f := range map[string]Finding{
		"no fault":     {Runs: 3, Reproduced: 3, Confirmed: true, Deterministic: true, Shrunk: true, OriginalFaults: 2},
		"5 of 10":      {Runs: 10, Reproduced: 5, Confirmed: true, Shrunk: true, OriginalFaults: 4, Plan: one},
		"unconfirmed":  {Runs: 10, OriginalFaults: 1, Plan: one},
		"not repeated": {OriginalFaults: 1, Plan: one},
	} {
		f.Trial = 7
		f.After = time.Minute
		messages.Check(t, name, f.History())
	}
}

func TestResume(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := newSearch(t, "paxos", &fakeRunner{needs: []string{"kill(", "delay("}})
	s.Changed = func(_ *State, found, _ *Finding) {
		if found != nil {
			cancel()
		}
	}
	if err := s.Run(ctx); !errors.Is(err, context.Canceled) || s.State.Findings[0].Shrunk || s.State.Started >= s.Trials {
		t.Fatalf("%v: %+v", err, s.State)
	}
	resumed := newSearch(t, "paxos", s.Runner)
	resumed.Dir, resumed.State = s.Dir, s.State
	if err := resumed.Run(t.Context()); err != nil || len(resumed.State.Findings) != 1 || resumed.State.Findings[0].Plan.FaultCount() != 2 || resumed.State.Coverage.Trials != 400 {
		t.Errorf("%v: %+v", err, resumed.State)
	}
}

// Earlier releases did not record the time scale.
func TestResumeOfAnEarlierRelease(t *testing.T) {
	s := newSearch(t, "etcd", &fakeRunner{needs: []string{"isolate("}})
	f := &Finding{Class: Safety, Kind: "durable", Title: "lost write", Dir: "durable", Plan: scheduleOf(s.Space, 1, 3), Runs: 10, Reproduced: 4, Confirmed: true}
	s.First, s.State.Started, s.State.Findings = true, 3, []*Finding{f}
	if err := s.Run(t.Context()); err != nil || s.State.Started != 3 || !f.Shrunk || f.Plan.FaultCount() != 1 {
		t.Errorf("%v: %+v, %+v", err, s.State, f)
	}
}

// A luckyRunner shows the symptom once without its cause.
type luckyRunner struct {
	fakeRunner
	used bool
}

func (*luckyRunner) Parallel() int { return 1 }

func (r *luckyRunner) Run(ctx context.Context, j Job) (Outcome, error) {
	if !r.used {
		r.used = true
		return new(fakeRunner).Run(ctx, j)
	}
	return r.fakeRunner.Run(ctx, j)
}

func TestFindingThatDoesNotReproduceIsReplaced(t *testing.T) {
	s := newSearch(t, "paxos", &luckyRunner{needs: []string{"kill(", "delay(", "snapshot_every"}})
	s.First = true // the first trial does not end the search
	if err := s.Run(t.Context()); err != nil || len(s.State.Findings) != 1 || s.State.Findings[0].Trial == 1 || s.State.Findings[0].Reproduced != 3 {
		t.Errorf("%v: %+v", err, s.State.Findings[0])
	}
}

func TestSlowTrialInVirtualTimeIsGivenUp(t *testing.T) {
	s := newSearch(t, "paxos", &timedRunner{parallel: 1, takes: func(string) time.Duration { return time.Minute }})
	s.Trials = 3
	synctest.Test(t, func(t *testing.T) {
		if err := s.Run(t.Context()); err != nil || s.State.Coverage.Inconclusive != 3 || s.State.Spent != 3*slowTrial {
			t.Errorf("%v: %+v", err, s.State)
		}
	})
}

type deadRunner struct{}

func (deadRunner) Parallel() int { return 2 }

func (deadRunner) Run(context.Context, Job) (Outcome, error) {
	return Outcome{NotRun: "start: no such file"}, nil
}

func TestASystemThatDoesNotStart(t *testing.T) {
	s := newSearch(t, "etcd", deadRunner{})
	if err := s.Run(t.Context()); !errors.Is(err, ErrNotRunning) || !strings.Contains(err.Error(), "no such file") || s.State.Coverage.NotRun > 10 || s.State.Conclusive() {
		t.Errorf("%v: %+v", err, s.State)
	}
}
