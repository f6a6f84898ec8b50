package setup

import (
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

func cpuCosts(c *scenario.CPU) results.CPUCosts {
	return results.CPUCosts{PerMessage: c.PerMessage, PerRequest: c.PerRequest, PerKiB: c.PerKiB, PerCommand: c.PerCommand, PerDependency: c.PerDependency}
}

// InProcess describes the nodes of a system with these capabilities, if the scenario runs it on [Host].
func InProcess(s *scenario.Scenario, system chaos.Caps) chaos.CPUCluster {
	return chaos.CPUCluster{System: system, Virtual: s.Time == scenario.Virtual, Modeled: !cpuCosts(&s.CPU).Free()}
}

// ModelsCPU reports whether the scenario models the CPU time of a system with these capabilities.
func ModelsCPU(s *scenario.Scenario, system chaos.Caps) bool {
	return InProcess(s, system).Refusal(chaos.CanThrottle) == nil
}

// CPUModel returns the trial's model of CPU time, or nil if it has none.
func (x *Spec) CPUModel() *results.CPUModel {
	if !ModelsCPU(x.Scenario, x.system.Caps) {
		return nil
	}
	return &results.CPUModel{CPUCosts: cpuCosts(&x.Scenario.CPU)}
}
