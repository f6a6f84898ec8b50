package runner

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// A trialGroup is trials of one plan that must run on the same machine.
type trialGroup struct {
	plan   int // its index
	trials []assembly.Trial
}

// comparesSpeed reports whether a trial measures a speed that depends on the machine. It must not consult --jobs, which
// may differ between the slices.
func comparesSpeed(p assembly.Trial) bool {
	return !p.Virtual() && !assembly.HostFor(p).Simulated
}

// groupsOf divides the trials of the plans into groups, and estimates the duration of each. The systems of a matrix cell
// and repeat are one group if they are compared by speed. The repeats of a cell are adjacent, so that they go to
// different slices, and a slow machine does not pass for the effect of a cell.
func groupsOf(plans []Plan) (groups []trialGroup, weights []time.Duration) {
	for i, plan := range plans {
		all := assembly.List(plan.Scenario)
		perRepeat := len(all) / plan.Scenario.Repeat
		for first, end := 0, 0; first < perRepeat; first = end {
			end = first + 1
			for end < perRepeat && comparesSpeed(all[first]) && slices.Equal(all[end].Variant, all[first].Variant) {
				end++
			}
			for start := 0; start < len(all); start += perRepeat {
				groups = append(groups, trialGroup{i, all[start+first : start+end]})
			}
		}
	}
	for _, g := range groups {
		// The last digits of an estimate may differ between CPU architectures.
		weights = append(weights, new(estimator).left(g.trials).Round(time.Millisecond))
	}
	return groups, weights
}

// Split returns copies of the plans, each with the share of its trials that a slice runs. The slices are balanced over
// all plans together, so a share may be empty.
func Split(plans []Plan, slice results.Slice) []Plan {
	if slice.IsZero() {
		return plans
	}
	plans = slices.Clone(plans)
	for i := range plans {
		plans[i].Share = resultdir.Share{Slice: slice, Trials: map[string]bool{}}
		plans[i].Command = slice.Command(plans[i].Command)
	}
	groups, weights := groupsOf(plans)
	for i, index := range results.AssignSlices(weights, slice.Count) {
		for _, p := range groups[i].trials {
			if slice.Has(index) {
				plans[groups[i].plan].Share.Trials[p.Name] = true
			}
		}
	}
	return plans
}

// CheckSliceable returns an error if the slices of a scenario, which know nothing of each other, could load the same
// nodes or inject faults into them at the same time.
func CheckSliceable(s *scenario.Scenario) error {
	for _, p := range assembly.List(s) {
		if shared := sharedTarget(p); shared != "" {
			return exit.BadInput(fmt.Errorf("all slices of %s would send their load and faults to the same %s at once: run it without slices",
				cmp.Or(s.Name, "the scenario"), shared))
		}
	}
	return nil
}

// sharedTarget names what a trial uses beyond its own machine, or returns "".
func sharedTarget(p assembly.Trial) string {
	switch h := assembly.HostFor(p); {
	case h.Shared:
		return "existing cluster"
	case h.Listed:
		return "SSH hosts"
	case assembly.KubernetesUseOf(p) >= assembly.KubectlCommand:
		return "Kubernetes cluster"
	}
	return ""
}

// describeSlice follows the outline of a run, which is that of all slices together.
func describeSlice(slice results.Slice, trials []assembly.Trial, jobs Jobs) string {
	if len(trials) == 0 {
		return fmt.Sprintf("slice %s: none of these trials", slice)
	}
	return fmt.Sprintf("slice %s: %d of these trials, %s", slice, len(trials), Estimate(Pending{Trials: trials, Jobs: jobs}))
}

// outline returns the lines that describe the run before it starts.
func (h *LockedRun) outline(s *scenario.Scenario, jobs Jobs) []string {
	share := resultdir.ShareOf(h.Run)
	if share.Slice.IsZero() {
		return outline(s, jobs)
	}
	return append(outline(s, jobs), describeSlice(share.Slice, share.Of(assembly.Plan(s)), jobs))
}

// divide applies --slice to the plans of a request.
func (c *Request) divide() error {
	if c.DryRun && c.Within == nil && c.Resume == "" {
		c.split = newDrySplit(c.Plans, c.Slice, c.jobsOf(nil))
	}
	if c.Slice.IsZero() {
		return nil
	}
	for _, p := range c.Plans {
		if err := CheckSliceable(p.Scenario); err != nil {
			return err
		}
	}
	c.Plans, c.Command = Split(c.Plans, c.Slice), c.Slice.Command(c.Command)
	if len(c.Plans) > 1 { // the same slice of one scenario alone has other trials
		for i := range c.Plans {
			c.Plans[i].Command = c.Command
		}
	}
	if c.Out == "" {
		return nil
	}
	switch begun, finished := sliceIn(c.Out, c.Plans); {
	case finished:
		return FinishedSliceError(c.Out, c.Slice)
	case begun:
		c.Resume = c.Out
	}
	return nil
}

// FinishedSliceError refuses to repeat a slice in the directory in which it has finished. Its old results must not
// pass for new ones, because the system under test may have changed since.
func FinishedSliceError(dir string, slice results.Slice) error {
	return exit.BadInput(fmt.Errorf("slice %s has already finished in %s: give that directory to nines merge, or choose a new one to measure again", slice, dir))
}

// sliceIn reports whether an earlier command has begun the same slice of the same scenarios in dir, and whether it has
// finished. A CI job that is started again cannot know that it has to resume.
func sliceIn(dir string, plans []Plan) (begun, finished bool) {
	finished = true
	for _, p := range plans {
		path := dir
		if len(plans) > 1 {
			path = filepath.Join(dir, p.Name)
		}
		run, unreadable := results.Open(path)
		text, err := p.Scenario.YAML()
		if unreadable != nil || err != nil {
			return false, false
		}
		m := run.Manifest()
		if m.Slice != p.Share.Slice || m.Scenario != string(text) {
			return false, false
		}
		_, missing, err := splitComplete(path, p.Share.Of(assembly.Plan(p.Scenario)))
		finished = finished && m.Ended != nil && err == nil && len(missing) == 0
	}
	return true, finished
}

// hasBegunGroup reports whether only some trials of a group are complete, so that the others need the same machine.
func hasBegunGroup(run *results.Run, s *scenario.Scenario) bool {
	groups, _ := groupsOf([]Plan{{Scenario: s}})
	return slices.ContainsFunc(groups, func(g trialGroup) bool {
		complete, missing, err := splitComplete(run.Dir(), g.trials)
		return comparesSpeed(g.trials[0]) && (err != nil || len(complete) > 0 && len(missing) > 0)
	})
}

// ReportEmptySlice prints the results of a slice that has no trial. lists names the arrays of its JSON.
func ReportEmptySlice(w io.Writer, o console.Mode, dir string, slice results.Slice, lists ...string) error {
	text := fmt.Sprintf("Slice %s has no trials. %s Give its directory to nines merge like the others: %s", slice, whyEmpty, dir)
	switch {
	case o.JSON:
		all := map[string]any{"dir": dir, "warnings": []string{text}}
		for _, name := range lists {
			all[name] = []any{}
		}
		return results.EncodeJSON(w, all)
	case o.Quiet:
		return nil
	}
	_, err := fmt.Fprintln(w, text)
	return err
}
