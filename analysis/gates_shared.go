package analysis

import (
	"fmt"
	"slices"

	"nines/analysis/internal/gatename"
	"nines/internal/base/humanize"
)

// Names of the validity checks of the time before the first fault, and of concurrent trials.
const (
	gateBaseline  = gatename.Baseline
	gateThreshold = "gap threshold"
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
	c.add(warning(gateShared, false, saw, "To measure latency or CPU cost, run without --jobs."), always(append(latencyGroups(), groupCost)...))
}

// Withholds reports whether a metric must not be shown or compared, because it is a latency and the
// trial shared the machine with others. The metric is named as in [Summary.ChecksAffecting].
func (s *Summary) Withholds(metric string) bool {
	if s.Facts.Shared == nil {
		return false
	}
	group, _ := groupOf(metric)
	return slices.Contains(latencyGroups(), group)
}

// FailedFromContention returns the failed validity checks that concurrent trials may have caused. These
// concern the load generator and the time before the first fault, so repeating the trial does not select
// for a good failover. If the CPUs were saturated, they include the checks that invalidate the whole trial,
// whose downtime would not be used anyway. It returns none if the trial ran alone, violated consistency or
// hung.
func (s *Summary) FailedFromContention() (checks []string) {
	f := &s.Facts
	saturated := f.SaturatedCPUs()
	if f.Shared == nil || s.Verdict == VerdictIllegal || f.Cut || f.Failure != "" && len(s.Episodes) > 0 && !saturated {
		return nil
	}
	sensitive := []string{GateFinished, GateSent, GateLag, GateProbes, GateBusy, GatePauses, GateNoise, GateArrivals, GateSteady, gateBaseline, gateThreshold}
	for _, g := range s.Gates {
		if !g.Pass && (saturated && !g.Scoped || slices.Contains(sensitive, g.Name)) {
			checks = append(checks, g.Name)
		}
	}
	return checks
}
