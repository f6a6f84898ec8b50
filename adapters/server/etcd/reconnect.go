package etcd

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/bench"
)

// NewConn returns a client for a node that shares no connection with the sessions. It shares their
// token, because each login costs the node 0.1 s of CPU time.
func (s *Server) NewConn(_ context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	c, err := s.newSpareConn(at, keys)
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (s *Server) newSpareConn(at host.Place, keys string) (*spareConn, error) {
	s.mu.Lock()
	cfg := s.config(at)
	s.mu.Unlock()
	cfg.DialOptions = append(cfg.DialOptions, grpc.WithConnectParams(grpc.ConnectParams{Backoff: redial, MinConnectTimeout: reconnect.HandshakeTimeout}))
	c, err := clientv3.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("client of node %s: %w", at.Name, err)
	}
	return &spareConn{s, at, keys, c}, nil
}

// A spareConn is a client for one node, with a connection of its own. It implements [reconnect.Conn].
type spareConn struct {
	server *Server
	node   host.Place
	keys   string
	client *clientv3.Client
}

func (c *spareConn) Probe(ctx context.Context) error {
	if !c.server.BypassLearners || c.server.Reads == Serializable {
		return c.read(ctx)
	}
	return c.server.router.send(c.node, func(to host.Place) error {
		if to.Name == c.node.Name {
			return c.read(ctx)
		}
		voter, err := c.server.newSpareConn(to, c.keys)
		if err != nil {
			return err
		}
		defer voter.Close()
		return voter.read(ctx)
	})
}

func (c *spareConn) read(ctx context.Context) error {
	read := session{client: c.client, keys: c.keys, stale: c.server.Reads == Serializable}
	_, err := read.Do(ctx, &bench.Op{Kind: bench.Read})
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if old := c.server.clients[c.node.Name]; old != nil {
		c.server.clients[c.node.Name], c.client = c.client, old
	}
}

func (c *spareConn) Close() { _ = c.client.Close() } // Close reports only that the client's context was canceled
