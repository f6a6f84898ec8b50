package database

import (
	"context"
	"errors"
	"fmt"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/bench"
)

// Client is the client of a cluster that nines has started. It implements wire.Client.
//
// A session uses its own node if that accepts writes. Otherwise it connects from that node's network to
// the primary, so it fails while its node is down or cannot reach a primary.
type Client struct {
	nodes
	replicaReads bool
	limiter      reconnect.Limiter
}

const (
	// ClientTable holds the keys of all trials.
	ClientTable = "kv"
	// clientPoolSize is small enough that the pools of three nodes stay below MySQL's default limit of
	// 151 connections to the primary.
	clientPoolSize = 32
	// maxWrites leaves some connections of a pool to reads, so that blocked writes do not block them.
	maxWrites = 24
)

// NewClient returns a client. With replicaReads, every node serves its own sessions' reads.
func NewClient(open Opener, replicaReads bool) *Client {
	return &Client{open: open, poolSize: clientPoolSize, byName: make(map[string]*node), replicaReads: replicaReads}
}

// Setup implements wire.Client.
func (c *Client) Setup(ctx context.Context, all []host.Place) error {
	var errs []error
	for _, at := range all {
		n, p, err := c.node(at)
		if err != nil {
			return err
		}
		role, err := c.askRole(ctx, n, p.status)
		if err == nil && role.Writable {
			return p.requests.Create(ctx, ClientTable)
		}
		errs = append(errs, err)
	}
	return errors.Join(errors.New("no node accepts writes"), errors.Join(errs...))
}

// ScanReplica visits a digest of each row that one node stores.
func (c *Client) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	return c.scan(ctx, at, Table{Name: ClientTable, Prefix: keys}, visit)
}

// Dial implements wire.Client.
func (c *Client) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	return c.dial(at, Table{ClientTable, keys, c.replicaReads, c.keyStart}, c)
}

func (c *Client) readsAnywhere() bool { return c.replicaReads }

func (c *Client) send(ctx context.Context, to Pool, t Table, op *bench.Op, _ bool) (bench.Reply, error) {
	if op.Kind != bench.Read {
		release, err := c.awaitWriteSlot(ctx, to)
		if err != nil {
			return bench.Reply{}, err
		}
		defer release()
	}
	return to.Do(ctx, t, op)
}

// awaitWriteSlot waits, for as long as the request may take, until a pool has room for another write.
func (c *Client) awaitWriteSlot(ctx context.Context, p Pool) (release func(), err error) {
	for {
		if release, err = c.limiter.Acquire(ctx, p, bench.Write, maxWrites); !errors.Is(err, reconnect.ErrBusy) {
			return release, err
		}
	}
}

func (c *Client) primaryFor(n *node, home Pool, role Role) (Pool, error) {
	switch {
	case role.Writable:
		return home, nil
	case role.Primary != "":
		return c.onward(n, role.Primary)
	case role.NamesPrimary:
		return nil, errors.New("the node knows no primary")
	}
	if primary, found := c.primary(); found {
		return c.onward(n, primary.Client)
	}
	return nil, fmt.Errorf("%w, and no other node accepts writes", reconnect.ErrReadOnly)
}

func (c *Client) checkRole(ctx context.Context, n *node, home Pool, _ bench.Kind) (Role, error) {
	return c.askRole(ctx, n, home)
}
