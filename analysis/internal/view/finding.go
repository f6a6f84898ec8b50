package view

import (
	"cmp"
	"slices"
	"strings"

	"nines/analysis"
	"nines/results"
)

// Severity orders what a report says from neutral to alarming.
type Severity int

// The severities.
const (
	Info Severity = iota
	Good
	Warning
	Failure
)

// A Finding is something that limits what the values of a run mean.
type Finding struct {
	Kind     Kind
	Severity Severity
	Trials   []*analysis.Summary // the affected trials
	Checks   []*analysis.Gate    // for CheckFailed and CheckWarned: at least one, all with the same remedy
	Faults   []string            // for FaultUnsupported; for OperationFailed, once per injection
	Cause    string              // for EndedEarly and FaultUnsupported, as it was recorded
	Example  *analysis.Episode   // for OperationFailed: the first injection
}

// Covers reports whether a reason is one of the finding's validity checks.
func (f Finding) Covers(r Reason) bool {
	isItsCheck := slices.ContainsFunc(f.Checks, func(g *analysis.Gate) bool {
		return g.Name == r.Check.Name && g.Pass == r.Check.Pass && g.Do == r.Check.Do
	})
	return isItsCheck && slices.Contains(f.Trials, r.Trial)
}

// Kind is the kind of a finding.
type Kind int

// The kinds of finding, the most serious first.
const (
	EndedEarly Kind = iota
	CheckFailed
	Interrupted
	OperationFailed // the system did not complete an operation that a fault requested, such as a leadership transfer
	FaultUnsupported
	CheckWarned
	Restarted // an earlier attempt was invalid before its first fault, or on a shared machine
	SharedMachine
	VirtualTime
	Unrepeatable  // the trial ran in virtual time, but its seed does not determine its history
	SeveralClocks // the load came from several processes
)

// Findings lists what a reader of the given values must know, the most serious first. A failed
// validity check is always listed, because it can decide the exit code. A check that only warned is
// listed if it is a reason in one of the values, or if it left an episode out.
func (r *Run) Findings(shown []Value) []Finding {
	var all findings
	var reasons validitySum
	for _, v := range shown {
		reasons.add(v.Validity)
	}
	for _, t := range r.Trials {
		f := &t.Facts
		if f.Failure != "" { // the trial ended early, and its failed checks only follow from that
			cause, _, _ := strings.Cut(f.Failure, "\n  command: ") // a node's command and log differ between trials, and are too long for a summary
			all.add(Finding{Kind: EndedEarly, Severity: Failure, Cause: cause}, t, nil)
			continue
		}
		for i := range t.Gates {
			switch g := &t.Gates[i]; {
			case !g.Pass && g.Name != analysis.GateCorrect:
				all.add(Finding{Kind: CheckFailed, Severity: Failure}, t, g)
			case g.Warn && (reasons.has[Reason{t, g}] || t.Voids(g)):
				all.add(Finding{Kind: CheckWarned, Severity: Warning}, t, g)
			}
		}
		if f.Interrupted != nil {
			all.add(Finding{Kind: Interrupted, Severity: Warning}, t, nil)
		}
		if len(f.Restarted) > 0 {
			all.add(Finding{Kind: Restarted, Severity: Info}, t, nil)
		}
		if f.Shared != nil {
			all.add(Finding{Kind: SharedMachine, Severity: Info}, t, nil)
		}
		if f.Virtual {
			all.add(Finding{Kind: VirtualTime, Severity: Info}, t, nil)
		}
		if f.Engine == results.Goroutines {
			all.add(Finding{Kind: Unrepeatable, Severity: Info}, t, nil)
		}
		if len(f.Agents) > 0 {
			all.add(Finding{Kind: SeveralClocks, Severity: Info}, t, nil)
		}
		for i := range t.Episodes {
			e := &t.Episodes[i]
			if e.Failed && e.Unfinished() == nil { // planned maintenance has a headline of its own
				x := all.add(Finding{Kind: OperationFailed, Severity: Warning, Example: e}, t, nil)
				x.Faults = append(x.Faults, e.Fault)
			}
			if e.NA != "" && r.Purpose == Measurement {
				if x := all.add(Finding{Kind: FaultUnsupported, Severity: Info, Cause: e.NA}, t, nil); !slices.Contains(x.Faults, e.Fault) {
					x.Faults = append(x.Faults, e.Fault)
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(a.Kind, b.Kind) })
	return all
}

type findings []Finding

// add merges a finding about one trial into an earlier one with the same cause or remedy.
func (all *findings) add(f Finding, trial *analysis.Summary, check *analysis.Gate) *Finding {
	at := slices.IndexFunc(*all, func(o Finding) bool {
		return o.Kind == f.Kind && o.Cause == f.Cause && (f.Example == nil || o.Example.Fault == f.Example.Fault) &&
			(check == nil || o.Checks[0].Do == check.Do)
	})
	if at < 0 {
		at, *all = len(*all), append(*all, f)
	}
	merged := &(*all)[at]
	if n := len(merged.Trials); n == 0 || merged.Trials[n-1] != trial { // the findings of a trial are added together
		merged.Trials = append(merged.Trials, trial)
	}
	if check != nil && !slices.ContainsFunc(merged.Checks, func(g *analysis.Gate) bool { return g.Name == check.Name }) {
		merged.Checks = append(merged.Checks, check)
	}
	return merged
}

// External reports whether nines only observed the system: it was watched, or its history was
// recorded elsewhere. Such a run cannot be repeated with --repeat.
func (r *Run) External() bool {
	return !r.EveryKind(results.TrialKind.StartedCluster)
}

// Untimed reports whether the run is an imported history that has only the order of its operations.
func (r *Run) Untimed() bool {
	return !r.EveryKind(results.TrialKind.HasTimes)
}
