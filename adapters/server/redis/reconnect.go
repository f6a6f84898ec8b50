package redis

import (
	"cmp"
	"context"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/bench"
)

// responseTimeout is the minimum read timeout of a connection to a node of an existing cluster. go-redis
// waits this long even for a request that its caller has abandoned.
const responseTimeout = 10 * time.Second

// newPool returns a pool for a node, which connects on demand.
func (s *There) newPool(at host.Place) *pool {
	o := options(at.ClientAt(Port), connections)
	o.ReadTimeout = max(responseTimeout, s.Timeout)
	s.configure(o, at)
	p := newPool(o)
	p.masterOnly = !s.Started
	return p
}

// awaitCalls waits briefly for abandoned calls to return. It does not wait for all of them, because a
// call to an unresponsive node blocks for [responseTimeout].
func (s *There) awaitCalls() {
	ended := make(chan struct{})
	go func() {
		s.calls.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(nodeTimeout):
	}
}

// MaxInFlight returns how many requests the master's pool can have in flight.
func (*There) MaxInFlight() int { return connections }

// NewConn returns a client for a node that shares no connection with the sessions.
func (s *There) NewConn(_ context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	return &spareConn{s, at.Name, keys, s.newPool(at)}, nil
}

// A spareConn implements [reconnect.Conn].
type spareConn struct {
	server *There
	node   string
	keys   string
	pool   *pool
}

func (c *spareConn) Probe(ctx context.Context) error {
	client := c.pool.client
	if c.server.cluster.Load() != nil { // every node redirects, so any role will do; such a connection is never swapped
		defer context.AfterFunc(ctx, c.Close)() // ends a request that is waiting
		_, err := identify(ctx, client)
		return cmp.Or(ctx.Err(), err)
	}
	read := session{calls: &c.server.calls, keys: c.keys, client: func(ctx context.Context) (*goredis.Client, error) {
		r, err := role(ctx, client)
		if err == nil && r != master {
			err = errReplica
		}
		return client, err
	}}
	_, err := read.Do(ctx, &bench.Op{Kind: bench.Read})
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if old := c.server.pools[c.node]; old != nil {
		c.server.pools[c.node], c.pool = c.pool, old
	}
}

func (c *spareConn) Close() { c.pool.close() }
