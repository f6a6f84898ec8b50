package explore

import (
	"context"
	"hash/crc32"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/internal/sleep"
)

// A timedRunner takes time for each trial, and records the scenarios that it completes.
type timedRunner struct {
	parallel int
	takes    func(scenario string) time.Duration
	symptom  func(scenario string) (title string)

	mu        sync.Mutex
	completed []string
}

func (r *timedRunner) Parallel() int { return r.parallel }

func (r *timedRunner) Run(ctx context.Context, j Job) (o Outcome, err error) {
	if !sleep.For(ctx, r.takes(j.Scenario)) {
		return o, context.Cause(ctx)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.completed, o.Coverage.Trials = append(r.completed, j.Scenario), 1
	if r.symptom != nil && r.symptom(j.Scenario) != "" {
		o.Symptoms = []Symptom{{Class: Safety, Kind: "linearizable", Title: r.symptom(j.Scenario)}}
	}
	if j.Keeps(&o) != nil {
		err = os.Mkdir(j.Keep, 0o755)
	}
	return o, err
}

// unevenly makes trials overtake each other.
func unevenly(scenario string) time.Duration {
	return time.Duration(1+crc32.ChecksumIEEE([]byte(scenario))%60) * time.Second
}

func staleIfItHas(text string) func(string) string {
	return func(scenario string) string {
		if strings.Contains(scenario, text) {
			return "stale read"
		}
		return ""
	}
}

func TestFirstFindingDoesNotDependOnJobs(t *testing.T) {
	for seed := range uint64(5) {
		var found []uint64
		for _, jobs := range []int{1, 4, 16} {
			s := newSearch(t, "etcd", &timedRunner{parallel: jobs, takes: unevenly, symptom: staleIfItHas("loss(")})
			s.First, s.State.Seed, s.ShrinkBudget, s.Budget = true, seed, 0, 24*time.Hour
			synctest.Test(t, func(t *testing.T) {
				if err := s.Run(t.Context()); err != nil {
					t.Fatal(err)
				}
			})
			f := s.State.Findings[0]
			if found = append(found, f.Trial); uint64(s.State.Coverage.Trials) != f.Trial || !f.Confirmed || f.Trial != found[0] {
				t.Errorf("seed %d, %d jobs: found in the trials %v, of %d: %+v", seed, jobs, found, s.State.Coverage.Trials, f)
			}
		}
	}
}

func TestResumeSkipsNoTrial(t *testing.T) {
	const trials = 40
	r := &timedRunner{parallel: 8, takes: unevenly}
	s := newSearch(t, "etcd", r)
	s.Trials, s.Budget = trials, 0
	synctest.Test(t, func(t *testing.T) {
		for s.hasTrialsLeft() {
			s = &Search{Space: s.Space, Runner: r, Dir: s.Dir, State: s.State, Trials: trials, Budget: s.State.Spent + 70*time.Second}
			if err := s.Run(t.Context()); err != nil || s.State.Spent > time.Hour {
				t.Fatal(err, s.State)
			}
		}
	})
	var want []string
	for n := range uint64(trials) {
		want = append(want, s.Space.Scenario(s.Space.Plan(1, n+1)))
	}
	slices.Sort(want)
	if slices.Sort(r.completed); !slices.Equal(r.completed, want) || s.State.Coverage.Trials != trials {
		t.Errorf("%d trials completed and %d were counted, want each of %d once", len(r.completed), s.State.Coverage.Trials, trials)
	}
}

func TestFindingAfterAnUnfinishedTrialIsKept(t *testing.T) {
	r := &timedRunner{parallel: 4, symptom: staleIfItHas("seed")}
	s := newSearch(t, "etcd", r)
	r.takes = func(scenario string) time.Duration {
		if scenario == s.Space.Scenario(s.Space.Plan(1, 1)) {
			return 2 * s.Budget
		}
		return time.Second
	}
	synctest.Test(t, func(t *testing.T) {
		if err := s.Run(t.Context()); err != nil || len(s.State.Findings) != 1 || s.State.Findings[0].Trial != 2 || !slices.Equal(s.State.Pending, []uint64{1}) {
			t.Errorf("%v: %+v", err, s.State)
		}
	})
}

func TestShrinkingHasItsOwnTime(t *testing.T) {
	for limit, shrunk := range map[time.Duration]bool{0: false, 4 * time.Minute: false, 10 * time.Hour: true} {
		s := newSearch(t, "etcd", &timedRunner{parallel: 1, takes: func(string) time.Duration { return time.Minute }, symptom: staleIfItHas("isolate(")})
		s.Budget, s.ShrinkBudget = 10*time.Minute+time.Second, limit
		synctest.Test(t, func(t *testing.T) {
			const confirmations = 3
			err := s.Run(t.Context())
			if st := &s.State; err != nil || st.Coverage.Trials != 10-confirmations || st.Shrinking > limit || st.Findings[0].Shrunk != shrunk {
				t.Errorf("%v: %v: %+v, %+v", limit, err, st, st.Findings[0])
			}
		})
	}
}

// Without its cause, every trial fails the same check in another way.
func TestShrinkingKeepsTheAnomaly(t *testing.T) {
	symptom := func(scenario string) string {
		if strings.Contains(scenario, "isolate(") {
			return "stale read"
		}
		return "lost write"
	}
	s := newSearch(t, "etcd", &timedRunner{parallel: 2, takes: func(string) time.Duration { return time.Second }, symptom: symptom})
	s.First = true
	synctest.Test(t, func(t *testing.T) {
		err := s.Run(t.Context())
		if f := s.State.Findings[0]; err != nil || f.Title != "stale read" || f.Plan.FaultCount() != 1 || !f.Shrunk {
			t.Errorf("%v: %+v", err, f)
		}
	})
}
