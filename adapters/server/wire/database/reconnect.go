package database

import (
	"context"
	"fmt"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
)

// NewConn returns a client for a node that shares no connection with the sessions.
func (s *Existing) NewConn(_ context.Context, at host.Place, _ string) (reconnect.Conn, error) {
	p, err := s.openPools(at)
	if err != nil {
		return nil, err
	}
	return &spareConn{server: s, node: at.Name, pools: p}, nil
}

// A spareConn implements [reconnect.Conn].
type spareConn struct {
	server *Existing
	node   string
	pools  pools
}

func (c *spareConn) Probe(ctx context.Context) error {
	role, err := c.pools.requests.Role(ctx)
	c.server.mu.Lock()
	role = c.server.inHomeGroup(role)
	c.server.mu.Unlock()
	if err == nil && (!role.Writable || role.ReadOnlySession && !c.server.ReadOnly) {
		return reconnect.Mark(fmt.Errorf("it is a %s, or read-only", c.server.Replica), reconnect.ErrReadOnly)
	}
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if n := c.server.byName[c.node]; n != nil {
		n.pools, c.pools = c.pools, n.pools
		n.forgetRole()
	}
}

func (c *spareConn) Close() { c.pools.close() }
