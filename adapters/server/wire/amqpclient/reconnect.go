package amqpclient

import (
	"context"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// NewConn returns a client for a node that shares no connection with the sessions.
func (c *Client) NewConn(_ context.Context, at host.Place, _ string) (reconnect.Conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil {
		return nil, errClosed
	}
	// An alarm blocks every publisher, and the broker keeps a blocked connection after its client has left.
	if l := c.links[linkKey{node: at.Name}]; l != nil {
		if err := l.blocked(); err != nil {
			return nil, err
		}
	}
	return &spareConn{client: c, node: at.Name, link: c.connect(at)}, nil
}

// A spareConn is a connection of its own to one node. It implements [reconnect.Conn].
type spareConn struct {
	client *Client
	node   string
	link   *link // nil after a Swap if the sessions had no connection
}

// Probe publishes if there is a queue. A login alone succeeds while the queue has no leader, and that outage
// would be taken for a failure of the established connections.
func (s *spareConn) Probe(ctx context.Context) error {
	if s.link == nil {
		return errClosed
	}
	if err := s.link.await(ctx); err != nil {
		return err
	}
	s.client.mu.Lock()
	queue := s.client.declared
	s.client.mu.Unlock()
	if queue == "" {
		return s.link.request(ctx, ping)
	}
	return s.link.publish(ctx, queue, stored.Value(bench.UntrackedValue, bench.MinValueSize))
}

func (s *spareConn) Swap() {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	key := linkKey{node: s.node}
	s.client.links[key], s.link = s.link, s.client.links[key]
}

func (s *spareConn) Close() {
	if s.link != nil {
		s.link.cancel(errClosed)
	}
}
