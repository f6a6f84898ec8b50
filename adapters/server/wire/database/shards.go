package database

import (
	"context"
	"sync"

	"nines/adapters/host"
	"nines/bench"
	"nines/results/measure/shard"
)

// A Sharding is what the pools of a cluster find out about its shards.
type Sharding interface {
	shard.Mapper
	// Attach is called before the first request.
	Attach(w *host.World) error
}

// A Router is a [Pool] whose node may forward requests to shards.
type Router interface {
	// Lane returns the pool for an operation, which the router closes. Each shard has its own, so that requests
	// which wait for one shard leave connections for the others.
	Lane(t Table, op *bench.Op) Pool
	// ReachShard sends a read-only probe that the only shard must serve. The table does not exist. It sends nothing
	// and reports false unless the node is the router of one shard.
	ReachShard(ctx context.Context, table string) (reached bool, err error)
}

func laneOf(p Pool, t Table, op *bench.Op) Pool {
	if r, ok := p.(Router); ok {
		return r.Lane(t, op)
	}
	return p
}

// Attach tells the client its key prefix.
func (s *Existing) Attach(w *host.World) error {
	if s.Sharding == nil {
		return nil
	}
	return s.Sharding.Attach(w)
}

// ShardMap implements [shard.Mapper].
func (s *Existing) ShardMap() *shard.Map { return shard.MapOf(s.Sharding) }

// warmLanes reads a key of each shard through each router. The first probes would otherwise wait for logins and
// for the routers to learn about the table, which would look like an outage.
func (s *Existing) warmLanes(ctx context.Context, t Table) {
	if m := s.ShardMap(); m == nil || len(m.Shards) == 0 {
		return
	}
	keys := shard.NewProbeKeys(0, s.ShardMap)
	var all sync.WaitGroup
	for _, at := range s.places() {
		_, p, err := s.node(at)
		for i := 0; i < keys.Len() && err == nil; i++ {
			read := &bench.Op{Kind: bench.Read, Key: keys.Key(i)}
			all.Go(func() { _, _ = laneOf(p.requests, t, read).Do(ctx, t, read) }) // the probes report any error
		}
	}
	all.Wait()
}
