package scorecard

import (
	"os"
	"slices"
	"time"

	"nines/analysis/scorecard"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/sliceset"
	"nines/results"
)

// A stepID names a step by the index of its system's plan.
type stepID struct {
	plan int
	name string
}

// A group is steps that must run on one machine.
type group struct {
	steps    []stepID
	pending  []runner.Pending
	forSpeed bool // it compares the speed of a class of systems
}

// groupSteps puts every step of the plans in one group:
//
//   - The steps of a class that measure speed in real time are one group, because their values are compared.
//   - The other steps of an in-process system are one, because all are repeated if it cannot run in virtual time.
//   - Each step with faults of a real server is one, and so is its search for bugs.
func groupSteps(plans []systemPlan) (groups []*group, err error) {
	type key struct {
		class        scorecard.Class
		system, step string // empty for the group of a class
	}
	byKey := make(map[key]*group)
	for i, p := range plans {
		pending, err := p.pending()
		if err != nil {
			return nil, err
		}
		for n, name := range p.row().Planned {
			k := key{class: p.Class}
			switch hasFaults := name == scorecard.FaultStep || name == scorecard.MoreFaultsStep || name == scorecard.ExploreStep; {
			case p.InProcess && n < len(p.Runs):
				k.system = p.System
			case hasFaults:
				k.system, k.step = p.System, name
			}
			if byKey[k] == nil {
				byKey[k] = &group{forSpeed: k.system == ""}
				groups = append(groups, byKey[k])
			}
			g := byKey[k]
			g.steps, g.pending = append(g.steps, stepID{i, name}), append(g.pending, pending[n])
		}
	}
	return groups, nil
}

// assign returns the index of each group's slice.
func assign(groups []*group, count int) []int {
	var weights []time.Duration
	for _, g := range groups {
		weights = append(weights, runner.NominalDuration(g.pending...))
	}
	return results.AssignSlices(weights, count)
}

func pendingBySlice(groups []*group, count int) [][]runner.Pending {
	runs := make([][]runner.Pending, count)
	for i, index := range assign(groups, count) {
		runs[index-1] = append(runs[index-1], groups[i].pending...)
	}
	return runs
}

func division(groups []*group, slice results.Slice) runner.Division {
	return runner.Division{
		Slice: slice, Groups: len(groups), WhyEmpty: "There are more slices than groups of steps that must share a machine.",
		Among: func(count int) [][]runner.Pending { return pendingBySlice(groups, count) },
	}
}

// checkSliceable is [runner.CheckSliceable] for all steps, including those of other slices.
func checkSliceable(groups []*group) error {
	for _, g := range groups {
		for _, step := range g.pending {
			if err := runner.CheckSliceable(step.Scenario); err != nil {
				return err
			}
		}
	}
	return nil
}

// divide records in the rows which slice has each step, and returns the groups of this slice.
func divide(c *scorecard.Card, groups []*group) (own []*group, err error) {
	if err := checkSliceable(groups); err != nil {
		return nil, err
	}
	workdir, _ := os.Getwd() // without one, paths are compared as they are
	for i, index := range assign(groups, c.Slice.Count) {
		g := groups[i]
		if c.Slice.Has(index) {
			own = append(own, g)
		}
		for n, step := range g.steps {
			fields, err := sliceset.ScenarioProperties(g.pending[n].Scenario, workdir)
			if err != nil {
				return nil, err
			}
			row := &c.Rows[step.plan]
			if row.Split == nil {
				row.Split = make(map[string]scorecard.Assignment)
			}
			both := sliceset.Digest(step.name, fields)
			row.Split[step.name] = scorecard.Assignment{Slice: index, Scenario: both.Value, Relative: both.Relative}
		}
	}
	return own, nil
}

// restrict returns the plans with only the steps of the groups, and without the plans that have none of them.
func restrict(plans []systemPlan, groups []*group) (left []systemPlan) {
	for i, p := range plans {
		has := func(name string) bool {
			return slices.ContainsFunc(groups, func(g *group) bool { return slices.Contains(g.steps, stepID{i, name}) })
		}
		p.others = slices.DeleteFunc(slices.Clone(p.Runs), func(s plannedStep) bool { return has(s.Name) })
		p.Runs = slices.DeleteFunc(slices.Clone(p.Runs), func(s plannedStep) bool { return !has(s.Name) })
		if !has(scorecard.SearchStep) {
			p.Speed = nil
		}
		if len(p.Runs) > 0 || p.Speed != nil {
			left = append(left, p)
		}
	}
	return left
}
