package validity

import (
	"fmt"

	"nines/analysis/internal/flaws"
	"nines/internal/humanize"
)

// Names of the validity checks of the time before the first fault, and of concurrent trials.
const (
	GateBaseline  = "healthy baseline"
	GateThreshold = "gap threshold"
	gateShared    = "shared machine"
)

// checkShared warns that other trials ran at the same time. It fails if they saturated the CPUs. The servers
// run at a lower priority than the load generator, so they then stall even if every request is sent on time.
func (t *trial) checkShared(c *checklist) {
	with := t.Facts.Shared
	if with == nil {
		return
	}
	saw := fmt.Sprintf("The trial shared the machine with %s, up to %d at once.", humanize.Count(len(with.Trials), "other trial"), with.Peak)
	if t.Facts.SaturatedCPUs() {
		saw += " Threads waited for a CPU most of the time."
		c.add(gate(gateShared, false, saw, "Lower --jobs."), nil)
		return
	}
	c.add(warning(gateShared, false, saw, "To measure latency or CPU cost, run without --jobs."), always(append(flaws.LatencyGroups(), flaws.Cost)...))
}
