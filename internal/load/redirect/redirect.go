// Package redirect is a client for nodes that do not forward requests. It follows the leader hint of a rejection.
package redirect

import (
	"context"
	"errors"
	"slices"

	"nines/bench"
	"nines/internal/base/eventloop"
)

// A Dialer opens sessions that send each operation to the dialed node first. As with forwarding, the operation is
// recorded at that node, and fails while that node is down or knows no leader.
type Dialer struct {
	Cluster    bench.Cluster
	NewSession func() uint64 // returns an unused ID, because each node counts the commands of a session by itself
}

// Dial implements [bench.Dialer].
func (d Dialer) Dial(ctx context.Context, node string, id uint64) (bench.Client, error) {
	first, err := d.Cluster.Dial(ctx, node, id)
	if err != nil {
		return nil, err
	}
	c := &client{Dialer: d, sessions: []session{{node, first}}}
	if loop := eventloop.Of(d.Cluster); loop != nil {
		return loopClient{c, loop}, nil
	}
	return c, nil
}

type client struct {
	Dialer
	sessions []session // the first is with the dialed node
}

type session struct {
	node string
	bench.Client
}

// Do implements [bench.Client]. Stale hints can form a cycle, so it makes no more attempts than there are nodes.
func (c *client) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	reply, err := c.sessions[0].Do(ctx, op)
	for range len(c.Cluster.Nodes()) - 1 {
		var hint *bench.NotLeaderError
		if !errors.As(err, &hint) || ctx.Err() != nil {
			break
		}
		leader, ok := c.sessionWith(ctx, hint.Leader)
		if !ok {
			break
		}
		reply, err = leader.Do(ctx, op)
	}
	return reply, err
}

// sessionWith returns false if the node is unknown or refuses the connection.
func (c *client) sessionWith(ctx context.Context, node string) (bench.Client, bool) {
	if i := slices.IndexFunc(c.sessions, func(s session) bool { return s.node == node }); i >= 0 {
		return c.sessions[i].Client, true
	}
	if !slices.Contains(c.Cluster.Nodes(), node) {
		return nil, false
	}
	dialed, err := c.Cluster.Dial(ctx, node, c.NewSession())
	if err != nil {
		return nil, false
	}
	c.sessions = append(c.sessions, session{node, dialed})
	return dialed, true
}

// Close implements [bench.Client].
func (c *client) Close() (err error) {
	for _, s := range c.sessions {
		err = errors.Join(err, s.Close())
	}
	return err
}

// A loopClient is a client of a cluster that runs on an event loop.
type loopClient struct {
	*client
	loop *eventloop.Loop
}

// Ask implements [bench.Asker].
func (c loopClient) Ask(ctx context.Context, op *bench.Op, done func(bench.Reply, error)) {
	c.loop.Go(func() { done(c.Do(ctx, op)) })
}

// GiveUp implements [bench.Asker].
func (c loopClient) GiveUp() {
	for _, s := range c.sessions {
		s.Client.(bench.Asker).GiveUp()
	}
}
