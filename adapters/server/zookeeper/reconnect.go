package zookeeper

import (
	"context"
	"errors"
	"net"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/bench"
)

// NewConn returns a client for a node that shares no connection with the sessions.
func (s *Server) NewConn(_ context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	failed, dialed := make(chan error, 1), false
	c, err := s.connect(at, func(network, address string, limit time.Duration) (net.Conn, error) {
		c, err := s.dialWithin(network, address, limit, reconnect.HandshakeTimeout)
		failure := err
		if err == nil && dialed {
			failure = errors.New("the server granted no session")
		}
		if dialed = true; failure != nil && len(failed) == 0 {
			failed <- failure
		}
		return c, err
	}, nil)
	if err != nil {
		return nil, err
	}
	return &spareConn{s, at.Name, keys, c, failed}, nil
}

// A spareConn implements [reconnect.Conn].
type spareConn struct {
	server *Server
	node   string
	keys   string
	conn   *conn
	failed <-chan error // why the first connection failed; the library would only retry
}

func (c *spareConn) Probe(ctx context.Context) error {
	for !c.conn.ready() {
		select {
		case err := <-c.failed:
			return err
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(2 * time.Millisecond):
		}
	}
	read := session{server: c.server, conn: c.conn, parent: parentPath(c.keys)}
	_, err := read.Do(ctx, &bench.Op{Kind: bench.Read})
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if old := c.server.conns[c.node]; old != nil {
		c.server.conns[c.node], c.conn, c.failed = c.conn, old, nil
	}
}

func (c *spareConn) Close() { c.conn.close() }
