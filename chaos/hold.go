package chaos

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// Failover times differ a hundredfold between systems. A fault of fixed duration ends before some
// systems react, and wastes time on others. A step can therefore heal its fault when the failover is
// complete: see [Step.Hold].

// hold keeps a fault active until the unaffected nodes have served requests for linger, or until the
// fault's duration is over. Planned maintenance runs its steps first.
func (r *runner) hold(ctx context.Context, e *episode, linger time.Duration) {
	awaitReplacement(ctx, e.in)
	since := e.interval.Injected
	for end := e.interval.Injected + e.For; ; {
		if maintaining(e.in) {
			since = r.now()
		} else if slices.ContainsFunc(operationsIn(e.in), (*operation).failed) { // the cluster may never serve again
			return
		} else if r.Serves(since, e.interval.Nodes) {
			sleep(ctx, min(linger, end-r.now()))
			return
		}
		if r.now() >= end || !sleep(ctx, min(healthPollInterval, end-r.now())) {
			return
		}
	}
}

// holdProblem returns an error text for the field hold, or "" if it is valid.
func (s Step) holdProblem() string {
	_, parts := s.Fault.(sequence)
	switch {
	case s.Hold == 0:
		return ""
	case s.Hold < 0:
		return fmt.Sprintf("%v: want the time for which the fault stays active after the other nodes serve again, such as 3s", s.Hold)
	case s.Episodes == 0:
		return "applies only to a step with episodes: add episodes: 1, or remove it"
	case parts:
		return "does not apply to a sequence, whose parts have fixed durations: remove it"
	case s.Hold >= s.For:
		return fmt.Sprintf("%v must be less than for (%v), the longest that the fault may last", s.Hold, s.For)
	}
	return ""
}
