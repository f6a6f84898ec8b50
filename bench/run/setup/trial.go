package setup

import (
	"fmt"
	"slices"

	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

// A Trial is one planned trial of a scenario.
type Trial struct {
	Name     string             // also the name of its directory
	Label    string             // the system's label plus the matrix cell
	Scenario *scenario.Scenario // the cell's scenario, with rates resolved for this system
	System   scenario.System
	Variant  []results.Variable // the cell's values
	Repeat   int                // 1-based
	Part     int                // 1 for the original trial, and higher for continuations
	First    int                // the number of episodes in earlier parts
	Agent    int                // the 1-based load agent whose share this is, or 0
}

// Virtual reports whether the trial is in virtual time.
func (p Trial) Virtual() bool { return p.Scenario.Time == scenario.Virtual }

// List returns every trial in the order of the report: by repeat, and then as the scenario lists them.
func List(s *scenario.Scenario) (all []Trial) {
	for r := 1; r <= s.Repeat; r++ {
		for _, c := range s.Cells() {
			variant, suffix := variantOf(s.Matrix, c.Values, chaos.Timeout(c.Timing.Election))
			for _, y := range c.Cast() {
				label := y.Label + suffix
				all = append(all, Trial{
					Name: fmt.Sprintf("%s-%d", label, r), Label: label, Scenario: c.For(y), System: y,
					Variant: variant, Repeat: r, Part: 1,
				})
			}
		}
	}
	return all
}

// Faults returns every fault of the trial, including those that prepare an episode.
func (p Trial) Faults() (all []chaos.Fault) {
	for _, step := range p.Scenario.Faults {
		all = slices.Concat(all, step.Stage, []chaos.Fault{step.Fault})
	}
	return all
}
