package stored

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/threshold"
	"nines/results"
)

// This file migrates the conditions that earlier releases recorded for --fail-on and for claims. It is not in package
// results, because it needs the units of the metrics.

// ThresholdFlags returns what a run, or each of its slices, was given by flags. All conditions are in Thresholds.
func ThresholdFlags(ctx context.Context, runs []*results.Run, planned []threshold.PlannedTrial) (all []results.ThresholdFlags, err error) {
	ofAnotherRun := func(text string) bool {
		t, err := threshold.ParseRecorded(text)
		return err == nil && errors.Is(t.Check(planned), threshold.ErrNoMatch)
	}
	for _, run := range runs {
		flags, err := run.ThresholdFlags()
		if err != nil {
			return nil, err
		}
		flags.Thresholds = results.MigrateThresholds(flags.Thresholds)
		if run.Manifest().ThresholdFlags == nil { // a slice of a series had one list for all its runs
			flags.Thresholds = slices.DeleteFunc(flags.Thresholds, ofAnotherRun)
		}
		all = append(all, flags)
	}
	if !slices.ContainsFunc(all, func(f results.ThresholdFlags) bool { return f.FailOn != nil }) {
		return all, nil
	}
	var trials []analysis.Summary
	for _, run := range runs {
		opened, err := Open(ctx, run.Dir())
		if err != nil {
			return nil, err
		}
		trials = append(trials, opened.Summaries...)
	}
	for i := range all {
		all[i].Thresholds, all[i].FailOn = slices.Concat(all[i].Thresholds, AsThresholds(all[i].FailOn, trials)), nil
	}
	return all, nil
}

// AsThresholds returns the thresholds that give some trials the same verdicts as conditions of --fail-on did.
func AsThresholds(conditions []string, trials []analysis.Summary) (all []string) {
	for _, condition := range results.MigrateThresholds(conditions) {
		all = append(all, forTestedSystems(withMedianAndUnit(condition), trials)...)
	}
	return all
}

// conditionSyntax matches a metric, its selectors, the operator, and an amount or another term.
var conditionSyntax = regexp.MustCompile(`^\s*(\w+)\s*(\(.*?\))?\s*([<>=])=?\s*([^()]*|[^()<>=]*\(.*\)\s*)$`)

// withMedianAndUnit states what a condition implied: its bound applies to the median, and a bare number is in the
// metric's unit. Any other text is left for the parser of thresholds to refuse.
func withMedianAndUnit(condition string) string {
	parts := conditionSyntax.FindStringSubmatch(condition)
	if parts == nil || parts[1] == "verdict" {
		return condition
	}
	name, bound := parts[1], parts[4]
	if m, ok := metric.Find(name); ok {
		name = m.ID.Short()
		switch x, err := strconv.ParseFloat(bound, 64); {
		case err != nil, m.Unit == metric.Count:
		case m.Unit == metric.Ratio:
			bound = strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%.10f", 100*x), "0"), ".") + "%"
		default:
			bound += string(m.Unit)
		}
	}
	return fmt.Sprintf("median(%s%s) %s %s", name, parts[2], parts[3], bound)
}

// forTestedSystems narrows a threshold to each system that it tests, if it cannot test another. A condition skipped
// such a system, whereas a threshold is inconclusive for it.
func forTestedSystems(text string, trials []analysis.Summary) (narrowed []string) {
	untested := func(r threshold.Result) bool { return r.Untested }
	t, err := threshold.ParseRecorded(text)
	if err != nil || !slices.ContainsFunc(t.Evaluate(trials, nil), untested) {
		return []string{text}
	}
	for i := range trials {
		one, f := t, &trials[i].Facts
		one.Left.Selectors = slices.Clone(t.Left.Selectors)
		for _, v := range append([]results.Variable{{Name: "system", Value: view.BaseName(f)}}, f.Variant...) {
			if s := (threshold.Selector{Name: v.Name, Value: v.Value}); !slices.Contains(one.Left.Selectors, s) {
				one.Left.Selectors = append(one.Left.Selectors, s)
			}
		}
		if own := one.Canonical(); !slices.Contains(narrowed, own) && len(slices.DeleteFunc(one.Evaluate(trials, nil), untested)) > 0 {
			narrowed = append(narrowed, own)
		}
	}
	if narrowed == nil {
		return []string{text}
	}
	return narrowed
}
