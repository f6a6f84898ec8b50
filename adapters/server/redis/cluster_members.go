package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server/redis/internal/topology"
	"nines/bench"
)

// survey polls the given nodes, and then every other node that they know. It fails if no node is known
// afterwards, or if the given ones belong to different clusters.
func (c *cluster) survey(ctx context.Context, places []host.Place) error {
	var seeds []string
	c.mu.Lock()
	for _, at := range places {
		seeds = append(seeds, at.ClientAt(Port))
		c.topology.Prefer(at.ClientAt(Port))
	}
	c.mu.Unlock()
	views, errs := c.pollAll(ctx, seeds)
	if err := checkSameCluster(places, views); err != nil {
		return err
	}
	c.bypassBalancers(ctx, endpointsOf(ctx, places))
	c.mu.Lock()
	known := c.topology.Addresses()
	c.mu.Unlock()
	if len(known) == 0 && !slices.Contains(errs, nil) { // a load balancer may have failed only the first connection
		return fmt.Errorf("%w: %w", errNoResponse, errs[0])
	}
	c.pollAll(ctx, slices.DeleteFunc(known, func(a string) bool { return slices.Contains(seeds, a) }))
	return nil
}

var errNoResponse = errors.New("list the nodes of the Redis Cluster")

func (c *cluster) pollAll(ctx context.Context, addresses []string) ([]topology.View, []error) {
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	views, errs := make([]topology.View, len(addresses)), make([]error, len(addresses))
	var all sync.WaitGroup
	for i, address := range addresses {
		all.Go(func() { views[i], errs[i] = c.poll(ctx, address) })
	}
	all.Wait()
	return views, errs
}

// checkSameCluster returns an error if two of the views have no node in common. A node that has lost its files
// belongs to no cluster.
func checkSameCluster(places []host.Place, views []topology.View) error {
	inCluster := func(v topology.View) bool { return v != nil && !v.Alone() }
	first := slices.IndexFunc(views, inCluster)
	for i, v := range views {
		if !inCluster(v) {
			continue
		}
		shared := slices.ContainsFunc(v, func(n topology.Node) bool {
			_, ok := views[first].Find(n.ID)
			return ok
		})
		if !shared {
			return fmt.Errorf("%s and %s belong to different Redis Clusters: list the nodes of only one",
				places[first].Name, places[i].Name)
		}
	}
	return nil
}

// endpointsOf describes the user's nodes. A host name that cannot be resolved has no aliases.
func endpointsOf(ctx context.Context, places []host.Place) (all []topology.Endpoint) {
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	for _, at := range places {
		e := topology.Endpoint{Name: at.Name, Address: at.ClientAt(Port)}
		name, port, _ := net.SplitHostPort(e.Address)
		ips, _ := net.DefaultResolver.LookupHost(ctx, name)
		for _, ip := range ips {
			e.Aliases = append(e.Aliases, net.JoinHostPort(ip, port))
		}
		all = append(all, e)
	}
	return all
}

// fix makes the current groups of nodes the shards of a measurement whose keys have the given prefix. It does
// nothing if that has been done. surveyed is as for [topology.Topology.Fix].
func (c *cluster) fix(endpoints []topology.Endpoint, keys string, surveyed bool) {
	defer c.reload() // nodes that are down may now have the user's addresses
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.topology.Fixed() {
		return
	}
	c.topology.Fix(endpoints, func(key uint64) string { return keyName(keys, key) }, surveyed)
	c.concealIfDenied()
}

// status polls a node, and returns the leader and the term of its shard. A node that is in no shard, or has migrated
// to another one, reports only that it is up.
func (c *cluster) status(ctx context.Context, at host.Place, onView func()) (bench.Status, error) {
	c.mu.Lock()
	address := c.topology.Direct(at.ClientAt(Port))
	c.topology.Prefer(address)
	c.mu.Unlock()
	v, err := c.poll(ctx, address)
	if goredis.HasErrorPrefix(err, "LOADING") || goredis.HasErrorPrefix(err, "BUSY") {
		return bench.Status{Up: true, LeaderUnanswered: true}, nil
	}
	if err != nil {
		c.refresh(noSlot) // this may be the only node that anyone polls
		return bench.Status{}, err
	}
	onView()
	c.mu.Lock()
	defer c.mu.Unlock()
	s := bench.Status{Up: true}
	if v != nil && (!c.topology.Fixed() || c.topology.InShard(address)) {
		s.Leader, s.Term = c.topology.Leader(v)
	}
	if s.Leader == address {
		s.Leader = at.Name
	}
	return s, nil
}
