package service

import (
	"context"
	"errors"

	"nines/adapters/existing/reconnect"
	"nines/adapters/internal/httppool"
)

// maxConnections limits the connections to one URL.
const maxConnections = 64

// newClient returns a connection pool of its own.
func (h *HTTP) newClient() *httppool.Pool {
	return httppool.New(httppool.Config{TLS: h.TLS, MaxConns: maxConnections, MaxIdle: maxConnections})
}

// NewConn implements [reconnect.Target]. Only HTTP probes keep their connections.
func (c *Cluster) NewConn(_ context.Context, node string) (reconnect.Conn, error) {
	if h, ok := c.prober(node).(*HTTP); ok {
		return &spareConn{h, h.newClient()}, nil
	}
	return nil, errors.ErrUnsupported
}

// MaxInFlight returns how many probes can be in flight together, or 0 if there is no limit.
func (c *Cluster) MaxInFlight() (n int) {
	for _, p := range c.probers {
		if _, ok := p.(*HTTP); ok {
			n += maxConnections
		}
	}
	return n
}

// A spareConn implements [reconnect.Conn].
type spareConn struct {
	http   *HTTP
	client *httppool.Pool
}

func (c *spareConn) Probe(ctx context.Context) error { return c.http.probe(ctx, c.client) }
func (c *spareConn) Swap()                           { c.client = c.http.state.client.Swap(c.client) }
func (c *spareConn) Close()                          { c.client.Close() }
