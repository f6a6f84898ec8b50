package explore

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// A flakyRunner has a defect that needs an isolated node, and then shows in a quarter of the runs.
type flakyRunner struct {
	random *rand.Rand
	// bySeed makes the seed decide, as it nearly does for goroutines in virtual time. The trial that finds the defect
	// is then a rare exception among the runs of its seed.
	bySeed bool
	shows  map[string]bool // by seed
}

func (*flakyRunner) Parallel() int { return 1 }

func (r *flakyRunner) Run(_ context.Context, j Job) (Outcome, error) {
	o := Outcome{Coverage: Coverage{Trials: 1}}
	shows := r.random.IntN(4) == 0
	if seed := regexp.MustCompile(`seed: \d+`).FindString(j.Scenario); r.bySeed && j.Want == "" {
		r.shows[seed] = false
	} else if decided, ok := r.shows[seed]; r.bySeed && ok {
		shows = decided
	} else {
		r.shows[seed] = shows
	}
	if !shows || !strings.Contains(j.Scenario, "isolate(") {
		return o, nil
	}
	o.Symptoms = []Symptom{{Class: Safety, Kind: "durable", Title: "lost write"}}
	if j.Keeps(&o) != nil {
		return o, os.Mkdir(j.Keep, 0o755)
	}
	return o, nil
}

func TestBugInAQuarterOfTheRunsIsConfirmedAndShrunk(t *testing.T) {
	t.Parallel()
	const searches = 40
	for _, c := range []struct {
		system string
		bySeed bool
	}{{"etcd", false}, {"paxos", false}, {"paxos", true}} {
		confirmed, shrunk := 0, 0
		s := newSearch(t, c.system, nil)
		for seed := range uint64(searches) {
			p := Plan{Seed: 1000 + 100*seed, Nodes: 3, Duration: 10 * time.Second, Rate: 10}
			for i := range 8 {
				p.Faults = append(p.Faults, Fault{At: time.Duration(i+1) * time.Second, For: time.Second / 2, Parts: []string{"kill(leader)"}})
			}
			p.Faults[seed%8].Parts = []string{"isolate(leader)"}
			r := &flakyRunner{random: rand.New(rand.NewPCG(seed, 0)), bySeed: c.bySeed, shows: make(map[string]bool)}
			if _, err := r.Run(t.Context(), Job{Scenario: s.Space.Scenario(p), Known: []string{"durable"}}); err != nil {
				t.Fatal(err)
			}
			f := &Finding{Class: Safety, Kind: "durable", Title: "lost write", Dir: "durable", Plan: p}
			s.Runner, s.Trials, s.State = r, 1, State{Started: 1, TimeScale: s.Space.unit, Findings: []*Finding{f}}
			if err := errors.Join(os.MkdirAll(filepath.Join(s.Dir, f.Dir), 0o755), s.Run(t.Context())); err != nil {
				t.Fatal(err)
			}
			if f.Confirmed {
				confirmed++
			}
			if f.Plan.FaultCount() == 1 {
				shrunk++
			}
		}
		t.Logf("%+v: %d of %d confirmed, and %d shrunk to one fault", c, confirmed, searches, shrunk)
		if confirmed < searches-1 || shrunk < searches*9/10 {
			t.Errorf("%+v: too few", c)
		}
	}
}
