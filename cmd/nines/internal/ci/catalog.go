package ci

import (
	"nines/analysis/threshold"
	"nines/bench/scenario"
	"nines/internal/commands/thresholds"
	"nines/internal/run/assembly"
)

// Catalog returns [assembly.Catalog] with a check of the thresholds. Use it to parse the scenarios that
// users write.
func Catalog() scenario.Catalog { return thresholds.Checking(assembly.Catalog(), assembly.List) }

// Planned describes the trials of a scenario, so that thresholds can be checked before they run.
func Planned(s *scenario.Scenario) []threshold.PlannedTrial {
	return thresholds.Planned(assembly.List(s))
}
