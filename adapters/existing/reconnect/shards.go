package reconnect

import (
	"context"
	"errors"
	"slices"
	"time"

	"nines/bench"
	"nines/results/measure/shard"
)

// ShardMap implements [shard.Mapper].
func (m *Monitor) ShardMap() *shard.Map { return shard.MapOf(m.Cluster) }

// followShards prepares the monitor for a cluster that is sharded.
func (m *Monitor) followShards() {
	current := m.ShardMap()
	if current == nil || len(current.Shards) == 0 {
		return
	}
	for range current.Shards {
		m.shards = append(m.shards, new(shardState))
	}
	if m.routed = current.Routed && len(m.nodes) > 1; m.routed {
		return
	}
	for _, n := range m.nodes {
		n.shards = len(m.shards)
	}
	if !current.SeparatePools {
		m.sharedLimit = MaxInFlight(m.Cluster) / 2 // reads and writes have half each
	}
}

// A shardState is what the established connections show of one shard. It is guarded by Monitor.mu.
type shardState struct {
	progress
	failed     bool          // its latest result was an error
	latency    time.Duration // of its latest success
	lastServed time.Duration
}

// shardOf returns the index of the shard that owns a key, or -1.
func (m *Monitor) shardOf(key uint64) int {
	if len(m.shards) == 0 {
		return -1
	}
	return m.ShardMap().Owner(key)
}

// completedIn records the result of a request to a shard. The caller holds the lock.
func (m *Monitor) completedIn(s *shardState, latency time.Duration, err error) {
	if errors.Is(err, ErrBusy) {
		return
	}
	if s.failed = err != nil; !s.failed {
		s.unanswered = 0
		s.latency = latency
		s.lastServed = m.now()
	}
}

// shardIsDown reports whether any shard fails. A probe over a new connection may then fail for that reason alone,
// whatever the other shards do. The caller holds the lock.
func (m *Monitor) shardIsDown(now time.Duration) bool {
	return slices.ContainsFunc(m.shards, func(s *shardState) bool { return s.failed || s.stalled(now, 2) })
}

// A shardedSession keeps a shard's outage from being taken for one of connections.
type shardedSession struct {
	monitor *Monitor
	home    *node
	id      uint64
	byNode  map[*node]bench.Client // under nil, a client that is not monitored
}

// Do implements [bench.Client].
func (s *shardedSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	m := s.monitor
	owner := m.shardOf(op.Key)
	c, err := s.clientFor(ctx, owner)
	if err != nil {
		return bench.Reply{}, Mark(err, bench.ErrRejected)
	}
	if owner < 0 {
		return c.Do(ctx, op)
	}
	state := m.shards[owner]
	ctx, release, err := m.admit(ctx, s.home, state, op.Kind)
	if err != nil {
		return bench.Reply{}, err
	}
	sent := time.Now()
	r, err := c.Do(ctx, op)
	release(time.Since(sent), err)
	return r, err
}

// clientFor returns the session of the node whose connections a request to a shard uses.
func (s *shardedSession) clientFor(ctx context.Context, owner int) (c bench.Client, err error) {
	m, n := s.monitor, s.home
	if m.routed {
		n = m.leaderOf(owner)
	}
	switch c = s.byNode[n]; {
	case c != nil:
	case n != nil:
		c = &session{monitor: m, node: n, id: s.id}
	default:
		if c, err = m.Cluster.Dial(ctx, s.home.name, s.id); err != nil {
			return nil, err
		}
	}
	s.byNode[n] = c
	return c, nil
}

// leaderOf returns the node that has lately reported itself as the leader of a shard, or nil.
func (m *Monitor) leaderOf(owner int) (leader *node) {
	in, ok := m.Cluster.(bench.Inspector)
	if !ok || owner < 0 {
		return nil
	}
	var term uint64
	for _, name := range m.ShardMap().Shards[owner].Nodes {
		if s := in.Status(name); s.Up && s.Leader == name && s.Term >= term {
			leader = m.node(name)
			term = s.Term
		}
	}
	return leader
}

// Close implements [bench.Client].
func (s *shardedSession) Close() (err error) {
	for _, c := range s.byNode {
		err = errors.Join(err, c.Close())
	}
	return err
}
