package sharded

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
)

// counterpart returns the node of a group that stands for a node of the cluster. A caller that tries each node of
// the cluster in turn so tries each node of every group.
func (c *Client) counterpart(g *group, at host.Place) host.Place {
	i := slices.IndexFunc(c.places, func(p host.Place) bool { return p.Name == at.Name })
	return g.nodes[max(i, 0)%len(g.nodes)].Place
}

// Prepare creates the table of each shard, if the protocol has tables.
func (c *Client) Prepare(ctx context.Context, at host.Place, keys string) error {
	for _, g := range c.withData() {
		if g.funcs.Prepare == nil || g.prepared.Load() {
			continue
		}
		if err := g.funcs.Prepare(ctx, c.counterpart(g, at), g.keys(keys)); err != nil {
			return g.explain(err)
		}
		g.prepared.Store(true)
	}
	return nil
}

// Clean deletes the keys of the shards that still have any. A shard that is down does not hold up the others.
func (c *Client) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	groups := c.withData()
	lefts := make([][]string, len(groups))
	errs := make([]error, len(groups))
	var all sync.WaitGroup
	for i, g := range groups {
		all.Go(func() { lefts[i], errs[i] = g.clean(ctx, c.counterpart(g, at), keys) })
	}
	all.Wait()
	return slices.Concat(lefts...), cmp.Or(errs...)
}

func (g *group) clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	if g.funcs.Clean == nil {
		return nil, fmt.Errorf("the client cannot delete keys: %w", errors.ErrUnsupported)
	}
	if g.cleaned.Load() {
		return nil, nil
	}
	left, err = g.funcs.Clean(ctx, at, g.keys(keys))
	g.cleaned.Store(err == nil && len(left) == 0)
	return left, g.explain(err)
}

// KeyPrefix returns the forms that a key prefix has on the server, for messages.
func (c *Client) KeyPrefix(keys string) string {
	keys = c.serving[0].funcs.PrefixOnServer(keys)
	var prefixes []string
	for _, s := range c.layout.Shards {
		if !slices.Contains(prefixes, s.KeyStart+keys) {
			prefixes = append(prefixes, s.KeyStart+keys)
		}
	}
	return strings.Join(prefixes, " or ")
}

// NewConn returns a client for a node that shares no connection with the sessions.
func (c *Client) NewConn(ctx context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	var all conns
	for _, g := range c.serving {
		if g.funcs.NewConn == nil || g.member(at.Name) == nil {
			continue
		}
		conn, err := g.funcs.NewConn(ctx, at, g.keys(keys))
		if err != nil {
			all.Close()
			return nil, err
		}
		all = append(all, conn)
	}
	if all == nil {
		return nil, errors.ErrUnsupported
	}
	return all, nil
}

// conns are the connections to a node, one for each shard that it serves. They implement [reconnect.Conn].
type conns []reconnect.Conn

func (c conns) Probe(ctx context.Context) error {
	for _, conn := range c {
		if err := conn.Probe(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c conns) Swap() {
	for _, conn := range c {
		conn.Swap()
	}
}

func (c conns) Close() {
	for _, conn := range c {
		conn.Close()
	}
}

// Describe adds what the client knows about a node's connection to e.
func (c *Client) Describe(at host.Place, e *refusal.Endpoint) {
	if f := c.serving[0].funcs; f.Describe != nil {
		f.Describe(at, e)
	}
}

// MaxInFlight returns how many requests the sessions can have in flight together, or 0 for no limit.
func (c *Client) MaxInFlight() (sum int) {
	for _, g := range c.serving {
		if g.funcs.MaxInFlight != nil {
			sum += g.funcs.MaxInFlight()
		}
	}
	return sum
}

// Meter returns the meter of a node's storage quota, or nil if it has none.
func (c *Client) Meter(at host.Place) footprint.Meter {
	if f := c.groupOf(at.Name).funcs; f.Meter != nil {
		return f.Meter(at)
	}
	return nil
}
