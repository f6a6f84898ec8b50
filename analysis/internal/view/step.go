package view

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/results/measure/faultexpr"
)

// A Step is one step of the fault schedule. It is injected once per trial, or repeatedly if it has the
// every field.
type Step struct {
	Index  int    // position in the scenario
	Letter string // A, B, …: a short name for labels
	Fault  string // as written in the scenario; two steps may have the same text
}

// Steps returns the fault steps of a run in scenario order. If matrix cells have different faults at the
// same position, each of those is a separate step.
func (r *Run) Steps() []Step {
	var steps []Step
	for _, t := range r.Trials {
		for j := range t.Episodes {
			e := &t.Episodes[j]
			if !slices.ContainsFunc(steps, func(s Step) bool { return s.Is(e) }) {
				steps = append(steps, Step{Index: e.Step, Fault: e.Fault})
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return a.Index - b.Index })
	for i := range steps {
		steps[i].Letter = letter(i)
	}
	return steps
}

// Name returns the fault for a label.
func (s Step) Name() string { return faultexpr.ShortName(s.Fault) }

// Is reports whether an episode is an injection of this step.
func (s Step) Is(e *analysis.Episode) bool { return s.Index == e.Step && s.Fault == e.Fault }

// letter returns the ith name in the sequence A to Z, A2 to Z2, and so on.
func letter(i int) string {
	l := string(rune('A' + i%26))
	if n := i / 26; n > 0 {
		l += fmt.Sprint(n + 1)
	}
	return l
}
