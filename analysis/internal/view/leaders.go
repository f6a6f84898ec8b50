package view

import (
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/number"
	"nines/results"
	"nines/results/measure/shard"
)

// PlacementOf returns the placement of a trial, or the zero value if it has none.
func PlacementOf(t *analysis.Summary) results.Placement {
	if p := t.Facts.Placement; p != nil {
		return *p
	}
	return results.Placement{}
}

// FirstLeaders returns the node that led for longest before the first fault, or one for each shard.
func FirstLeaders(t *analysis.Summary) []string {
	return leadersUntil(t, max(t.Steady.To, 1)) // a fault may begin with the measured period
}

func leadersOfWholeTrial(t *analysis.Summary) []string {
	return leadersUntil(t, number.Millis(t.Facts.Duration))
}

func leadersUntil(t *analysis.Summary, end analysis.MS) (leaders []string) {
	if t.Facts.Guarantees.Leaderless {
		return nil
	}
	led := map[string]analysis.MS{}
	for _, r := range t.Roles {
		for _, s := range r.Spans {
			if s.Role == analysis.RoleLeads && s.From < end {
				led[r.Node] += min(s.To, end) - s.From
			}
		}
	}
	for _, nodes := range shard.ReplicaSets(&t.Facts) {
		longest := ""
		for _, n := range nodes {
			if led[n] > led[longest] {
				longest = n
			}
		}
		if longest != "" {
			leaders = append(leaders, longest)
		}
	}
	return leaders
}

// LeadersDiffer reports whether two sets of trials on unequal links had their leaders in different regions, without
// having been told to. A difference in the metric then says nothing about the systems.
func LeadersDiffer(a, b []*analysis.Summary, m metric.Metric) bool {
	if len(a) == 0 || len(b) == 0 || m.Group == flaws.Record {
		return false
	}
	f, g := &a[0].Facts, &b[0].Facts
	p, q := PlacementOf(a[0]), PlacementOf(b[0])
	if f.RoundTrip == g.RoundTrip && slices.Equal(f.Nodes, g.Nodes) { // earlier releases recorded no regions
		if f.Placement == nil {
			p.Regions = q.Regions
		} else if g.Placement == nil {
			q.Regions = p.Regions
		}
	}
	switch {
	case p.Regions == nil || q.Regions == nil:
		return false
	case f.Adapter == g.Adapter && p.Leader == q.Leader: // both had the same chances, which a test allows for
		return false
	case p.Leader != q.Leader && allPlaced(a) && allPlaced(b): // the location is what is being compared
		return false
	}
	differ := func(leaders func(*analysis.Summary) []string) bool {
		return !proportional(countRegions(a, p.Regions, leaders), countRegions(b, q.Regions, leaders))
	}
	return differ(FirstLeaders) || followsLaterLeaders(m, f) && differ(leadersOfWholeTrial)
}

func allPlaced(trials []*analysis.Summary) bool {
	return !slices.ContainsFunc(trials, func(t *analysis.Summary) bool {
		p := PlacementOf(t)
		return p.Leader == "" || p.Failure != ""
	})
}

// followsLaterLeaders reports whether a metric includes the speed under the leaders that were elected after faults.
func followsLaterLeaders(m metric.Metric, f *results.Facts) bool {
	latency := slices.Contains([]flaws.MetricGroup{flaws.P50, flaws.P90, flaws.P99, flaws.Tail}, m.Group)
	return !m.ID.OfBaseline() && (latency || m.Group == flaws.Throughput && f.Arrivals == "closed")
}

// regionCounts counts the trials that had a leader, by its region.
type regionCounts struct {
	in    map[string]int
	total int
}

func countRegions(trials []*analysis.Summary, regions []string, leaders func(*analysis.Summary) []string) regionCounts {
	c := regionCounts{in: map[string]int{}}
	for _, t := range trials {
		var where []string
		for _, node := range leaders(t) {
			if i := slices.Index(t.Facts.Nodes, node); 0 <= i && i < len(regions) {
				where = append(where, regions[i])
			}
		}
		if where != nil {
			slices.Sort(where)
			c.in[strings.Join(where, ",")]++
			c.total++
		}
	}
	return c
}

// proportional is also true if one side had no leader.
func proportional(a, b regionCounts) bool {
	for region, n := range a.in {
		if n*b.total != b.in[region]*a.total {
			return false
		}
	}
	return true
}

// LeadersDiffer reports whether the locations of leaders keep some systems from being ranked.
func (r *Run) LeadersDiffer() bool { return slices.ContainsFunc(r.contests(), leadersDiffer) }

func leadersDiffer(field []Winner) bool {
	for i, a := range field {
		for _, b := range field[:i] {
			if LeadersDiffer(a.System.Trials, b.System.Trials, a.Metric.Metric()) || faultMetOtherLeaders(a, b) {
				return true
			}
		}
	}
	return false
}

// faultMetOtherLeaders reports whether earlier faults of a schedule had moved the placed leaders of two different
// systems to different regions.
func faultMetOtherLeaders(a, b Winner) bool {
	placed := allPlaced(a.System.Trials) && allPlaced(b.System.Trials)
	if !placed || a.Fault == (Fault{}) {
		return false
	}
	f, g := a.System.Facts(), b.System.Facts()
	if f.Adapter == g.Adapter || f.Placement.Regions == nil {
		return false
	}
	return !proportional(countDisplaced(a), countDisplaced(b))
}

// countDisplaced counts the injections of a competitor by the regions of their displaced leaders.
func countDisplaced(w Winner) regionCounts {
	c := regionCounts{in: map[string]int{}}
	for _, e := range w.System.Under(w.Fault).Episodes {
		var where []string
		for _, node := range DisplacedLeaders(e.Trial, e.Episode) {
			where = append(where, shard.Location(&e.Trial.Facts, node))
		}
		c.in[strings.Join(where, ",")]++
		c.total++
	}
	return c
}

// DisplacedLeaders returns the nodes that led when an injection began, if a leader had been placed in another location.
func DisplacedLeaders(t *analysis.Summary, e *analysis.Episode) (nodes []string) {
	if e.NA != "" || PlacementOf(t).Failure != "" {
		return nil
	}
	f := &t.Facts
	for _, placed := range shard.PlacedLeaders(f) {
		for _, n := range t.Roles {
			sameShard := shard.OfNode(f.Shards, n.Node) == shard.OfNode(f.Shards, placed)
			elsewhere := shard.Location(f, n.Node) != shard.Location(f, placed)
			if sameShard && elsewhere && hadRole(n, analysis.RoleLeads, e.Start-1, e.Start-1) {
				nodes = append(nodes, n.Node)
			}
		}
	}
	return nodes
}
