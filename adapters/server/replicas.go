package server

import (
	"context"
	"errors"
	"fmt"

	"nines/adapters/host"
	"nines/bench"
)

func placeOf(w *host.World, node string) (host.Place, error) {
	for _, p := range w.Site.Places() {
		if p.Name == node {
			return p, nil
		}
	}
	return host.Place{}, fmt.Errorf("unknown node %q; the nodes are %v", node, w.Nodes)
}

func scanReplica(ctx context.Context, f ClientFuncs, w *host.World, node string, visit func(string, []byte)) error {
	if f.ScanReplica == nil {
		return errors.ErrUnsupported
	}
	at, err := placeOf(w, node)
	if err != nil && f.ListReplicas == nil {
		return err
	}
	at.Name = node
	return f.ScanReplica(ctx, at, w.Keys, visit)
}

func dialLeader(ctx context.Context, s Server, f ClientFuncs, w *host.World, node string, session uint64) (bench.Client, error) {
	at, err := placeOf(w, node)
	if err != nil {
		return nil, err
	}
	if f.DialLeader != nil {
		if c, err := f.DialLeader(ctx, at, w.Keys); !errors.Is(err, errors.ErrUnsupported) {
			return c, err
		}
	}
	return s.Dial(ctx, at, w.Keys, session)
}

// ScanReplica calls visit for each of the trial's keys in the node's own storage. It returns
// [errors.ErrUnsupported] if the server's nodes cannot be read one by one.
func (c *Cluster) ScanReplica(ctx context.Context, node string, visit func(key string, value []byte)) error {
	return scanReplica(ctx, c.funcs, &c.world, node, visit)
}

// ScanReplica is like [Cluster.ScanReplica].
func (c *Hosted) ScanReplica(ctx context.Context, node string, visit func(key string, value []byte)) error {
	return scanReplica(ctx, c.funcs, &c.world, node, visit)
}

// ScanReplica is like [Cluster.ScanReplica].
func (c *Running) ScanReplica(ctx context.Context, node string, visit func(key string, value []byte)) error {
	return scanReplica(ctx, c.funcs, &c.world, node, visit)
}

// ListReplicas returns the replicas of the trial's keys, the leader first. It returns nil if the nodes are
// the replicas, or if none of them could list any.
func (c *Running) ListReplicas(ctx context.Context) []string {
	if c.funcs.ListReplicas == nil {
		return nil
	}
	for _, at := range c.world.Site.Places() {
		requestCtx, cancel := context.WithTimeout(ctx, requestTimeout)
		names, err := c.funcs.ListReplicas(requestCtx, at, c.world.Keys)
		cancel()
		if err == nil {
			return names
		}
	}
	return nil
}

// DialLeader is like Dial for the node that is the leader, but no other replica serves the session's
// reads.
func (c *Cluster) DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return dialLeader(ctx, c.server, c.funcs, &c.world, node, session)
}

// DialLeader is like [Cluster.DialLeader].
func (c *Hosted) DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return dialLeader(ctx, c.server, c.funcs, &c.world, node, session)
}

// DialLeader is like [Cluster.DialLeader].
func (c *Running) DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return dialLeader(ctx, c.server, c.funcs, &c.world, node, session)
}
