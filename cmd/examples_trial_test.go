package cmd

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/cmd/internal/run"
	"nines/internal/testenv"
)

// tryTrial runs the first trial of a scenario in virtual time, with a low rate and fewer repetitions. It
// leaves out scenarios that need real servers, and those in tried.
func tryTrial(t *testing.T, c run.Command, tried map[string]bool) {
	s, err := c.Effective()
	if err != nil {
		t.Fatal(err)
	}
	if slices.ContainsFunc(assembly.Plan(s), func(p assembly.Trial) bool { return !assembly.HostFor(p).Virtual }) {
		return
	}
	c.Time = new("virtual")
	varies := func(field string) bool {
		return slices.ContainsFunc(s.Matrix, func(a scenario.Axis) bool { return strings.HasPrefix(a.Path, field) })
	}
	switch first := assembly.Plan(s)[0].Scenario; {
	case chaos.EpisodesOf(s.Faults) != nil:
		c.Set = append(c.Set, "faults[0].episodes=1")
	case len(first.Faults) == 0 && len(s.Matrix) == 0:
		c.Duration = new("2s")
	}
	if s.Load.Rate > 50 && !varies("load") {
		c.Rate = new("50")
	}
	if s.Probes.Rate > 10 && !varies("probes") {
		c.Set = append(c.Set, "probes.rate=10")
	}
	if s, err = c.Effective(); err != nil {
		t.Fatal(err)
	}
	first := assembly.Plan(s)[0]
	shorten(first.Scenario)
	text, err := first.Scenario.YAML()
	if err != nil {
		t.Fatal(err)
	}
	key := first.Name + string(text)
	if tried[key] {
		return
	}
	tried[key] = true
	if got, _ := simulateTrial(t, first); got.Counts.OK == 0 {
		t.Errorf("%s: no operation succeeded", first.Name)
	}
}

// shorten limits the number of faults, requests and keys that a trial simulates.
func shorten(s *scenario.Scenario) {
	longest := time.Duration(testenv.Seeds(20, 420)) * time.Second
	s.Load.Sessions = min(s.Load.Sessions, testenv.Seeds(1, 8))
	s.Workload.Keys = min(s.Workload.Keys, 100)
	if step := chaos.EpisodesOf(s.Faults); step != nil {
		step.For = min(step.For, longest)
		return
	}
	if len(s.Faults) > 0 { // the first fault always runs
		first := s.Faults[0]
		end := first.At + first.Jitter + first.For
		if first.Fault.Needs()&chaos.CanPoint != 0 { // it may wait as long for its failpoint
			end += first.For
		}
		longest = max(longest, end+time.Second)
	}
	if s.Duration > longest {
		s.Duration = longest
		s.Faults = slices.DeleteFunc(s.Faults, func(step chaos.Step) bool { return step.At+step.Jitter+step.For >= longest })
	}
}
