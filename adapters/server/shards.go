package server

import "nines/results/measure/shard"

// ShardMap returns the shards of a sharded server, or nil. It is an implementation detail of nines.
func (c *Cluster) ShardMap() *shard.Map { return c.funcs.Shards() }

// ShardMap is like [Cluster.ShardMap].
func (c *Hosted) ShardMap() *shard.Map { return c.funcs.Shards() }

// ShardMap is like [Cluster.ShardMap].
func (c *Running) ShardMap() *shard.Map { return c.funcs.Shards() }
