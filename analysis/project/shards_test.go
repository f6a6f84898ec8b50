package project

import (
	"fmt"
	"slices"
	"testing"

	"nines/analysis"
	"nines/results/measure/shard"
)

// Each shard has its own leader and its own quorum, also in a run without its trials.
func TestShards(t *testing.T) {
	crash := Entry{
		Name: "crash", Rate: Range{2, 2, 2}, PerNode: true, NodeDown: true, Repair: Constant(3600),
		Leader: []string{"crash(leader)"}, Follower: []string{"crash(follower)"},
	}
	const down = 2 * 3600 / Year // the fraction of time for which a node is down
	for name, c := range map[string]struct {
		nodes, shards, size int
		primaryAlone        bool
		overlap             float64
		unmeasured          []string
	}{
		"majorities":         {9, 3, 3, false, 3 * 3 * down * down, []string{"12 [crash(follower)]"}},
		"one node is enough": {6, 3, 2, true, 3 * down * down, []string{"6 [crash(follower)]"}},
		"both are needed":    {6, 3, 2, false, 3 * down * down, []string{"6 [crash(follower)]"}},
		"a router":           {7, 2, 3, false, 2 * 3 * down * down, []string{"8 [crash(follower)]", "2 [crash(n7)]"}},
		"no replicas":        {3, 3, 1, false, 0, nil},
	} {
		s := injection{fault: "crash(leader)", length: 60, reads: 1, writes: 1}.summary()
		s.Facts.Nodes = nil
		for i := range c.nodes {
			s.Facts.Nodes = append(s.Facts.Nodes, fmt.Sprint("n", i+1))
		}
		shard.Record(&s.Facts, &shard.Map{Shards: shard.Consecutive(s.Facts.Nodes[:c.shards*c.size], c.size)})
		s.Facts.Guarantees.Design.PrimaryAlone = c.primaryAlone
		trials := []analysis.Summary{s}
		for _, system := range Collect([]Run{{Summaries: trials}}, SLOOutage) {
			p := year(t, system, crash)
			near(t, name+": failovers", p.Expected.Single.Value, float64(2*c.shards), 1e-3)
			near(t, name+": overlap", p.Expected.Overlap, c.overlap*Year, 1e-2)
			var unmeasured []string
			for _, u := range p.Unmeasured {
				unmeasured = append(unmeasured, fmt.Sprint(u.Rate, u.Faults))
			}
			if !slices.Equal(unmeasured, c.unmeasured) {
				t.Errorf("%s: not measured: %q, want %q", name, unmeasured, c.unmeasured)
			}
		}
	}
}
