package server

import (
	"nines/adapters/host"
	"nines/bench"
	"nines/results/measure/shard"
)

// A slotMover is a sharded [Server] that can move hash slots between its shards.
type slotMover interface {
	// NewMigration takes a function that returns the current leader of a shard, if it has one.
	NewMigration(leader func(shard int) (host.Place, bool)) shard.Migration
}

// NewMigration carries out the fault move-slots. It is an implementation detail of nines.
func (c *Cluster) NewMigration() shard.Migration {
	return c.server.(slotMover).NewMigration(func(index int) (host.Place, bool) {
		nodes := c.ShardMap().Shards[index].Nodes
		leader := bench.Leads(c, nodes)
		if leader < 0 {
			return host.Place{}, false
		}
		return c.nodes[nodes[leader]].place, true
	})
}
