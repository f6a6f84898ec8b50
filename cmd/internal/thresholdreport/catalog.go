package thresholdreport

import (
	"nines/analysis/threshold"
	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
)

// Catalog returns [assembly.Catalog] with checks of the thresholds and of ignored fields. Use it to parse the
// scenarios that users write.
func Catalog(outside ...scenario.SystemEntry) scenario.Catalog {
	cat := explore.CheckingThresholds(assembly.Catalog(outside...), assembly.List, assembly.OutlineOf)
	cat.IgnoredDefaults = assembly.IgnoredDefaults
	return cat
}

// Planned describes the trials of a scenario, so that thresholds can be checked before they run.
func Planned(s *scenario.Scenario) []threshold.PlannedTrial {
	return explore.PlannedTrials(assembly.List(s), assembly.OutlineOf)
}
