package server

import (
	"context"
	"errors"

	"nines/adapters/existing/reconnect"
)

// NewConn returns a client for a node that shares no connection with the sessions. It returns
// [errors.ErrUnsupported] if the server has no such client.
func (c *Running) NewConn(ctx context.Context, node string) (reconnect.Conn, error) {
	if c.funcs.NewConn == nil {
		return nil, errors.ErrUnsupported
	}
	at, err := placeOf(&c.world, node)
	if err != nil {
		return nil, err
	}
	return c.funcs.NewConn(ctx, at, c.world.Keys)
}

// MaxInFlight returns how many requests the cluster's sessions can have in flight together, or 0 if
// there is no limit.
func (c *Running) MaxInFlight() int {
	if c.funcs.MaxInFlight != nil {
		return c.funcs.MaxInFlight()
	}
	return 0
}
