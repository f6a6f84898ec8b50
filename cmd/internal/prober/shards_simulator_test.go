package prober

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
	"nines/workloads"
)

// sharding is what a sharded [service] has in addition. Node i leads shard i if the requests are routed, and otherwise
// each node is a router whose connections all shards share.
type sharding struct {
	layout             *shard.Map // nil if the service is not sharded
	routed             bool
	newConnectionsRead string // the shard that a probe over a new connection reads, or "" for none
	refusing           string // the nodes that refuse new connections from 5 s to 12 s
	events             []bench.Event
	control            func(context.Context) error
}

func numbered(prefix string, count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint(prefix, i+1))
	}
	return names
}

// shardedService returns a healthy service that is probed at the default rate. It has routers, or else two nodes for
// each shard.
func shardedService(shards, routers int) *service {
	s := &service{nodes: routers, connections: 20, latency: ms, length: 20 * time.Second}
	s.routed = routers == 0
	s.layout = &shard.Map{Owner: shard.OfProbe, Routed: s.routed}
	for i := range shards {
		s.layout.Shards = append(s.layout.Shards, results.Shard{Name: shard.Name(i)})
		if s.routed {
			s.nodes += 2
			s.layout.Shards[i].Nodes = []string{fmt.Sprint("n", i+1), fmt.Sprint("n", shards+i+1)}
		}
	}
	s.rate = ShardRate(100, outage.Schedule{Nodes: s.nodes, Shards: shards, Routed: s.routed})
	return s
}

func (s *service) ShardMap() *shard.Map { return s.layout }

func (s *service) Status(node string) bench.Status {
	if !s.routed {
		return bench.Status{Up: true}
	}
	return bench.Status{Up: true, Leader: s.layout.Shards[shard.OfNode(s.layout.Shards, node)].Nodes[0]}
}

// followShards makes the probes cover the shards, if there are any.
func (s *service) followShards(t *testing.T, c Config) Config {
	if s.layout == nil {
		return c
	}
	w, err := workloads.New("ycsb-a", workloads.Config{Keys: 1, ValueSize: bench.MinValueSize})
	if err != nil {
		t.Fatal(err)
	}
	w.FollowShards(s.ShardMap)
	c.Shards = s.layout.Shards
	c.Routed = s.routed
	c.Control = s.control
	c.Source = w.Probe
	if s.readOnly {
		c.Source = func(node int) bench.Source { return shard.ReadProbes(shard.NewProbeKeys(node, s.ShardMap)) }
	}
	return c
}

func (s *service) sendEvents(p *Prober) {
	for _, e := range s.events {
		time.AfterFunc(e.At, func() { p.Event(time.Now(), e) })
	}
}

// A router is a session that sends each request over the connections to the leader of its shard.
type router struct{ *service }

func (r router) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	r.mu.Lock()
	p := r.pools[r.layout.Shards[shard.OfProbe(op.Key)].Nodes[0]]
	r.mu.Unlock()
	return p.Do(ctx, op)
}

// randomShardedService returns a service in which some shards have one outage each.
func randomShardedService(random *rand.Rand) *service {
	span := func(from, to time.Duration) time.Duration { return from + time.Duration(random.Int64N(int64(to-from))) }
	shards := pick(random, 2, 2, 3, 3, 5, 30)
	routers := pick(random, 0, 0, 1, 3)
	if shards == 30 {
		routers = min(routers, 1)
	}
	s := shardedService(shards, routers)
	s.latency = pick(random, ms, 5*ms, 10*ms)
	s.connections = max(s.connections, 2*shards+4) // with fewer, healthy shards may be unobserved
	s.readOnly = random.IntN(5) == 0
	s.newConnectionsRead = pick(random, "", "s1")
	s.length = 6 * time.Second
	for _, i := range random.Perm(shards)[:random.IntN(min(shards, 4))] {
		down := incident{shape: pick(random, refuse, hang, freeze), shard: shard.Name(i),
			From: span(2*time.Second, 4*time.Second)}
		down.To = down.From + pick(random, span(400*ms, time.Second), span(time.Second, 4*time.Second), 12*time.Second)
		if !s.readOnly && random.IntN(4) == 0 {
			down.kind = bench.Write
		}
		s.incidents = append(s.incidents, down)
		s.length = max(s.length, down.To+2*time.Second)
	}
	return s
}
