package validity

import "nines/analysis/internal/flaws"

// The validity checks of an existing service. nines did not start it, so a change in its latency is a
// result. A watch also has no warm-up, fault schedule or scenario.

// Remedies that replace the usual ones, by the name of the check.
var (
	watchRemedies = map[string]string{
		GateBusy:        "nines is at its limit. Lower --rate or --load.",
		GateIndependent: "Slow requests came in clusters, as in an outage. Watch for longer to make these percentiles more precise.",
		GateInterrupted: "The results cover only that time. Start another watch for the rest.",
	}
	existingRemedies = map[string]string{
		GateFinished:  "Look for the cause in the trial's directory, and repeat the trial.",
		GateThreshold: "Check the cluster's health and the network to it, or raise --deadline.",
	}
)

// adaptRemedies replaces the remedies that do not apply to a watch, an existing cluster or virtual time.
func (t *trial) adaptRemedies(gates []Gate) {
	var remedies map[string]string
	switch {
	case t.Kind().IsWatch():
		remedies = watchRemedies
	case t.Kind().OnExistingCluster():
		remedies = existingRemedies
	case t.Facts.Virtual:
		remedies = map[string]string{GateThreshold: "The system pauses even without a fault. Raise load.deadline, or make its disks and links faster."}
	}
	for i := range gates {
		if g := &gates[i]; failedOrWarned(g) && remedies[g.Name] != "" {
			g.Do = remedies[g.Name]
		}
	}
}

// watchBaseline adapts the check of the time before the first fault to a watch. The user may annotate at
// any time, and what the service did before is measured correctly. So the check only warns, and affects
// only the metrics that compare an episode with the baseline.
func watchBaseline(g Gate) (Gate, scope) {
	if g = warned(g); g.Warn {
		g.Do = "Goodput recovery is measured against the time before the first annotation. To measure it, annotate after the service has been healthy for a second."
	}
	return g, func(p *metricPeriod) []flaws.Impact {
		if p.kind != duringEpisode {
			return nil
		}
		return flaws.Unbounded(flaws.Recovery)
	}
}
