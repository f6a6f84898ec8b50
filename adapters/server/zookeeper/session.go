package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/go-zookeeper/zk"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// A session is a client session with one node.
type session struct {
	server *Server
	conn   *conn
	parent string // the parent znode of all keys

	place   host.Place
	watcher *watcher // nil until Watch is called

	final    bool // it performs final reads
	caughtUp atomic.Bool
}

// Close implements [bench.Client]. The shared connection stays open.
func (s *session) Close() error {
	if s.watcher != nil {
		s.watcher.conn.close()
	}
	return nil
}

// parentPath returns the parent znode for a key prefix.
func parentPath(keys string) string {
	return "/" + strings.ReplaceAll(strings.Trim(keys, "/"), "/", "-")
}

// keyPath returns the znode of a key.
func keyPath(parent string, key uint64) string { return fmt.Sprintf("%s/%016x", parent, key) }

// Do implements [bench.Client]. It rejects operations while there is no connection, because the library
// would queue them and send them long after they were abandoned.
func (s *session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if !s.conn.ready() {
		return bench.Reply{}, reconnect.Mark(fmt.Errorf("there is no connection: %w", bench.ErrRejected), reconnect.ErrBackingOff)
	}
	own := *op
	return callWithContext(ctx, &s.server.calls, func() (bench.Reply, error) { return s.perform(&own) })
}

// callWithContext runs do on a goroutine and abandons it if ctx is done first. The library takes no
// contexts, and waits for a response until its connection fails.
func callWithContext[T any](ctx context.Context, calls *sync.WaitGroup, do func() (T, error)) (T, error) {
	type answer struct {
		value T
		err   error
	}
	answered := make(chan answer, 1)
	calls.Go(func() {
		v, err := do()
		answered <- answer{v, err}
	})
	select {
	case a := <-answered:
		return a.value, a.err
	case <-ctx.Done():
		var none T
		return none, context.Cause(ctx)
	}
}

func (s *session) perform(op *bench.Op) (r bench.Reply, err error) {
	path := keyPath(s.parent, op.Key)
	switch op.Kind {
	case bench.Read:
		if s.final {
			return s.finalRead(path)
		}
		r, _, err = s.read(path, s.server.Reads == Synced)
	case bench.Write:
		r, err = s.write(path, stored.Value(op.Arg, op.Size))
	case bench.CAS:
		r, err = s.swap(path, op)
	default:
		return r, fmt.Errorf("the zookeeper adapter does not support %v: %w", op.Kind, bench.ErrRejected)
	}
	return r, err
}

// absent is the version of a znode that does not exist.
const absent = -1

// anyVersion makes a request apply to whichever version a znode has.
const anyVersion = -1

func (s *session) read(path string, synced bool) (bench.Reply, int32, error) {
	if synced {
		if _, err := s.conn.Sync(path); err != nil {
			return bench.Reply{}, 0, err
		}
	}
	v, stat, err := s.conn.Get(path)
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return bench.Reply{Value: bench.IdleValue}, absent, nil
	case err != nil:
		return bench.Reply{}, 0, err
	}
	return bench.Reply{Value: stored.ID(v)}, stat.Version, nil
}

// create creates a znode, and its parent if necessary.
func (s *session) create(path string, v []byte) error {
	all := zk.WorldACL(zk.PermAll)
	_, err := s.conn.Create(path, v, 0, all)
	if !errors.Is(err, zk.ErrNoNode) || s.server.removed.Load() {
		return err
	}
	if err := createParent(s.conn.Conn, s.parent); err != nil {
		return err
	}
	_, err = s.conn.Create(path, v, 0, all)
	return err
}

// createParent creates the parent znode of the keys, unless it exists.
func createParent(c *zk.Conn, parent string) error {
	if _, err := c.Create(parent, nil, 0, zk.WorldACL(zk.PermAll)); err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return fmt.Errorf("create the parent znode %s: %w", parent, err)
	}
	return nil
}

// write sets the value of a znode or creates it. It retries after ErrNoNode and ErrNodeExists, which
// have no effect.
func (s *session) write(path string, v []byte) (r bench.Reply, err error) {
	for {
		stat, err := s.conn.Set(path, v, anyVersion)
		if err == nil && s.server.revisions {
			r.Value = uint64(stat.Mzxid)
		}
		if !errors.Is(err, zk.ErrNoNode) {
			return r, err
		}
		if err := s.create(path, v); !errors.Is(err, zk.ErrNodeExists) { // its response has no zxid
			return r, err
		}
	}
}

// swap writes only if the znode still has the version that was read. After a conflict it reads again.
// A comparison that fails is only a read, which the checkers allow to be stale.
func (s *session) swap(path string, op *bench.Op) (bench.Reply, error) {
	for {
		found, version, err := s.read(path, true)
		if err != nil || found.Value != op.Expect {
			return found, err
		}
		if version == absent {
			err = s.create(path, stored.Value(op.Arg, op.Size))
		} else {
			_, err = s.conn.Set(path, stored.Value(op.Arg, op.Size), version)
		}
		if !errors.Is(err, zk.ErrBadVersion) && !errors.Is(err, zk.ErrNodeExists) {
			return found, err
		}
	}
}
