package explore

import (
	"slices"

	"nines/analysis"
	"nines/chaos"
	"nines/results/measure/faultrecord"
)

// withThrottlesSpread returns a trial in which a throttle degrades all nodes, so that no progress is due while it
// lasts. An overloaded leader can still send its heartbeats, and a correct majority then keeps waiting for it.
func withThrottlesSpread(in analysis.Input) analysis.Input {
	in.Faults = slices.Clone(in.Faults)
	for i := range in.Faults {
		f := &in.Faults[i]
		if rolesOf(f)&chaos.RoleCPU == 0 {
			continue
		}
		f.Parts = slices.Clone(faultrecord.Parts(f))
		for j, p := range f.Parts {
			if t := templateOf(p.Kind); t != nil && t.Role&chaos.RoleCPU != 0 {
				f.Parts[j].Nodes = in.Facts.Nodes
			}
		}
	}
	return in
}
