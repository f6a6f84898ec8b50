package threshold

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
)

// adviceWithoutWrites names the thresholds for a target that gets only reads. Neither is enough alone.
const adviceWithoutWrites = "set thresholds on both gap_total (all requests fail) and partial_outage (some fail)"

// partialBeyondBound describes a partial outage that is longer than the bound which a metric of downtime has met.
func (c *Threshold) partialBeyondBound(g *group) string {
	m := &c.Left.Metric
	isDowntime := m.Stream != metric.NoStream && (m.Statistic == metric.TotalLength || m.Statistic == metric.LongestLength)
	if !isDowntime || !c.constant() {
		return ""
	}
	partial := metric.PartialOutage.Metric()
	var worst metric.Sample
	for _, s := range g.samples {
		var x metric.Sample
		switch {
		case s.episode != nil:
			x = partial.Episode(&metric.Episode{Episode: s.episode, Trial: s.trial})
		case !s.extra:
			x = s.whole.Observe(partial).Sample
		}
		if x.Estimate > worst.Estimate {
			worst = x
		}
	}
	if worst.Estimate <= c.Amount {
		return ""
	}
	return fmt.Sprintf("; %s does not count a partial outage of %s (use partial_outage)", m.ID.Short(), c.showValue(worst.Value))
}

// doubtMixedCosts makes a result inconclusive if only some of its costs include probes or faults.
func (c *Threshold) doubtMixedCosts(r *Result, from []*group) {
	var trials []*analysis.Summary
	for _, g := range from {
		trials = append(trials, g.trials...)
	}
	if MixesCosts(c.Left.Metric, trials) {
		r.withhold(MixedCosts)
	}
}

// MixedCosts says why trials for which [MixesCosts] holds cannot be compared.
const MixedCosts = "only some of the trials include probes or faults in the cost, as earlier releases did, so record those again"

// MixesCosts reports whether a metric is a cost per request, and only some of the trials include probes or faults in it.
func MixesCosts(m metric.Metric, trials []*analysis.Summary) bool {
	perRequest := m.Group == flaws.Cost && m.ID != metric.ServerMemory
	diluted := func(t *analysis.Summary) bool {
		return record.CostIncludesProbes(&t.Facts) || t.Facts.WorkloadCost == nil && len(t.Episodes) > 0
	}
	separate := func(t *analysis.Summary) bool { return t.Facts.WorkloadCost != nil }
	return perRequest && slices.ContainsFunc(trials, diluted) && slices.ContainsFunc(trials, separate)
}
