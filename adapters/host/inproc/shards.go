package inproc

import (
	"slices"

	"nines/results/measure/shard"
)

// ShardMap implements [shard.Mapper].
func (c *Cluster) ShardMap() *shard.Map { return c.cfg.Shards }

// ShardMap implements [shard.Mapper].
func (q *Queued) ShardMap() *shard.Map { return q.c.ShardMap() }

// peersOf returns the nodes that share a log with a node, including itself.
func (c *Cluster) peersOf(name string) []string {
	if m := c.cfg.Shards; m != nil {
		if i := shard.OfNode(m.Shards, name); i >= 0 {
			return m.Shards[i].Nodes
		}
	}
	return slices.Concat(c.cfg.Nodes, c.spares)
}
