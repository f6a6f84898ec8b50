package redis

import (
	"context"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/internal/sleep"
	"nines/results/measure/shard"
)

// rejoinInterval is well below the 5 s after which the cluster gives a primary without replicas one of another's.
const rejoinInterval = 500 * time.Millisecond

// keepReplicas returns replicas to their own shard until ctx ends, as an operator would. A primary that was down
// while its successor gave slots away may rejoin as a replica of their new owner, long after the migration.
func (m *migration) keepReplicas(ctx context.Context) {
	for sleep.For(ctx, rejoinInterval) {
		var all sync.WaitGroup
		for _, at := range m.server.all {
			all.Go(func() { _ = m.rejoin(ctx, at) }) // a node that is down gets its turn later
		}
		all.Wait()
	}
}

// rejoin makes a node without slots a replica of its shard's primary.
func (m *migration) rejoin(ctx context.Context, at host.Place) error {
	index := shard.OfNode(m.server.ShardMap().Shards, at.Name)
	if leader, ok := m.leader(index); !ok || leader.Name == at.Name {
		return nil
	}
	node, err := m.server.query(ctx, at)
	if err != nil || len(node.Slots) > 0 {
		return err
	}
	own, err := m.primaryOf(ctx, index)
	if err != nil || len(own.Slots) == 0 || node.Primary == own.ID || node.ID == own.ID {
		return err
	}
	_, err = node.do(ctx, "cluster", "replicate", own.ID)
	return err
}
