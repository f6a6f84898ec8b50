// Package preflight checks the thresholds of a scenario before it runs. That takes both the trials that
// package assembly plans and the metrics of the analysis, which must not import each other.
package preflight

import (
	"math"

	"nines/adapters"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/bench/scenario"
	"nines/internal/run/assembly"
	"nines/results"
)

// Catalog returns [assembly.Catalog] with a check of the thresholds. Use it to parse the scenarios that
// users write.
func Catalog(extra ...adapters.System) scenario.Catalog {
	cat := assembly.Catalog(extra...)
	cat.Threshold = checkThreshold
	return cat
}

// Planned describes the trials of a scenario, so that thresholds can be checked before they run.
func Planned(s *scenario.Scenario) (all []threshold.PlannedTrial) {
	for _, t := range assembly.List(s) {
		cell, load := t.Scenario, &t.Scenario.Load
		p := threshold.PlannedTrial{Facts: results.Facts{
			System: t.Label, Variant: t.Variant, Duration: cell.Duration, Probe: cell.Probes.Period(), Once: cell.Probes.Once,
		}, ReadOnly: t.System.Settings[adapters.ReadOnly] == "true"}
		if assembly.HasMessages(cell) {
			p.Facts.Object = bench.Messages
		}
		if load.Ramp == nil && load.Burst == nil && load.Diurnal == nil && load.Schedule == nil {
			p.Facts.Rate = load.Rate
		}
		counts := map[string]int{}
		for _, step := range cell.Faults {
			fault := step.Fault.String()
			counts[fault] += max(1, step.Episodes)
			if step.Every > 0 {
				counts[fault] += int(min(cell.Duration/step.Every, math.MaxInt16))
			}
			p.Faults, p.Injections = append(p.Faults, fault), max(p.Injections, counts[fault])
		}
		all = append(all, p)
	}
	return all
}

func checkThreshold(text string, s *scenario.Scenario) error {
	t, err := threshold.Parse(text)
	if err != nil {
		return err
	}
	return t.Check(Planned(s))
}
