package scenario

import (
	"fmt"
	"slices"

	"nines/internal/humanize"
)

// checkPrimitive reports what cannot run a workload on a server's own primitive, such as watches: other systems,
// existing clusters and load agents.
func (d *decoder) checkPrimitive(s *Scenario, e *WorkloadEntry) {
	var offering []string
	for _, sys := range d.cat.Systems {
		if slices.Contains(sys.Primitives, e.Primitive) {
			offering = append(offering, sys.Name)
		}
	}
	for i, y := range s.Systems {
		path := fmt.Sprintf("systems[%d]", i)
		switch sys := d.cat.system(y.Name); {
		case sys == nil || !y.takesPart(s.Nodes):
		case !slices.Contains(sys.Primitives, e.Primitive):
			d.failf(path, "the workload %s is n/a for %s, because it needs a built-in client for the server's own %s: want %s",
				e.Name, y.Label, e.Primitive, humanize.Either(offering))
		case d.cat.shared(s, &y):
			d.failf(path, "the workload %s is n/a for an existing cluster: want a cluster that nines starts, or another workload", e.Name)
		}
	}
	if s.Load.Agents > 0 && d.ok("load.agents") {
		d.failf("load.agents", "the workload %s times all its clients by one clock, in one process: want 0", e.Name)
	}
}
