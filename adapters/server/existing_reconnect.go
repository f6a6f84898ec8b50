package server

import (
	"context"
	"errors"
	"fmt"

	"nines/adapters/host"
	"nines/internal/existing/reconnect"
)

// A reconnector is a [Server] whose connections to an existing node can be replaced.
type reconnector interface {
	// NewConn implements [reconnect.Target] for a node.
	NewConn(ctx context.Context, at host.Place, keys string) (reconnect.Conn, error)
}

// NewConn returns a client for a node that shares no connection with the sessions. It returns
// [errors.ErrUnsupported] if the server has no such client.
func (c *Running) NewConn(ctx context.Context, node string) (reconnect.Conn, error) {
	s, ok := c.server.(reconnector)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	for _, p := range c.world.Site.Places() {
		if p.Name == node {
			return s.NewConn(ctx, p, c.world.Keys)
		}
	}
	return nil, fmt.Errorf("unknown node %q; the nodes are %v", node, c.world.Nodes)
}

// MaxInFlight returns how many requests the cluster's sessions can have in flight together, or 0 if
// there is no limit.
func (c *Running) MaxInFlight() int {
	if s, ok := c.server.(interface{ MaxInFlight() int }); ok {
		return s.MaxInFlight()
	}
	return 0
}
