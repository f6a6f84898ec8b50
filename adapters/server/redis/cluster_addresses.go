package redis

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/server/redis/internal/topology"
)

// balancerSamples is how many connections look for a second node behind an address.
const balancerSamples = 8

// bypassBalancers stops sending requests to the endpoints that may be load balancers.
//
// No test can tell a forwarded port from a balancer that keeps a client on one node. So an address that is not a
// node's own stays in use only if it is the only way to that node, or if the user has given one for every node.
func (c *cluster) bypassBalancers(ctx context.Context, endpoints []topology.Endpoint) {
	defer c.reload()
	var all sync.WaitGroup
	c.mu.Lock()
	listed := c.topology.Listed()
	for _, e := range endpoints {
		if c.denied == nil && c.topology.Indirect(e) {
			c.topology.Prefer(e.Address)
			all.Go(func() { c.bypassIfBalancer(ctx, e.Address, listed) })
		}
	}
	c.mu.Unlock()
	all.Wait()
}

func (c *cluster) bypassIfBalancer(ctx context.Context, address string, listed bool) {
	views := c.sample(ctx, address, balancerSamples)
	if len(views) == 0 {
		return
	}
	id := views[0].Self().ID
	isOther := func(v topology.View) bool { return v.Self().ID != id }
	c.mu.Lock()
	for _, v := range views { // the first response may have come from a node that has left the cluster
		c.topology.Merge(address, v)
	}
	announced := c.topology.Announced(id)
	c.mu.Unlock()
	switch {
	case slices.ContainsFunc(views, isOther):
		id = ""
	case listed || announced == address:
		return
	default:
		if direct := c.sample(ctx, announced, 1); len(direct) == 0 || isOther(direct[0]) {
			return
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.topology.Bypass(address, id)
}

// sample opens several connections to an address at once, and returns the views that they get.
func (c *cluster) sample(ctx context.Context, address string, connections int) []topology.View {
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	views := make([]topology.View, connections)
	var all sync.WaitGroup
	for i := range views {
		client := newClient(c.options(address))
		defer client.Close() // only at the end, for a balancer that chooses the node with the fewest connections
		all.Go(func() { views[i], _ = c.query(ctx, client) })
	}
	all.Wait()
	return slices.DeleteFunc(views, func(v topology.View) bool { return v == nil })
}

// findEndpointType finds out whether the cluster directs its clients to the host names that the nodes announce.
// CLUSTER NODES does not show that. v is the node's view.
func (c *cluster) findEndpointType(ctx context.Context, node *goredis.Client, v topology.View) error {
	addresses, err := directedTo(ctx, node, v)
	if isUnavailable(err) { // nothing shows it, so the other nodes are reached as this one was
		addresses = []string{node.Options().Addr}
	} else if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.typed = c.typed || len(addresses) > 0
	for _, address := range addresses {
		host, _, _ := net.SplitHostPort(address)
		if host != "" && slices.ContainsFunc(v, func(n topology.Node) bool { return n.Hostname == host }) {
			c.topology.Hostnames = true
		}
	}
	return nil
}

// directedTo returns some addresses to which a node directs its clients. A redirection needs no permission beyond
// those of the probes, but there is none while the cluster is down or the node owns all slots.
func directedTo(ctx context.Context, node *goredis.Client, v topology.View) (addresses []string, err error) {
	named := func(n topology.Node) bool { return !n.Self && n.Hostname != "" && len(n.Slots) > 0 }
	if other := slices.IndexFunc(v, named); other >= 0 {
		key := 0
		for !v[other].Owns(topology.Slot(unwrittenKey(key))) {
			key++
		}
		err := node.Get(ctx, unwrittenKey(key)).Err()
		if address, moved := goredis.IsMovedError(err); moved {
			return []string{address}, nil
		}
		if err != nil && !errors.Is(err, goredis.Nil) && !isErrorReply(err) {
			return nil, err
		}
	}
	//lint:ignore SA1019 servers before Redis 7.0 have no CLUSTER SHARDS
	slots, err := node.ClusterSlots(ctx).Result()
	for _, s := range slots {
		for _, n := range s.Nodes {
			addresses = append(addresses, n.Addr)
		}
	}
	return addresses, err
}

// hostname returns the host name that the node at an address announces, or "".
func (c *cluster) hostname(address string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.topology.Hostname(address)
}
