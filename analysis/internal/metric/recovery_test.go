package metric

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
)

// TestRecovery checks the metrics that are extracted from edge-case episodes, such as one without a new
// leader.
func TestRecovery(t *testing.T) {
	nan := math.NaN()
	none := analysis.MS(nan)
	killed := analysis.Episode{Nodes: []string{"n1"}, ByNode: []downtime.EpNode{
		{Node: "n1", Out: analysis.Stretches{Total: 3150}}, {Node: "n2", Out: analysis.Stretches{Total: 900}}, {Node: "n3", Out: analysis.Stretches{Total: 1200, Censored: true}},
	},
		InjectReach: downtime.Reach{Partial: analysis.Stretches{Total: 1950}}, HealReach: downtime.Reach{Partial: analysis.Stretches{Total: 150}}}
	for _, c := range []struct {
		name string
		e    analysis.Episode
		of   ID
		want bounded.Value
	}{
		{"a new leader", analysis.Episode{Detect: 700}, NewLeader, bounded.Observed(700, false)},
		{"an election that was not observed", analysis.Episode{Detect: none, Failover: &downtime.Failover{LeaderAtLeast: new(analysis.MS(300))}},
			NewLeader, bounded.Observed(300, true)},
		{"no new leader was called for", analysis.Episode{Detect: none}, NewLeader, bounded.Observed(nan, false)},
		// Injected at 1 s and ended by the next fault at 5 s. The service was down for the last 0.9 s.
		{"no new leader during the outage", analysis.Episode{Start: 1000, Until: 5000, Detect: none, Out: analysis.Stretches{Total: 900, Censored: true}},
			NewLeader, bounded.Observed(4000, true)},
		{"back after both", analysis.Episode{Back95: 500, HealBack: 300, HealFrom: 2000}, Recovery, bounded.Observed(500, false)},
		{"back, then down for good on healing", analysis.Episode{Start: 1000, Back95: 500, HealBack: 300, HealFrom: 3000, Censored: true},
			Recovery, bounded.Observed(2300, true)},
		{"damage", analysis.Episode{Lasting: downtime.Lasting{Share: 0.75, Damaged: true}}, LastingLoss, bounded.Observed(0.25, false)},
		{"within the noise", analysis.Episode{Lasting: downtime.Lasting{Share: 0.99}}, LastingLoss, bounded.Observed(0, false)},
		{"the node that was hit", killed, FaultyNodeDowntime, bounded.Observed(3150, false)},
		{"the worst of the others", killed, OtherNodesDowntime, bounded.Observed(1200, true)},
		{"all were hit", analysis.Episode{Nodes: []string{"n1"}, ByNode: killed.ByNode[:1]}, OtherNodesDowntime, bounded.Observed(nan, false)},
		{"no node was hit", analysis.Episode{ByNode: killed.ByNode}, FaultyNodeDowntime, bounded.Observed(nan, false)},
		{"partial on healing", killed, NodesDownAfter, bounded.Observed(150, false)},
		{"damage not told", analysis.Episode{Lasting: downtime.Lasting{Share: nan}}, LastingLoss, bounded.Observed(nan, false)},
	} {
		got := c.of.Metric().Episode(&Episode{Episode: &c.e, Trial: new(analysis.Summary)})
		if got.Estimate != c.want.Estimate && (got.Present() || c.want.Present()) || got.Censored != c.want.Censored {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
