package trial

import (
	"context"

	"nines/chaos"
)

// hastenElection shortens the wait for the first election timeout, which can be a third of a short trial. It speeds
// up the clocks of all nodes alike, so they stay in step, and the system is measured with its own timeouts. If the
// links or disks are too slow for such an election, it takes place at the normal speed afterwards.
func (t *trial) hastenElection(ctx context.Context) {
	const speed = 20
	f := &t.result.Facts
	measuresOnlySpeed := !f.Virtual && len(t.Faults) == 0 && f.Probe == 0
	if !measuresOnlySpeed || chaos.CapsOf(t.cluster).Lacks(chaos.CanDrift) != 0 {
		return
	}
	if _, ready := t.awaitFor(ctx, 0, t.formed); ready {
		return
	}
	for _, node := range t.cluster.Nodes() {
		heal, err := t.cluster.(chaos.Clocker).HurtClock(node, chaos.ClockFault{Rate: speed - 1})
		if err != nil {
			return // the election takes its usual time
		}
		defer heal()
	}
	longestTimeout := max(2*f.Election, f.ElectionMax)
	t.awaitFor(ctx, longestTimeout/speed, t.formed)
}
