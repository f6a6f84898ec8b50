package etcdclient

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"nines/adapters/host"
	"nines/adapters/server/etcd"
	"nines/bench"
	"nines/internal/existing/reconnect"
)

// NewConn returns a client for a node that shares no connection with the sessions. It shares their
// token, because each login costs the node 0.1 s of CPU time.
func (s *Server) NewConn(_ context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	s.mu.Lock()
	cfg := s.config(at)
	s.mu.Unlock()
	cfg.DialOptions = append(cfg.DialOptions, grpc.WithConnectParams(grpc.ConnectParams{Backoff: redial, MinConnectTimeout: reconnect.HandshakeTimeout}))
	c, err := clientv3.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("client of node %s: %w", at.Name, err)
	}
	return &spareConn{s, at.Name, keys, c}, nil
}

// A spareConn is a client for one node, with a connection of its own. It implements [reconnect.Conn].
type spareConn struct {
	server *Server
	node   string
	keys   string
	client *clientv3.Client
}

func (c *spareConn) Probe(ctx context.Context) error {
	read := session{client: c.client, keys: c.keys, stale: c.server.Reads == etcd.Serializable}
	_, err := read.Do(ctx, &bench.Op{Kind: bench.Read})
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if old := c.server.clients[c.node]; old != nil {
		c.server.clients[c.node], c.client = c.client, old
	}
}

func (c *spareConn) Close() { _ = c.client.Close() } // Close reports only that the client's context was canceled
