// Package thresholds checks the thresholds of a scenario against its planned trials. That takes both the recording
// side and the metrics of the analysis, which must not import each other.
package thresholds

import (
	"math"

	"nines/analysis/threshold"
	"nines/bench"
	"nines/bench/scenario"
	"nines/internal/run/setup"
	"nines/results"
)

// Checking returns a catalog that also checks thresholds. list returns the trials of a scenario.
func Checking(cat scenario.Catalog, list func(*scenario.Scenario) []setup.Trial) scenario.Catalog {
	cat.Threshold = func(text string, s *scenario.Scenario) error {
		t, err := threshold.Parse(text)
		if err != nil {
			return err
		}
		return t.Check(Planned(list(s)))
	}
	return cat
}

// Planned describes trials, so that thresholds can be checked before they run.
func Planned(trials []setup.Trial) (all []threshold.PlannedTrial) {
	for _, t := range trials {
		cell, load := t.Scenario, &t.Scenario.Load
		p := threshold.PlannedTrial{Facts: results.Facts{
			System: t.Label, Variant: t.Variant, Duration: cell.Duration, Probe: cell.Probes.Period(), Once: cell.Probes.Once,
		}, ReadOnly: t.System.Settings[setup.ReadOnly] == "true"}
		if setup.HasMessages(cell) {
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
