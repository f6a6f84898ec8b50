package redis

import (
	"context"
	"encoding/hex"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/redis/internal/topology"
	"nines/results/measure/shard"
)

// clusterMode is the mode that the nodes of a Redis Cluster report.
const clusterMode = "cluster"

// A cluster is the client of a Redis Cluster, whether nines started it or not.
//
// Requests go through go-redis's ClusterClient. On its own, that reloads its slot map only after a redirection or
// once a minute, and asks one random node after another, so it would stay with a dead primary. It therefore gets its
// map from here: every status request contributes a node's view, and a request that fails or is slow causes further
// ones. [nodeHook] turns its retries off.
type cluster struct {
	options func(address string) *goredis.Options
	seed    string // the first address that responded
	limit   int    // the requests of each kind that may be in flight on one node
	router  *goredis.ClusterClient
	limiter reconnect.Limiter

	ctx      context.Context // canceled by close
	cancel   context.CancelFunc
	polls    sync.WaitGroup
	reloads  sync.Mutex // held while the router reloads its map
	counting sync.Once  // sets denied and oneShard
	topology topology.Topology

	mu       sync.Mutex // also guards topology
	peers    map[string]*peer
	entry    string    // the address that gets the requests while no slots are known
	denied   error     // why the cluster does not answer CLUSTER NODES, or nil
	oneShard bool      // it has one shard, so that denial hides none
	typed    bool      // it is known whether the cluster prefers host names
	turn     int       // the node that refresh last asked in turn
	turned   time.Time // when it did
}

// A peer is the state of the requests to one address, other than those of the sessions.
type peer struct {
	pool       *pool
	asked      time.Time // when the last poll began
	merged     time.Time // when the poll began whose view was merged last
	refreshing bool
	silent     bool // the last poll got no response
	recoveries int  // how often it has responded after being silent
}

// newCluster returns a client that starts at the address entry. It connects on demand.
func newCluster(entry string, limit int, options func(address string) *goredis.Options) *cluster {
	c := &cluster{options: options, limit: limit, seed: entry, entry: entry, peers: make(map[string]*peer)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.router = goredis.NewClusterClient(&goredis.ClusterOptions{
		ClusterSlots: c.slots, NewClient: c.newNodeClient, DisableRoutingPolicies: true,
		MinRetryBackoff: -1, MaxRetryBackoff: -1, ClusterStateReloadInterval: math.MaxInt64,
	})
	return c
}

// alias returns the router's name for an address. Given the address itself, the router would drop a loopback host.
func alias(address string) string { return hex.EncodeToString([]byte(address)) + aliasPort }

const aliasPort = ":1"

// newNodeClient returns the router's client for one node.
func (c *cluster) newNodeClient(given *goredis.Options) *goredis.Client {
	const unlimited = 10_000                                                  // the limiter bounds the connections instead
	address, _ := hex.DecodeString(strings.TrimSuffix(given.Addr, aliasPort)) // the router knows only aliases
	o := c.options(string(address))
	o.PoolSize = unlimited
	p := newPool(o, func(client *goredis.Client) goredis.Hook { return nodeHook{c, client, string(address)} })
	context.AfterFunc(c.ctx, p.close) // if the router drops the client before that, its connections expire
	return p.client
}

// slots returns the router's map.
func (c *cluster) slots(context.Context) (slots []goredis.ClusterSlot, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	routes := c.topology.Routes()
	if len(routes) == 0 {
		routes = []topology.Route{{Last: topology.Slots - 1, Address: c.entry}}
	}
	for _, r := range routes {
		owner := []goredis.ClusterNode{{Addr: alias(r.Address)}}
		slots = append(slots, goredis.ClusterSlot{Start: r.First, End: r.Last, Nodes: owner})
	}
	// The router closes the connections to any node that its map omits, even during a request. It sends nothing to
	// the nodes after the first of a range.
	for _, address := range c.topology.Addresses() {
		slots[0].Nodes = append(slots[0].Nodes, goredis.ClusterNode{Addr: alias(address)})
	}
	return slots, nil
}

// reload gives the router the current map at once. Its ReloadState may wait for 200 ms first.
func (c *cluster) reload() {
	c.reloads.Lock()
	defer c.reloads.Unlock()
	_ = c.router.ForEachMaster(c.ctx, func(context.Context, *goredis.Client) error { return nil }) // fails only after close
}

// peer returns the state of an address. The caller holds c.mu.
func (c *cluster) peer(address string) *peer {
	const peerConnections = 4
	if c.peers[address] == nil {
		o := c.options(address)
		o.PoolSize = peerConnections
		c.peers[address] = &peer{pool: newPool(o)}
		if c.ctx.Err() != nil {
			c.peers[address].pool.close()
		}
	}
	return c.peers[address]
}

// node returns a client whose commands go to one address, and are not redirected.
func (c *cluster) node(address string) *goredis.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.peer(address).pool.client
}

// poll requests the view of the node at an address, and routes the following requests accordingly. The view is nil
// if the node responds, but does not allow CLUSTER NODES.
func (c *cluster) poll(ctx context.Context, address string) (topology.View, error) {
	asked := time.Now()
	c.mu.Lock()
	p := c.peer(address)
	p.asked = asked
	c.mu.Unlock()
	v, err := c.query(ctx, p.pool.client)
	if c.record(address, asked, v, err) {
		c.reload()
	}
	return v, err
}

func (c *cluster) query(ctx context.Context, node *goredis.Client) (topology.View, error) {
	c.mu.Lock()
	denied, typed := c.denied, c.typed
	c.mu.Unlock()
	if denied != nil { // a denied command is not repeated, because each attempt would appear in the ACL log
		_, err := identify(ctx, node)
		return nil, err
	}
	text, err := node.ClusterNodes(ctx).Result()
	if isUnavailable(err) {
		c.noteDenial(node, err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	v, err := topology.Parse(text)
	if err == nil && !typed && slices.ContainsFunc(v, func(n topology.Node) bool { return n.Hostname != "" }) {
		err = c.findEndpointType(ctx, node, v)
	}
	return v, err
}

// record takes the result of a poll, and reports whether the routes have changed.
func (c *cluster) record(address string, asked time.Time, v topology.View, err error) (changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[address]
	if asked.Before(p.merged) {
		return false
	}
	if err != nil {
		p.silent = !isErrorReply(err)
		return false
	}
	if p.silent {
		p.recoveries++
	}
	p.silent = false
	p.merged = asked
	if v != nil {
		return c.topology.Merge(address, v)
	}
	if c.topology.Fixed() {
		c.concealIfDenied()
	}
	if changed = c.peer(c.entry).silent; changed {
		c.entry = address
	}
	return changed
}

// refreshInterval is how long a request may take before the map is in doubt, and the least time between two polls of
// a node for that reason. It bounds how late sessions find a new primary.
const refreshInterval = 50 * time.Millisecond

// noSlot stands for a doubt that concerns no particular slot.
const noSlot = -1

// refresh polls, in the background, the nodes that could have taken over a slot, and one other node in turn. It skips
// those that were polled a moment ago.
func (c *cluster) refresh(slot int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := c.topology.Addresses()
	if c.ctx.Err() != nil || len(all) == 0 {
		return
	}
	var addresses []string
	if slot != noSlot {
		addresses = c.topology.Successors(slot)
	}
	if time.Since(c.turned) >= refreshInterval {
		c.turn++
		c.turned = time.Now()
		addresses = append(addresses, all[c.turn%len(all)])
	}
	for _, address := range addresses {
		p := c.peer(address)
		if p.refreshing || time.Since(p.asked) < refreshInterval {
			continue
		}
		p.refreshing = true
		c.polls.Go(func() {
			ctx, cancel := context.WithTimeout(c.ctx, nodeTimeout)
			defer cancel()
			_, _ = c.poll(ctx, address) // poll records the result
			c.mu.Lock()
			defer c.mu.Unlock()
			p.refreshing = false
		})
	}
}

// shardMap is as [shard.Mapper.ShardMap].
func (c *cluster) shardMap() *shard.Map {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.topology.Map()
}

func (c *cluster) close() error {
	c.mu.Lock()
	c.cancel()
	for _, p := range c.peers {
		p.pool.close()
	}
	c.mu.Unlock()
	err := c.router.Close()
	c.polls.Wait()
	return err
}
