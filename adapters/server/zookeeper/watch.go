package zookeeper

import (
	"context"
	"errors"
	"path"
	"strconv"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"nines/adapters/existing/messaging"
	"nines/adapters/server/internal/stored"
	"nines/internal/sleep"
)

var errDisconnected = errors.New("the connection was lost")

// A watcher has a ZooKeeper session of its own, which it keeps until that expires. A watch fires once, and says only
// that a znode has changed. The watcher then reads the znode, which sets the next watch.
type watcher struct {
	conn *conn
	seen map[uint64]uint64 // by key, the zxid of the value that was reported last
	wake chan struct{}

	mu           sync.Mutex
	changed      []uint64 // the keys to read, in the order of their notifications
	disconnected bool     // since changed was last filled with all keys
}

// Watch implements [messaging.Watchable]. After a reconnection it reads all keys again. The library would restore the
// watches by itself, but from the zxid of its latest response, which may by then be that of the new connection.
func (s *session) Watch(ctx context.Context, keys, _ uint64, to messaging.Stream) error {
	if s.watcher == nil {
		w := &watcher{seen: make(map[uint64]uint64), wake: make(chan struct{}, 1)}
		var err error
		if w.conn, err = s.server.connect(s.place, s.server.dialFor, w.notify); err != nil {
			return err
		}
		s.watcher = w
	}
	w := s.watcher
	for !w.restart(keys) {
		if !sleep.For(ctx, 10*time.Millisecond) {
			return context.Cause(ctx)
		}
	}
	var newest uint64
	for reads := uint64(0); ; reads++ {
		if reads == keys { // until every key has a watch, the watcher knows that it is behind
			to.Started(0)
		}
		key, err := w.next(ctx)
		if err != nil {
			return err
		}
		c, err := callWithContext(ctx, &s.server.calls, func() (messaging.Change, error) { return w.read(key, keyPath(s.parent, key)) })
		if err != nil {
			return err
		}
		newest = max(newest, c.Revision)
		if w.isCurrent() { // the notification of a change precedes every response that shows it, or a later one
			c.Through = newest
		}
		if c.Revision != w.seen[key] {
			w.seen[key] = c.Revision
			to.Changed(c)
		}
	}
}

// notify gets the library's events in the order of the server's messages. Its channels would drop some, or lose
// their order.
func (w *watcher) notify(e zk.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch e.Type {
	case zk.EventSession:
		w.disconnected = w.disconnected || e.State == zk.StateDisconnected
	case zk.EventNodeCreated, zk.EventNodeDataChanged, zk.EventNodeDeleted:
		if key, err := strconv.ParseUint(path.Base(e.Path), 16, 64); err == nil {
			w.changed = append(w.changed, key)
		}
	}
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// restart marks all keys as changed, if there is a connection.
func (w *watcher) restart(keys uint64) (connected bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.conn.ready() {
		return false
	}
	w.changed, w.disconnected = nil, false
	for key := range keys {
		w.changed = append(w.changed, key)
	}
	return true
}

// next waits for a key to read.
func (w *watcher) next(ctx context.Context) (key uint64, err error) {
	for {
		if key, ok, err := w.take(); ok || err != nil {
			return key, err
		}
		select {
		case <-w.wake:
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
}

func (w *watcher) take() (key uint64, ok bool, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.disconnected:
		return 0, false, errDisconnected
	case len(w.changed) == 0:
		return 0, false, nil
	}
	key, w.changed = w.changed[0], w.changed[1:]
	return key, true, nil
}

// isCurrent reports whether every key has a watch on the present connection, and none of them has fired.
func (w *watcher) isCurrent() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.disconnected && len(w.changed) == 0
}

// read returns the state of a znode, and sets a watch on it. The revision of an absent znode is 0.
func (w *watcher) read(key uint64, znode string) (messaging.Change, error) {
	for {
		value, stat, _, err := w.conn.GetW(znode)
		if err == nil {
			return messaging.Change{Key: key, Value: stored.ID(value), Revision: uint64(stat.Mzxid)}, nil
		}
		if !errors.Is(err, zk.ErrNoNode) {
			return messaging.Change{}, err
		}
		if exists, _, _, err := w.conn.ExistsW(znode); err != nil || !exists {
			return messaging.Change{Key: key}, err
		}
	}
}
