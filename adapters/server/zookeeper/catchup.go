package zookeeper

import (
	"context"
	"errors"
	"fmt"

	"github.com/go-zookeeper/zk"

	"nines/adapters/host"
	"nines/bench"
)

// catchUp returns when the server of a connection has applied every write that was acknowledged before the call.
//
// A sync is not enough. The leader handles it like a read, ahead of the commits that it has yet to apply, and a follower
// may already have acknowledged those. A transaction is ordered after them even if it changes nothing, or fails.
func (s *Server) catchUp(c *zk.Conn, path string) error {
	if s.ReadOnly { // there are no writes to wait for
		return nil
	}
	if _, err := c.Multi(&zk.CheckVersionRequest{Path: path, Version: anyVersion}); err != nil && !errors.Is(err, zk.ErrNoNode) {
		return fmt.Errorf("wait for earlier writes: %w", err)
	}
	return nil
}

// DialLeader opens a session for the final reads, which see every write that was acknowledged before the first of them.
func (s *Server) DialLeader(_ context.Context, at host.Place, keys string) (bench.Client, error) {
	c, err := s.conn(at)
	if err != nil {
		return nil, err
	}
	return &session{server: s, conn: c, parent: parentPath(keys), final: true}, nil
}

// finalRead reads a znode, after the server has caught up once in this session.
func (s *session) finalRead(path string) (bench.Reply, error) {
	if !s.caughtUp.Load() {
		if err := s.server.catchUp(s.conn.Conn, s.parent); err != nil {
			return bench.Reply{}, err
		}
		s.caughtUp.Store(true)
	}
	r, _, err := s.read(path, false)
	return r, err
}
