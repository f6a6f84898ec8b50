package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-zookeeper/zk"

	"nines/adapters/host"
)

// deleteBatch is the number of keys per multi operation, which blocks other clients.
const deleteBatch = 500

// Clean implements [nines/adapters/server.Cleaner].
func (s *Server) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	parent := parentPath(keys)
	if parent == "/" {
		return nil, errors.New("remove keys: an empty prefix would delete all keys")
	}
	s.removed.Store(true)
	c, err := s.conn(at)
	if err == nil && !c.ready() {
		err = errors.New("there is no connection")
	}
	if err == nil {
		_, err = callWithContext(ctx, &s.calls, func() (struct{}, error) { return struct{}{}, s.remove(c.Conn, parent) })
	}
	if err != nil {
		return []string{parent}, fmt.Errorf("remove it through node %s: %w", at.Name, err)
	}
	return nil, nil
}

// remove deletes a znode and its children. It tolerates concurrent deletions, for example by an
// abandoned earlier attempt.
func (s *Server) remove(c *zk.Conn, parent string) error {
	if err := s.catchUp(c, parent); err != nil { // a server that lags may not have the znode yet
		return err
	}
	for {
		names, _, err := c.Children(parent)
		if err == nil && len(names) == 0 {
			err = c.Delete(parent, anyVersion)
			if err == nil {
				return nil
			}
		}
		switch {
		case errors.Is(err, zk.ErrNoNode):
			return nil
		case err != nil && !errors.Is(err, zk.ErrNotEmpty):
			return err
		}
		for some := range slices.Chunk(names, deleteBatch) {
			var all []any
			for _, n := range some {
				all = append(all, &zk.DeleteRequest{Path: parent + "/" + n, Version: anyVersion})
			}
			if _, err := c.Multi(all...); err != nil && !errors.Is(err, zk.ErrNoNode) {
				return err
			}
		}
	}
}
