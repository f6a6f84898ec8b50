package mongoclient

import (
	"context"
	"errors"
	"sync"
	"time"

	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/topology"
)

// established follows the connections of a client that have logged in.
//
// The driver gives a request the first connection that becomes available, but also the error of the login that it
// began for the request. As in package connpool, that error counts only if no established connection is left.
type established struct {
	freed chan struct{} // wakes one request

	mu  sync.Mutex
	ids map[int64]bool
}

func newEstablished() *established {
	return &established{freed: make(chan struct{}, 1), ids: make(map[int64]bool)}
}

// observe is an [event.PoolMonitor].
func (c *established) observe(e *event.PoolEvent) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch e.Type {
	case event.ConnectionReady:
		c.ids[e.ConnectionID] = true
	case event.ConnectionClosed:
		delete(c.ids, e.ConnectionID)
	case event.ConnectionCheckedIn:
		select {
		case c.freed <- struct{}{}:
		default:
		}
	}
}

// loginRetryInterval is how long a request waits for an established connection before it begins another login.
const loginRetryInterval = 200 * time.Millisecond

// await takes the error of a request that was never sent, and reports whether to try again.
func (c *established) await(ctx context.Context, err error) bool {
	_, loginFailed := errors.AsType[topology.ConnectionError](err)
	c.mu.Lock()
	left := len(c.ids)
	c.mu.Unlock()
	if !loginFailed || left == 0 {
		return false
	}
	select {
	case <-c.freed:
	case <-time.After(loginRetryInterval):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
