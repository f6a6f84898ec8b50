package analysis

import (
	"nines/analysis/internal/probeload"
	"nines/internal/base/humanize"
	"nines/internal/trialkind"
	"nines/results"
)

// The validity checks of an existing service. nines did not start it, so a change in its latency is a
// result. A watch also has no warm-up, fault schedule or scenario.

// onlyObserves reports whether the trial is a watch, or sends nothing but probes to an existing cluster.
// Such a trial has no transient of its own making to wait for.
func onlyObserves(f *results.Facts) bool {
	kind := trialkind.Of(f)
	return kind.IsWatch() || kind.OnlyProbesService()
}

// Remedies that replace the usual ones, by the name of the check.
var (
	watchRemedies = map[string]string{
		GateBusy:        "nines is at its limit. Lower --rate or --load.",
		GateIndependent: "Slow requests came in clusters, as in an outage. Watch for longer to make these percentiles more precise.",
		GateInterrupted: "The results cover only that time. Start another watch for the rest.",
		"whole record":  "The watch has more operations than the analysis holds in memory. If every request must count, use several shorter watches.",
	}
	existingRemedies = map[string]string{
		GateFinished:  "Look for the cause in the trial's directory, and repeat the trial.",
		gateThreshold: "Check the cluster's health and the network to it, or raise --deadline.",
	}
)

// adaptRemedies replaces the remedies that do not apply to a watch or an existing cluster.
func (t *trial) adaptRemedies(gates []Gate) {
	var remedies map[string]string
	switch {
	case t.kind().IsWatch():
		remedies = watchRemedies
	case t.kind().OnExistingCluster():
		remedies = existingRemedies
	}
	for i := range gates {
		if g := &gates[i]; g.objects() && remedies[g.Name] != "" {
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
	return g, func(p *metricPeriod) []Impact {
		if p.kind != duringEpisode {
			return nil
		}
		return unbounded(groupRecovery)
	}
}

// remedy is the advice for a trial that did not settle.
func (s *Steady) remedy(f *results.Facts) string {
	steps := []string{"Lengthen the warm-up"}
	if s.To < ms(f.Duration) { // a fault ended the baseline
		steps = append(steps, "schedule the first fault later")
	}
	if probeload.Dominate(f) { // an overload does not settle either, and the user may not suspect one at a low rate
		steps = append(steps, "lower the rate")
	}
	last := "stop other work on the machine"
	if trialkind.Of(f).OnExistingCluster() {
		last = "measure when the cluster's other traffic is steady"
	}
	return humanize.Either(append(steps, last)) + "."
}
