package scenario

import (
	"fmt"

	"nines/chaos"
)

// holderWorkload is the workload that has a holder.
const holderWorkload = "leader-election"

// checkHolderFaults rejects the faults of a step that target the holder, if the workload has none.
func (d *decoder) checkHolderFaults(s *Scenario, path string, step *chaos.Step) {
	if s.Workload.Name == holderWorkload || !d.ok("workload.name") {
		return
	}
	check := func(at string, f chaos.Fault) {
		if f != nil && d.ok(at) && chaos.TargetsHolder(f) {
			d.failf(at, "%s targets the holder of a lock, but the workload %s has no contenders: want the workload %s", f, s.Workload.Name, holderWorkload)
		}
	}
	check(join(path, "fault"), step.Fault)
	for i, f := range step.Stage {
		check(fmt.Sprintf("%s.stage[%d]", path, i), f)
	}
}
