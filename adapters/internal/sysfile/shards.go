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

// Members returns all nodes of the cluster that the seeds belong to, or nil if the client cannot find them.
func (e existing) Members(ctx context.Context, seeds []host.Place) ([]host.Place, error) {
	if c, ok := e.server.client.(interface {
		Members(context.Context, []host.Place) ([]host.Place, error)
	}); ok {
		return c.Members(ctx, seeds)
	}
	return nil, nil
}

// awaitLeaders waits until the cluster, or each of its shards, has a leader. The clients that find shards by
// themselves do so in their setup, which therefore comes first if several nodes claim to lead.
func (s *Server) awaitLeaders(ctx context.Context, all []host.Place) error {
	findsShards := protocolOf(s.config.Protocol).findsShards
	return retry(ctx, 0, func(ctx context.Context) error {
		_, err := s.currentLeaders()
		if err != nil && findsShards && s.ShardMap() == nil && s.leaders.claimants() > 1 && s.Ready(ctx) == nil {
			_ = s.setUpClient(ctx, all) // it is repeated as a step of its own, which reports the error
		}
		return err
	})
}

// groups returns the names of the nodes that share a leader: those of each shard, or else all nodes.
func (s *Server) groups() (groups [][]string) {
	m := s.ShardMap()
	if m == nil || len(m.Shards) == 0 {
		return [][]string{s.order[0].values.Names}
	}
	for _, one := range m.Shards {
		if known := slices.DeleteFunc(slices.Clone(one.Nodes), func(n string) bool { return s.nodes[n] == nil }); len(known) > 0 {
			groups = append(groups, known)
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
