// Package sharded is the client of a system file that declares shards. Each key has a fixed shard, and each shard has
// a client of the file's protocol, which sees only the nodes that serve its keys. So the primaries, terms and
// tables of different shards never mix.
//
// This package is an implementation detail of nines.
package sharded

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"nines/adapters/commit"
	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/results"
)

// A Shard is a declared shard.
type Shard struct {
	results.Shard
	// KeyStart is the text before each of its keys on the server.
	KeyStart string
}

// A Layout says how the keys are divided, and where requests go.
type Layout struct {
	Shards []Shard
	// IsRouter reports whether a node serves the keys of all shards. If it is nil, a shard's own nodes serve its keys.
	IsRouter func(node string) bool
}

// Owner returns the index of the shard that owns a key.
func Owner(key uint64, shards int) int { return commit.Owner(key, shards) }

// A Client implements [wire.Client]. It must be attached before it is used, except for Supports.
//
// It has many clients, so it combines their optional functions instead of passing them on. A test of package registry
// lists those that do not apply to declared shards, and fails if any other is missing.
type Client struct {
	layout Layout
	open   func() (wire.Client, error)

	serving  []*group // by shard: the nodes that get the requests for its keys
	spanning *group   // the routers, for transactions; nil if there can be none
	all      []*group

	// Set by Attach.
	places []host.Place
	own    map[string]*group // by node, for requests about the node itself
	routed bool              // some node does not serve every key

	mapping sync.Mutex
	latest  atomic.Pointer[checkedMap]
}

// New returns a client. open returns a new client of the file's protocol.
func New(layout Layout, open func() (wire.Client, error)) (*Client, error) {
	c := &Client{layout: layout, open: open, own: make(map[string]*group)}
	for _, s := range layout.Shards {
		g, err := c.addGroup(s)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.serving = append(c.serving, g)
	}
	if c.serving[0].funcs.NameKeys == nil || layout.IsRouter == nil {
		return c, nil
	}
	g, err := c.addGroup(Shard{})
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	g.funcs.NameKeys(func(key uint64) string { return layout.Shards[c.owner(key)].KeyStart })
	c.spanning = g
	return c, nil
}

func (c *Client) owner(key uint64) int { return Owner(key, len(c.layout.Shards)) }

// addGroup adds a group without nodes, whose client names keys as a shard does.
func (c *Client) addGroup(s Shard) (*group, error) {
	client, err := c.open()
	if err != nil {
		return nil, err
	}
	g := newGroup(s, client)
	c.all = append(c.all, g)
	return g, nil
}

func (c *Client) isRouter(node string) bool {
	return c.layout.IsRouter != nil && c.layout.IsRouter(node)
}

// Attach divides the nodes among the groups.
func (c *Client) Attach(w *host.World) error {
	c.places = w.Site.Places()
	for _, at := range c.places {
		if err := c.place(at); err != nil {
			return err
		}
		c.routed = c.routed || !c.isRouter(at.Name)
	}
	for _, g := range c.serving {
		if len(g.nodes) == 0 {
			return fmt.Errorf("no node serves the keys of shard %s", g.shard.Name)
		}
	}
	for _, g := range c.all {
		if err := g.attach(w); err != nil {
			return err
		}
	}
	return nil
}

// place adds a node to its groups.
func (c *Client) place(at host.Place) (err error) {
	if c.isRouter(at.Name) {
		for _, g := range c.withData() {
			g.add(at)
		}
		c.own[at.Name] = c.serving[0]
		return nil
	}
	var own *group
	i := slices.IndexFunc(c.layout.Shards, func(s Shard) bool { return slices.Contains(s.Nodes, at.Name) })
	switch {
	case i < 0:
		own, err = c.addGroup(Shard{})
	case c.layout.IsRouter == nil:
		own = c.serving[i]
	default: // the shard's nodes get no requests, but they do get checks
		for _, peer := range c.layout.Shards[i].Nodes {
			if g := c.own[peer]; g != nil && !c.isRouter(peer) {
				own = g
			}
		}
		if own == nil {
			own, err = c.addGroup(c.layout.Shards[i])
		}
	}
	if err == nil {
		own.add(at)
		c.own[at.Name] = own
	}
	return err
}

// withData returns the groups that get operations.
func (c *Client) withData() []*group {
	if c.spanning == nil {
		return c.serving
	}
	return append(slices.Clip(c.serving), c.spanning)
}

// groupOf returns the group through which a node is reached about the data of its own shard.
func (c *Client) groupOf(node string) *group {
	for _, g := range c.serving {
		if slices.Contains(g.shard.Nodes, node) && g.member(node) != nil {
			return g
		}
	}
	return c.own[node]
}

// Supports implements [wire.Client]. A scan would need the keys of all shards in one order.
func (c *Client) Supports(kind bench.Kind) bool {
	switch kind {
	case bench.Read, bench.Write, bench.CAS:
		return c.serving[0].client.Supports(kind)
	case bench.Scan, bench.Receive:
		return false
	}
	return c.spanning != nil && c.spanning.client.Supports(kind)
}

// SetVars passes the values that the setup steps have captured to the client of each group.
func (c *Client) SetVars(vars map[string]string) {
	for _, g := range c.all {
		if g.funcs.SetVars != nil {
			g.funcs.SetVars(vars)
		}
	}
}

// Setup implements [wire.Client].
func (c *Client) Setup(ctx context.Context, _ []host.Place) error {
	for _, g := range c.withData() {
		if err := g.client.Setup(ctx, g.places()); err != nil {
			return g.explain(err)
		}
	}
	return nil
}

// Ping implements [wire.Client]. A ping may read a key, so a router is up if it serves any shard.
func (c *Client) Ping(ctx context.Context, at host.Place) error {
	if !c.isRouter(at.Name) {
		return c.own[at.Name].client.Ping(ctx, at)
	}
	errs := make([]error, len(c.serving))
	var all sync.WaitGroup
	for i, g := range c.serving {
		all.Go(func() { errs[i] = g.client.Ping(ctx, at) })
	}
	all.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return errors.Is(err, bench.ErrFatal) }); i >= 0 {
		return errs[i]
	}
	if slices.Contains(errs, nil) {
		return nil
	}
	return errs[0]
}

// Query implements [wire.Client].
func (c *Client) Query(ctx context.Context, at host.Place, query string) (string, error) {
	return c.groupOf(at.Name).client.Query(ctx, at, query)
}

// Observe takes the latest status of a node, by which the sessions choose among the nodes.
func (c *Client) Observe(node string, status bench.Status) {
	for _, g := range c.withData() {
		g.observe(node, status)
	}
}

// ScanReplica reads the keys of its own shard that a node stores.
func (c *Client) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(string, []byte)) error {
	g := c.groupOf(at.Name)
	if g.funcs.ScanReplica == nil || !slices.Contains(g.shard.Nodes, at.Name) {
		return errors.ErrUnsupported
	}
	return g.funcs.ScanReplica(ctx, at, g.keys(keys), visit)
}

// LogPhrases returns those of the protocol's client.
func (c *Client) LogPhrases() server.LogPhrases {
	if f := c.serving[0].funcs; f.LogPhrases != nil {
		return f.LogPhrases()
	}
	return server.LogPhrases{}
}

// WireNames returns how keys and values are written for a driver, apart from the text that a shard puts before a key.
func (c *Client) WireNames(keys string) *bench.WireNames {
	if f := c.serving[0].funcs; f.WireNames != nil {
		return f.WireNames(keys)
	}
	return nil
}

// Close implements [wire.Client].
func (c *Client) Close() error {
	errs := make([]error, len(c.all))
	var all sync.WaitGroup
	for i, g := range c.all {
		all.Go(func() { errs[i] = g.client.Close() })
	}
	all.Wait()
	return errors.Join(errs...)
}
