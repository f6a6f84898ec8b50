package shard

import (
	"slices"

	"nines/results"
)

// PlacedLeaders returns the nodes that the placement of a trial wants as leaders, beginning with the one that it names.
// Unless leaders are spread, a shard without a node in the region of that one elects its own.
func PlacedLeaders(f *results.Facts) []string {
	p := f.Placement
	if p == nil || p.Leader == "" {
		return nil
	}
	leaders := []string{p.Leader}
	for i, s := range f.Shards {
		if len(s.Nodes) == 0 || slices.Contains(s.Nodes, p.Leader) {
			continue
		}
		beside := p.Leader
		if p.Spread { // without replication, shard i would be node i
			beside = f.Nodes[i%len(f.Nodes)]
		}
		nearby := slices.IndexFunc(s.Nodes, func(node string) bool { return Location(f, node) == Location(f, beside) })
		if nearby >= 0 {
			leaders = append(leaders, s.Nodes[nearby])
		} else if p.Spread {
			leaders = append(leaders, s.Nodes[i%len(s.Nodes)])
		}
	}
	return leaders
}

// Location returns the region of a node, or its name if it has none.
func Location(f *results.Facts, node string) string {
	if i := slices.Index(f.Nodes, node); f.Placement != nil && 0 <= i && i < len(f.Placement.Regions) {
		return f.Placement.Regions[i]
	}
	return node
}
