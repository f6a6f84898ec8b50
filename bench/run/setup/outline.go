package setup

import (
	"nines/bench"
	"nines/results"
)

// An Outline is what decides which metrics a trial will have. Unlike a [Spec], it is cheap to compute.
type Outline struct {
	Facts    results.Facts // Adapter is empty unless they describe the system too
	NoReads  bool          // in the workload
	NoWrites bool          // in the workload
}

// Outline returns what follows from the scenario alone.
func (p Trial) Outline() Outline {
	s, load := p.Scenario, &p.Scenario.Load
	f := results.Facts{System: p.Label, Variant: p.Variant, Duration: s.Duration, Probe: s.Probes.Period(), Once: s.Probes.Once}
	if object := WorkloadOf(s.Workload.Name).Object; object == bench.Messages || object == bench.Election || object == bench.Watches {
		f.Object = object
	}
	if load.Ramp == nil && load.Burst == nil && load.Diurnal == nil && load.Schedule == nil {
		f.Rate = load.Rate
	}
	return Outline{Facts: f}
}
