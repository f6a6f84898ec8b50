package redis

import (
	"context"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/results/measure/shard"
)

// A clusterServer is the adapter for a Redis Cluster that nines starts. Its sessions share one client, which is
// outside the nodes' network, so a partition between nodes hides none from it.
type clusterServer struct {
	Cluster
	calls     sync.WaitGroup // calls in flight, including abandoned ones
	positions positions

	openSlot  chan struct{} // holds a token while a migration has a slot open
	resharded sync.Once     // done by the first migration

	// Attach sets these.
	all    []host.Place
	keys   string // the prefix of all keys
	client *cluster
}

// NewCluster returns the adapter for a Redis Cluster that nines starts.
func NewCluster(c Cluster) server.Server {
	silenceLibrary()
	return &clusterServer{Cluster: c, openSlot: make(chan struct{}, 1)}
}

// Attach tells the adapter the nodes, before any other method is called.
func (s *clusterServer) Attach(w *host.World) error {
	s.all = w.Site.Places()
	s.keys = w.Keys
	s.client = newCluster(s.all[0].ClientAt(Port), sessionConnections, func(address string) *goredis.Options {
		o := options(address, 1)
		o.ReadTimeout = responseTimeout
		o.Password = s.Password
		return o
	})
	return nil
}

// node returns a client whose commands go to one node, and are not redirected.
func (s *clusterServer) node(at host.Place) *goredis.Client {
	return s.client.node(at.ClientAt(Port))
}

// Dial implements [server.Server]. The key decides where a request goes, not the node.
func (s *clusterServer) Dial(_ context.Context, _ host.Place, keys string, _ uint64) (bench.Client, error) {
	return &session{calls: &s.calls, wait: s.Wait, keys: keys, cluster: func() *cluster { return s.client }}, nil
}

// Status implements [server.Server]. The log position is the replication offset, which the nodes of a shard share.
func (s *clusterServer) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	status, err := s.client.status(ctx, at, func() {})
	if err != nil || status.LeaderUnanswered {
		return status, err
	}
	text, err := s.node(at).Info(ctx, "replication").Result()
	if err != nil {
		return bench.Status{}, err
	}
	if status.Applied, err = s.positions.observe(at.Name, status.Leader, parseInfo(text)); err != nil {
		return bench.Status{}, err
	}
	status.Committed = status.Applied
	return status, nil
}

// ShardMap implements [shard.Mapper].
func (s *clusterServer) ShardMap() *shard.Map { return s.client.shardMap() }

// Transfer implements [server.Transferrer]. The replica waits until it has every write of its primary.
func (s *clusterServer) Transfer(ctx context.Context, _, to host.Place) error {
	return s.node(to).ClusterFailover(ctx).Err()
}

// ScanReplica reads the keys that one node stores.
func (s *clusterServer) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(string, []byte)) error {
	names, err := scanKeys(ctx, s.node(at), keys)
	if err != nil {
		return err
	}
	return s.client.readOwn(ctx, at, names, visit)
}

// Close implements [server.Server].
func (s *clusterServer) Close() error {
	if s.client == nil {
		return nil
	}
	err := s.client.close()
	s.calls.Wait()
	return err
}

// Database is as in [nines/adapters/server.ClientFuncs].
func (s *clusterServer) Database(all []host.Place) route.Database {
	return route.Database{Scheme: route.Redis, Hosts: route.HostsOf(all), Port: Port, Password: s.Password}
}
