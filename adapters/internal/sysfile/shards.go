package sysfile

import (
	"context"
	"slices"

	"nines/adapters/host"
	"nines/internal/shard"
)

// ShardMap implements [shard.Mapper].
func (s *Server) ShardMap() *shard.Map { return shard.MapOf(s.client) }

// ShardMap implements [shard.Mapper].
func (e existing) ShardMap() *shard.Map { return e.server.ShardMap() }

// Members returns all nodes of the cluster that the seeds belong to, if the client can find them, and otherwise
// the seeds.
func (e existing) Members(ctx context.Context, seeds []host.Place) ([]host.Place, error) {
	if c, ok := e.server.client.(interface {
		Members(context.Context, []host.Place) ([]host.Place, error)
	}); ok {
		return c.Members(ctx, seeds)
	}
	return seeds, nil
}

// groups returns the names of the nodes that share a leader: those of each shard, or else all nodes.
func (s *Server) groups() (groups [][]string) {
	m := s.ShardMap()
	if m == nil || len(m.Shards) == 0 {
		return [][]string{s.order[0].values.Names}
	}
	for _, one := range m.Shards {
		if len(one.Nodes) > 0 {
			groups = append(groups, one.Nodes)
		}
	}
	return groups
}

// groupOf returns the nodes that have the same leader as a node, or nil if it is in no shard of a sharded system.
func (s *Server) groupOf(node string) []string {
	for _, group := range s.groups() {
		if slices.Contains(group, node) {
			return group
		}
	}
	return nil
}
