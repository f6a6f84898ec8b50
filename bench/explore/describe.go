package explore

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/bench"
	"nines/internal/humanize"
)

// Conclusive reports whether most trials of a search ran and reached a verdict, and the system served each workload.
func (s *State) Conclusive() bool {
	c := &s.Coverage
	return c.Trials-c.Inconclusive > c.Inconclusive+c.NotRun && c.unserved() == nil
}

// Headline states the result of a search.
func (s *State) Headline() string {
	result := "no finding"
	switch n := len(s.Violations()); {
	case n > 0:
		result = humanize.Count(n, "finding")
	case s.Coverage.unserved() != nil:
		result = "inconclusive, because no request of " + humanize.Either(s.Coverage.unserved()) + " succeeded; no finding"
	case !s.Conclusive():
		result = "inconclusive, because too few trials reached a verdict; no finding"
	}
	result += " in " + humanize.Count(s.Coverage.Trials, "trial")
	foundLiveness := slices.ContainsFunc(s.Findings, func(f *Finding) bool { return f.Class == Liveness })
	if s.Coverage.Liveness == 0 && !foundLiveness { // it comes first, because the line may be wrapped
		result = "liveness was not tested; " + result
	}
	return fmt.Sprintf("%s: %s (%s, seed %d).", s.System, result, humanize.Took(s.Spent), s.Seed)
}

// History says how a finding was found and shrunk, and how well it reproduces.
func (f *Finding) History() string {
	text := fmt.Sprintf("Found in trial %d, after %s.", f.Trial, humanize.Took(f.After))
	switch {
	case f.Runs == 0:
		text += " There was no time to repeat it."
	case f.Reproduced == 0 && !f.Confirmed:
		return text + fmt.Sprintf(" It did not reproduce in %s, so it was not shrunk.%s", humanize.Count(f.Runs, "run"), f.faultsHeading())
	case f.Deterministic && f.Reproduced == f.Runs:
		text += " It reproduces in every run."
	default:
		text += fmt.Sprintf(" It reproduced in %d of %s.", f.Reproduced, humanize.Count(f.Runs, "run"))
	}
	if !f.Shrunk {
		text += " Shrinking was cut short."
	}
	return text + f.faultsHeading()
}

func (f *Finding) faultsHeading() string {
	switch n := f.Plan.FaultCount(); {
	case n == 0:
		return " No fault is needed."
	case n >= f.OriginalFaults:
		return " Its faults:"
	default:
		return fmt.Sprintf(" Shrunk from %d faults to %d:", f.OriginalFaults, n)
	}
}

// DescribeTimeScale says what failover time the search measured.
func (s *State) DescribeTimeScale() string {
	if s.Failover == 0 {
		return fmt.Sprintf("No failover was measured, so the time scale is %v.", s.TimeScale)
	}
	return fmt.Sprintf("A failover took %s, so the time scale is %v.", humanize.Took(s.Failover), s.TimeScale)
}

// ListKinds lists kinds of fault in a sentence. It explains the kind at, which would read as a preposition.
func ListKinds(kinds []string) string {
	kinds = slices.Clone(kinds)
	if i := slices.Index(kinds, failpoint); i >= 0 {
		kinds[i] = `"` + failpoint + `" (a fault that an event triggers)`
	}
	return humanize.All(kinds)
}

// Omissions says which supported faults the search leaves out, or returns "".
func (s *Space) Omissions() string {
	var reasons []string
	for _, o := range s.omitted {
		reasons = append(reasons, ListKinds(o.kinds)+", because "+o.why)
	}
	if reasons == nil {
		return ""
	}
	return "Left out unless included: " + strings.Join(reasons, "; ") + "."
}

// Covered describes what the trials of a search exercised, in paragraphs.
func (s *Space) Covered(state *State) (paragraphs []string) {
	c := &state.Coverage
	if c.Trials > 0 {
		injections := 0
		for _, n := range c.Faults {
			injections += n
		}
		counts := []string{humanize.Count(c.Requests, "successful request"), fmt.Sprintf("%s of %s", humanize.Count(injections, "fault"), humanize.Count(len(c.Faults), "kind"))}
		for _, e := range []struct {
			kind bench.EventKind
			noun string
		}{{bench.EventLeader, "election"}, {bench.EventRestarted, "restart"}} {
			if n := c.Events[string(e.kind)]; n > 0 {
				counts = append(counts, humanize.Count(n, e.noun))
			}
		}
		sizes := humanize.All(slices.Sorted(maps.Keys(c.Nodes))) + " nodes"
		if sizes == "1 nodes" {
			sizes = "1 node"
		}
		paragraphs = append(paragraphs, fmt.Sprintf("Covered: %s, on clusters of %s with %s. Progress was checked in %s.",
			humanize.All(counts), sizes, humanize.Count(len(c.Workloads), "workload"), humanize.Count(c.Liveness, "trial")))
	}
	if c.Snapshots.Trials > 0 && s.traits.Facts.Guarantees.Replicated {
		paragraphs = append(paragraphs, s.describeSnapshots(c))
	}
	assumesMajority := s.options.System.Definition != "" && !s.traits.Facts.Guarantees.Design.Quorum.Declared()
	if assumesMajority && slices.Contains(state.knownKinds(), noProgress) {
		paragraphs = append(paragraphs, `The search assumes that a majority is enough. If the system is meant to need every node, write "quorum: all" in a system file.`)
	}
	if state.Failover > 0 {
		paragraphs = append(paragraphs, state.DescribeTimeScale())
	}
	if c.Trials > 0 {
		paragraphs = append(paragraphs, s.describeMissed(c)...)
	}
	if text := s.Omissions(); text != "" {
		paragraphs = append(paragraphs, text)
	}
	if c.Inconclusive > 0 {
		paragraphs = append(paragraphs, fmt.Sprintf("A check reached no verdict in %s. In the last: %s", humanize.Count(c.Inconclusive, "trial"), state.Inconclusive))
	}
	if len(state.Pending) > 0 && slices.ContainsFunc(state.Findings, func(f *Finding) bool { return f.Trial > state.Pending[0] }) {
		paragraphs = append(paragraphs, fmt.Sprintf("The count leaves out %s that had not finished when the search ended.", humanize.Count(len(state.Pending), "trial")))
	}
	if c.NotRun > 0 {
		paragraphs = append(paragraphs, fmt.Sprintf("%s did not start. In the last: %s", humanize.Count(c.NotRun, "further trial"), state.NotRun))
	}
	if len(state.Violations()) == 0 && state.Conclusive() {
		paragraphs = append(paragraphs, "This does not show that the system is correct. A longer search, or another seed, tries other trials.")
	}
	return paragraphs
}

// describeMissed lists the kinds of fault that never took effect. A longer search would not reach those that do not apply.
func (s *Space) describeMissed(c *Coverage) (paragraphs []string) {
	var missed, inapplicable []string
	for _, kind := range s.Kinds {
		switch {
		case c.Faults[kind] > 0:
		case c.NotApplicable[kind] > 0:
			inapplicable = append(inapplicable, kind)
		default:
			missed = append(missed, kind)
		}
	}
	if missed != nil {
		paragraphs = append(paragraphs, "Not reached: "+ListKinds(missed)+".")
	}
	if inapplicable != nil {
		paragraphs = append(paragraphs, "Not applicable to this system: "+ListKinds(inapplicable)+".")
	}
	return paragraphs
}
