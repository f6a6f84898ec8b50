package setup

import (
	"cmp"
	"slices"
	"time"

	"nines/bench/scenario"
	"nines/results"
	"nines/results/measure/shard"
)

// placement returns the regions of the nodes and the first leader, or nil if neither matters.
func (x *Spec) placement(f *results.Facts) *results.Placement {
	s := x.Scenario
	profile, err := profileOf(&s.Links)
	if err != nil || len(x.Nodes) < 2 { // invalid links are reported when the trial is set up
		return nil
	}
	delays, err := profile.Delays(len(x.Nodes))
	if err != nil {
		return nil
	}
	trips := roundTrips(delays)
	var p results.Placement
	if all := slices.Concat(trips...); slices.Min(all) != slices.Max(all) {
		for i, node := range x.Nodes {
			if rows := len(s.Links.RTT); rows > 0 { // several shards can share a row
				node = x.Nodes[i%rows]
			}
			p.Regions = append(p.Regions, cmp.Or(profile.Region(i), node))
		}
	}
	leader := s.Leader
	byDefault := leader == "" && p.Regions != nil && !s.IsRegression() // a search for faults needs every leader
	if byDefault {
		leader = scenario.CentralLeader
	}
	switch {
	case leader == scenario.ElectedLeader, !x.Ready.Guarantees.Led() && x.Shards() == nil:
	case byDefault && len(shard.ReplicaSets(f)) > 1:
		// With all leaders in one region, no message between shards would leave it, unlike those of unreplicated shards.
		p.Leader = shard.ReplicaSets(f)[0][0]
		p.Spread = true
	case leader == scenario.CentralLeader:
		p.Leader = x.Nodes[central(trips)]
	default:
		p.Leader = leader
	}
	if p.Regions == nil && p.Leader == "" {
		return nil
	}
	return &p
}

// roundTrips returns each node's round-trip times to the others, in ascending order.
func roundTrips(delays [][]time.Duration) [][]time.Duration {
	trips := make([][]time.Duration, len(delays))
	for i := range delays {
		for j := range delays {
			if i != j {
				trips[i] = append(trips[i], delays[i][j]+delays[j][i])
			}
		}
		slices.Sort(trips[i])
	}
	return trips
}

// central returns the node with the lowest total of round-trip times. A tie goes to the one with the nearest
// neighbours, so the numbering decides only between nodes with the same round-trip times.
func central(trips [][]time.Duration) (best int) {
	total := func(node int) (sum time.Duration) {
		for _, d := range trips[node] {
			sum += d
		}
		return sum
	}
	for i := range trips {
		if cmp.Or(cmp.Compare(total(i), total(best)), slices.Compare(trips[i], trips[best])) < 0 {
			best = i
		}
	}
	return best
}
