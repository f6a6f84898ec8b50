package httpclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/bench"
)

const (
	maxInFlight = 128 // requests per node of an existing cluster, half of them for reads
	deleters    = 8   // concurrent requests that delete keys
)

// remember records a key that [Client.Clean] must delete.
func (c *Client) remember(prefix string, key uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.written[prefix] == nil {
		c.written[prefix] = make(map[uint64]bool)
	}
	c.written[prefix][key] = true
}

// Clean deletes the keys that the sessions wrote, with one request if the file deletes by prefix. It
// then reads one of them, because a wrong request may succeed without deleting anything.
func (c *Client) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	s := &session{client: c, route: c.route(at), prefix: c.KeyPrefix(keys)}
	c.mu.Lock()
	written := slices.Sorted(maps.Keys(c.written[s.prefix]))
	c.mu.Unlock()
	switch {
	case len(written) == 0:
		return nil, nil
	case c.delete == nil:
		return nil, fmt.Errorf("the system file has no delete request: %w", errors.ErrUnsupported)
	}
	last := written[len(written)-1]
	if c.delete.uses(&c.config, "Key") {
		err = s.deleteAll(ctx, written[:len(written)-1])
	}
	if err == nil {
		err = s.delete(ctx, last)
	}
	if err == nil {
		var found uint64
		if found, err = s.read(ctx, last); err == nil && found != bench.IdleValue {
			return []string{keyName(s.prefixOf(last), last)}, errors.New("the delete request succeeded, but the key still exists")
		}
	}
	if err != nil {
		return nil, fmt.Errorf("delete through node %s: %w", at.Name, err)
	}
	return nil, nil
}

// deleteAll deletes keys, and forgets each one that is gone so that a later attempt continues from there.
func (s *session) deleteAll(ctx context.Context, keys []uint64) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	for part := range slices.Chunk(keys, len(keys)/deleters+1) {
		all.Go(func() {
			for _, key := range part {
				if err := s.delete(ctx, key); err != nil {
					cancel(err)
					return
				}
				s.client.mu.Lock()
				delete(s.client.written[s.prefix], key)
				s.client.mu.Unlock()
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

func (s *session) delete(ctx context.Context, key uint64) error {
	r, err := s.exchange(ctx, s.client.delete, &bench.Op{Key: key})
	if errors.Is(err, errAbsent) || r != nil && s.client.read.absent.selects(r) {
		return nil
	}
	return err
}

// MaxInFlight returns how many requests can be in flight to all nodes of an existing cluster.
func (c *Client) MaxInFlight() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maxInFlight * len(c.pools)
}

// NewConn returns a client for a node that shares no connection with the sessions.
func (c *Client) NewConn(_ context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	return &spareConn{session{client: c, route: route{c.route(at).address, c.newPool()}, prefix: c.KeyPrefix(keys)}}, nil
}

// A spareConn implements [reconnect.Conn].
type spareConn struct{ session session }

func (c *spareConn) Probe(ctx context.Context) error {
	_, err := c.session.read(ctx, 0)
	return err
}

func (c *spareConn) Swap() {
	client, to := c.session.client, &c.session.route
	client.mu.Lock()
	defer client.mu.Unlock()
	client.pools[to.address], to.pool = to.pool, client.pools[to.address]
}

func (c *spareConn) Close() { c.session.route.pool.Close() }
