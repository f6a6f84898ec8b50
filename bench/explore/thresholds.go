package explore

import (
	"math"

	"nines/analysis/threshold"
	"nines/bench/run/setup"
	"nines/bench/scenario"
)

// CheckingThresholds returns a catalog that also checks thresholds. list returns the trials of a scenario.
func CheckingThresholds(cat scenario.Catalog, list func(*scenario.Scenario) []setup.Trial, outline func(setup.Trial) setup.Outline) scenario.Catalog {
	cat.Threshold = func(text string, s *scenario.Scenario) error {
		t, err := threshold.Parse(text)
		if err != nil {
			return err
		}
		return t.Check(PlannedTrials(list(s), outline))
	}
	return cat
}

// PlannedTrials describes trials, so that thresholds can be checked before they run.
func PlannedTrials(trials []setup.Trial, outline func(setup.Trial) setup.Outline) (all []threshold.PlannedTrial) {
	outlines := map[string]setup.Outline{}
	for _, t := range trials {
		cell := t.Scenario
		o, isRepeat := outlines[t.Label]
		if !isRepeat {
			o = outline(t)
			outlines[t.Label] = o
		}
		p := threshold.PlannedTrial{
			Facts: o.Facts, NoReads: o.NoReads, NoWrites: o.NoWrites,
			ReadOnly: t.System.Settings[setup.ReadOnly] == "true" || t.System.OnlyProbed(),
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
