package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/connstring"
	"nines/adapters/host"
	"nines/adapters/server/redis/internal/topology"
	"nines/results/measure/shard"
)

// useCluster switches to the client of a Redis Cluster, of which a node is a member. That node's URL gives the user
// and the options for all of them.
func (s *There) useCluster(seed host.Place) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cluster.Load() != nil {
		return
	}
	entry := seed.ClientAt(Port)
	s.cluster.Store(newCluster(entry, connections/2, func(address string) *goredis.Options {
		o := options(address, connections)
		o.ReadTimeout = max(responseTimeout, s.Timeout)
		s.configure(o, seed)
		return o
	}))
}

// findCluster returns the client of the Redis Cluster that the nodes belong to. It returns nil if they belong to
// none, or if none of them responds.
func (s *There) findCluster(ctx context.Context, places []host.Place) *cluster {
	s.detecting.Lock()
	defer s.detecting.Unlock()
	if s.inspected || s.cluster.Load() != nil {
		return s.cluster.Load()
	}
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	var all sync.WaitGroup
	for _, at := range places {
		p := s.newPool(at)
		context.AfterFunc(ctx, p.close) // ends a request that is waiting
		all.Go(func() {
			if id, err := identify(ctx, p.client); err == nil {
				if id.mode == clusterMode {
					s.useCluster(at)
				}
				cancel()
			}
		})
	}
	all.Wait()
	return s.cluster.Load()
}

// Attach tells the adapter the nodes and the prefix of the keys. If they belong to a Redis Cluster, its shards at this
// time are those of the measurement.
func (s *There) Attach(w *host.World) error {
	ctx, places := context.Background(), w.Site.Places()
	if c := s.findCluster(ctx, places); c != nil {
		switch err := c.survey(ctx, places); {
		case err == nil:
			c.fix(endpointsOf(ctx, places), w.Keys, true)
		case !errors.Is(err, errNoResponse):
			return err
		}
	}
	s.world.Store(w)
	return nil
}

// fixLate fixes the shards of a cluster that did not respond to Attach.
func (s *There) fixLate(ctx context.Context, c *cluster) {
	if w := s.world.Load(); w != nil && c.shardMap() == nil {
		endpoints := endpointsOf(ctx, w.Site.Places())
		c.bypassBalancers(ctx, endpoints)
		c.fix(endpoints, w.Keys, false)
	}
}

// ShardMap implements [shard.Mapper]. It is nil unless the nodes belong to a Redis Cluster.
func (s *There) ShardMap() *shard.Map {
	if c := s.cluster.Load(); c != nil {
		return c.shardMap()
	}
	return nil
}

// Members returns all nodes of the Redis Cluster that the seeds belong to, grouped by shard. The seeds keep their
// names, and the others get the first free ones of n1, n2 and so on. It returns nil if the seeds are no Redis Cluster,
// or do not respond. A seed that is not the address of a node, such as a load balancer, may be left out or get another
// address.
func (s *There) Members(ctx context.Context, seeds []host.Place) ([]host.Place, error) {
	s.detecting.Lock()
	if s.unidentified != nil { // a load balancer may have chosen a dead node
		s.inspected = false
	}
	s.detecting.Unlock()
	c := s.findCluster(ctx, seeds)
	if c == nil {
		return nil, nil
	}
	if err := c.survey(ctx, seeds); err != nil && !errors.Is(err, errNoResponse) {
		return nil, err
	}
	endpoints := endpointsOf(ctx, seeds)
	c.mu.Lock()
	defer c.mu.Unlock()
	members := c.topology.Members(endpoints)
	if len(members) == 0 {
		return nil, nil
	}
	all := placesOf(&c.topology, members, seeds)
	if s.access.TLS != nil && c.topology.Bypassed(c.seed) { // the certificates may have no other name
		name, _, _ := net.SplitHostPort(c.seed)
		for i, at := range all {
			all[i].ConnString = connstring.WithServerName(cmp.Or(at.ConnString, "rediss://"+at.Client), name)
		}
	}
	return all, nil
}

// placesOf names the members. Seeds that are not among them come last, unless they are bypassed.
func placesOf(t *topology.Topology, members []string, seeds []host.Place) (all []host.Place) {
	var rest []host.Place
	for _, at := range seeds {
		given := at.ClientAt(Port)
		if direct := t.Direct(given); direct != given {
			at.Client = direct
			at.ConnString = withAddress(at.ConnString, direct)
		} else if t.Bypassed(given) {
			continue
		}
		rest = append(rest, at)
	}
	number := 0
	for _, address := range members {
		has := func(at host.Place) bool { return at.ClientAt(Port) == address }
		if i := slices.IndexFunc(rest, has); i >= 0 {
			all = append(all, rest[i])
			rest = slices.Delete(rest, i, i+1)
			continue
		}
		if slices.ContainsFunc(all, has) { // a node that was replaced by one with the same address
			continue
		}
		at := host.Place{Client: address, ConnString: withAddress(seeds[0].ConnString, address)}
		for at.Name == "" || slices.ContainsFunc(seeds, func(seed host.Place) bool { return seed.Name == at.Name }) {
			number++
			at.Name = fmt.Sprintf("n%d", number)
		}
		all = append(all, at)
	}
	return append(all, rest...)
}

// withAddress returns a URL with another host and port, or "" if there is no URL.
func withAddress(text, address string) string {
	u, err := url.Parse(text)
	if text == "" || err != nil {
		return ""
	}
	u.Host = address
	return u.String()
}

// removeFrom deletes keys from all shards, and returns a sample of those that remain.
func (s *There) removeFrom(ctx context.Context, c *cluster, keys []string) (left []string, err error) {
	deleted, err := c.forEachKey(ctx, "del", keys)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, key := range keys {
		if _, ok := deleted[key]; ok {
			delete(s.wrote, key)
		} else {
			left = append(left, key)
		}
	}
	if err != nil {
		return sample(left), fmt.Errorf("remove keys: %w", err)
	}
	return nil, nil
}
