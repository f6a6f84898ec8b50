package shard

import "nines/results"

// A Layout says how the nodes of a system are grouped into shards, each of which has its own leader.
type Layout struct {
	Sizes  []int    `json:"shard_sizes"`           // the number of nodes in each shard
	Others []string `json:"other_nodes,omitempty"` // the nodes in no shard, such as routers
	// PrimaryAlone means that one node of a shard is enough to serve it, instead of a majority.
	PrimaryAlone bool `json:"primary_alone,omitempty"`
}

// LayoutOf returns the layout of a trial, or nil if its facts list the nodes of no shard.
func LayoutOf(f *results.Facts) *Layout {
	l := &Layout{PrimaryAlone: f.Guarantees.Design.PrimaryAlone}
	for _, s := range f.Shards {
		if len(s.Nodes) > 0 {
			l.Sizes = append(l.Sizes, len(s.Nodes))
		}
	}
	if l.Sizes == nil {
		return nil
	}
	for _, node := range f.Nodes {
		if OfNode(f.Shards, node) < 0 {
			l.Others = append(l.Others, node)
		}
	}
	return l
}
