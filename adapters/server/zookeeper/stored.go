package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/go-zookeeper/zk"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
)

// Stored lists the znodes that any nines watch or trial has created in the cluster.
func (s *Server) Stored(ctx context.Context, at host.Place) ([]footprint.Data, error) {
	c, err := s.conn(at)
	if err != nil {
		return nil, err
	}
	if !c.ready() {
		return nil, errors.New("there is no connection")
	}
	return callWithContext(ctx, &s.calls, func() (all []footprint.Data, err error) {
		if _, err := c.Sync("/"); err != nil { // without a sync, a lagging follower would show no change
			return nil, err
		}
		names, _, err := c.Children("/")
		if err != nil {
			return nil, fmt.Errorf("list znodes: %w", err)
		}
		for _, name := range names {
			prefix, ok := footprint.PrefixOf(name)
			if !ok || parentPath(prefix) != "/"+name {
				continue
			}
			keys, zxid, err := contentOf(c.Conn, "/"+name)
			switch {
			case errors.Is(err, zk.ErrNoNode): // the znode's owner has just deleted it
			case err != nil:
				return nil, fmt.Errorf("read znode /%s: %w", name, err)
			case footprint.AreKeys(keys):
				all = append(all, footprint.Data{
					Prefix: prefix, Name: "znode /" + name, Keys: len(keys), Version: strconv.FormatInt(zxid, 10),
					Remove: func(ctx context.Context) error { _, err := s.Clean(ctx, at, prefix); return err },
				})
			}
		}
		return all, nil
	})
}

// contentOf returns the children of a znode, and the highest modification zxid among the children that
// [footprint.Busiest] selects.
func contentOf(c *zk.Conn, parent string) (keys []string, zxid int64, err error) {
	if keys, _, err = c.Children(parent); err != nil {
		return nil, 0, err
	}
	slices.Sort(keys)
	for _, key := range footprint.Busiest(keys) {
		_, stat, err := c.Exists(parent + "/" + key)
		if err != nil {
			return nil, 0, err
		}
		zxid = max(zxid, stat.Mzxid)
	}
	return keys, zxid, nil
}
