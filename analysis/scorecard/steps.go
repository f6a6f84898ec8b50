package scorecard

import (
	"nines/analysis"
	"nines/analysis/project"
	"nines/analysis/saturation"
)

// The steps, each of which is a results directory below the directory of its system.
const (
	FaultStep        = "faults"
	MoreFaultsStep   = "more-faults" // those that need another cluster or another schedule
	ThrottleStep     = "throttle"
	HotKeyFaultsStep = "hot-key-faults"
	IdleStep         = "idle"
	CostStep         = "low-rate"
	ReadStep         = "reads"
	RegionStep       = "regions"
	RegionReadStep   = "region-reads"
	ConflictStep     = "conflicts"
	HotKeyStep       = "hot-key"
	FewAccountsStep  = "few-accounts"
	ProposerStep     = "all-nodes"
	NodeLoadStep     = "node-load"
	CapacityStep     = "capacity"
	ExploreStep      = "explore" // the directory of a search for bugs, which is not among the [Steps]
	SearchStep       = "saturate"
	LoadStep         = "half-load"
	StuckStep        = "stuck" // the attempt in virtual time of a system that cannot run in it
)

// Overloads reports whether a step overloads its system on purpose.
func Overloads(step string) bool { return step == SearchStep || step == CapacityStep }

// Steps are the results from which a row is computed. A step that did not run has no trials.
type Steps struct {
	Faults, MoreFaults, Throttle      Step
	Idle, Cost, Reads                 Step
	Regions, RegionReads, Proposers   Step
	Conflicts                         Step
	HotKey, HotKeyFaults, FewAccounts Step
	NodeLoad, Capacity                Step
	Search, Load                      Step
	Found                             saturation.System
	Year                              *project.Projection // nil if there is none
}

// ByName returns each step under the name of its directory.
func (s *Steps) ByName() map[string]*Step {
	return map[string]*Step{
		FaultStep: &s.Faults, MoreFaultsStep: &s.MoreFaults, ThrottleStep: &s.Throttle,
		IdleStep: &s.Idle, CostStep: &s.Cost, ReadStep: &s.Reads,
		RegionStep: &s.Regions, RegionReadStep: &s.RegionReads, ProposerStep: &s.Proposers,
		ConflictStep: &s.Conflicts, HotKeyStep: &s.HotKey, HotKeyFaultsStep: &s.HotKeyFaults, FewAccountsStep: &s.FewAccounts,
		NodeLoadStep: &s.NodeLoad, CapacityStep: &s.Capacity,
		SearchStep: &s.Search, LoadStep: &s.Load,
	}
}

// A Step is the trials of one results directory.
type Step struct {
	Trials   []analysis.Summary
	Settings map[string]string // the effective fields of its scenario, by path
	Gaps     string            // see [results.Manifest.DescribeGaps]
	// Violations replaces Trials for a step that did not end, or has gaps. Its other trials would give values and a verdict on too little.
	Violations []analysis.Summary
}
