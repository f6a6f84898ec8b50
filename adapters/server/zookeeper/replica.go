package zookeeper

import (
	"context"
	"errors"

	"github.com/go-zookeeper/zk"

	"nines/adapters/host"
)

// ScanReplica reads the keys that one server stores. ZooKeeper serves all reads locally.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	c, err := s.conn(at)
	if err != nil {
		return err
	}
	if !c.ready() {
		return errors.New("the server accepts no session")
	}
	parent := parentPath(keys)
	names, err := callWithContext(ctx, &s.calls, func() ([]string, error) {
		names, _, err := c.Children(parent)
		return names, err
	})
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	} else if err != nil {
		return err
	}
	for _, name := range names {
		value, err := callWithContext(ctx, &s.calls, func() ([]byte, error) {
			value, _, err := c.Get(parent + "/" + name)
			return value, err
		})
		if err != nil {
			return err
		}
		visit(name, value)
	}
	return nil
}
