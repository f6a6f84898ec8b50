package section

import (
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/results"
)

// sharedConditions are the values of a scenario that all trials of a run have in common.
type sharedConditions struct {
	fields   []results.Variable // the conditions that are not the default, by path
	diskKind string             // "" if it is unknown or varies
	diskSync *time.Duration     // nil if it is unknown or varies
}

// Conditions states in one line the time, links and disks of a run, and the fields that change results and are not the
// default. It returns nothing for a cluster that nines did not start, whose conditions are unknown.
func Conditions(run *view.Run) []Message {
	return labelled("Conditions", conditionsText(run, recordedConditions(run)))
}

func conditionsText(run *view.Run, shared sharedConditions) string {
	if len(run.Trials) == 0 || !run.EveryKind(results.TrialKind.StartedCluster) {
		return ""
	}
	var clauses []string
	if Simulated(run) {
		clauses = append(clauses, "simulated time ("+cpuTimeOf(run.Trials)+")")
	}
	clauses = append(clauses, linksOf(run), disksOf(run, shared))
	for _, f := range shared.fields {
		clauses = append(clauses, f.Name+"="+f.Value)
	}
	clauses = slices.DeleteFunc(clauses, func(c string) bool { return c == "" })
	return strings.Join(clauses, "; ")
}

// recordedConditions returns what the trials recorded of their scenario, unless one of them recorded nothing.
func recordedConditions(run *view.Run) (shared sharedConditions) {
	if len(run.Trials) == 0 || run.Any(func(f *results.Facts) bool { return f.Scenario == nil }) {
		return shared
	}
	isShared := func(path string, has func(*results.Scenario) bool) bool {
		return !isAxis(run, path) && !run.Any(func(f *results.Facts) bool { return !has(f.Scenario) })
	}
	first := run.Trials[0].Facts.Scenario
	for _, field := range first.Changed {
		hasField := func(s *results.Scenario) bool { return slices.Contains(s.Changed, field) }
		if field.Condition && isShared(field.Path, hasField) {
			shared.fields = append(shared.fields, results.Variable{Name: field.Path, Value: field.Value})
		}
	}
	depth := func(f results.Variable) int { return strings.Count(f.Name, ".") }
	slices.SortStableFunc(shared.fields, func(a, b results.Variable) int { return depth(a) - depth(b) }) // the broadest first
	if isShared("disk.kind", func(s *results.Scenario) bool { return s.DiskKind == first.DiskKind }) {
		shared.diskKind = first.DiskKind
	}
	if isShared("disk.sync", func(s *results.Scenario) bool { return s.DiskSync == first.DiskSync }) {
		shared.diskSync = &first.DiskSync
	}
	return shared
}

// isAxis reports whether the matrix varies a field or its section. The names of the systems then have its values.
func isAxis(run *view.Run, path string) bool {
	names := strings.Split(path, ".")
	varies := func(v results.Variable) bool { return v.Name == path || slices.Contains(names, v.Name) }
	return run.Any(func(f *results.Facts) bool { return slices.ContainsFunc(f.Variant, varies) })
}

// Simulated reports whether a run has trials, and all of them ran in virtual time.
func Simulated(run *view.Run) bool {
	return len(run.Trials) > 0 && !run.Any(func(f *results.Facts) bool { return !f.Virtual })
}

// linksOf states the round-trip time that nines added between the nodes, if it added any.
func linksOf(run *view.Run) string {
	var times []time.Duration
	unequal := false
	for _, t := range run.Trials {
		if f := &t.Facts; len(f.Nodes) > 1 {
			times = appendNew(times, f.RoundTrip)
			unequal = unequal || f.Placement != nil && len(f.Placement.Regions) > 0
		}
	}
	switch {
	case len(times) == 0 || slices.Max(times) == 0:
		return ""
	case len(times) > 1:
		return "RTT " + duration(slices.Min(times)) + " to " + duration(slices.Max(times)) + ", depending on the trial"
	case unequal:
		return "RTT up to " + duration(slices.Max(times))
	}
	return "RTT " + duration(times[0])
}

func disksOf(run *view.Run, shared sharedConditions) string {
	if !run.Any(func(f *results.Facts) bool { return !f.Implementation.OwnFiles }) {
		return "" // see [ownFiles]
	}
	kind, sync := shared.diskKind, shared.diskSync
	hasLatency := sync != nil && *sync > 0
	switch {
	case kind == "" && !hasLatency:
		return ""
	case !run.EveryKind(results.TrialKind.InProcess): // a server's disk is that of its host
		return ""
	case kind == "files":
		return "real fsyncs"
	case sync == nil:
		return "simulated disks"
	case !hasLatency:
		return "fsyncs take no time"
	case Simulated(run):
		return "fsync " + duration(*sync)
	}
	return "simulated fsync " + duration(*sync)
}

// briefScoreConditions states in one line the conditions of a scorecard's trials with faults.
func briefScoreConditions(scores []view.Score) []Message {
	stated := perSystem(scores, func(s *scorecard.Steps) string { return stepConditions(s.Faults) })
	return labelled("Conditions under faults", stated)
}

func stepConditions(step scorecard.Step) string {
	run := view.Of(step.Trials)
	if len(run.Trials) == 0 {
		return ""
	}
	shared := recordedConditions(run)
	// The systems of a scorecard can have different hosts, so it names a server's even if the scenario did not choose it.
	host := results.Variable{Name: "host", Value: run.Trials[0].Facts.Host}
	if !run.EveryKind(results.TrialKind.InProcess) && !slices.Contains(shared.fields, host) {
		shared.fields = slices.Insert(shared.fields, 0, host)
	}
	return conditionsText(run, shared)
}

// labelled returns one message, or none if the text is empty.
func labelled(label, text string) []Message {
	if text == "" {
		return nil
	}
	return []Message{{Label: label, Text: text}}
}
