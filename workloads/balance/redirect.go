package balance

import (
	"context"
	"errors"
	"slices"

	"nines/bench"
	"nines/internal/eventloop"
)

// A Redirect opens sessions that send each operation to the dialed node first. As with forwarding, the operation is
// recorded at that node, and fails while that node is down or knows no leader.
type Redirect struct {
	Cluster    bench.Cluster
	NewSession func() uint64 // returns an unused ID, because each node counts the commands of a session by itself
}

// Dial implements [bench.Dialer].
func (d Redirect) Dial(ctx context.Context, node string, id uint64) (bench.Client, error) {
	first, err := d.Cluster.Dial(ctx, node, id)
	if err != nil {
		return nil, err
	}
	c := &redirectClient{Redirect: d, sessions: []nodeSession{{node, first}}}
	if loop := eventloop.Of(d.Cluster); loop != nil {
		return loopRedirectClient{c, loop}, nil
	}
	return c, nil
}

type redirectClient struct {
	Redirect
	sessions []nodeSession // the first is with the dialed node
}

type nodeSession struct {
	node string
	bench.Client
}

// Do implements [bench.Client]. Stale hints can form a cycle, so it makes no more attempts than there are nodes.
func (c *redirectClient) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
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
func (c *redirectClient) sessionWith(ctx context.Context, node string) (bench.Client, bool) {
	if i := slices.IndexFunc(c.sessions, func(s nodeSession) bool { return s.node == node }); i >= 0 {
		return c.sessions[i].Client, true
	}
	if !slices.Contains(c.Cluster.Nodes(), node) {
		return nil, false
	}
	dialed, err := c.Cluster.Dial(ctx, node, c.NewSession())
	if err != nil {
		return nil, false
	}
	c.sessions = append(c.sessions, nodeSession{node, dialed})
	return dialed, true
}

// Close implements [bench.Client].
func (c *redirectClient) Close() (err error) {
	for _, s := range c.sessions {
		err = errors.Join(err, s.Close())
	}
	return err
}

// A loopRedirectClient is a client of a cluster that runs on an event loop.
type loopRedirectClient struct {
	*redirectClient
	loop *eventloop.Loop
}

// Ask implements [bench.Asker].
func (c loopRedirectClient) Ask(ctx context.Context, op *bench.Op, done func(bench.Reply, error)) {
	c.loop.Go(func() { done(c.Do(ctx, op)) })
}

// GiveUp implements [bench.Asker].
func (c loopRedirectClient) GiveUp() {
	for _, s := range c.sessions {
		s.Client.(bench.Asker).GiveUp()
	}
}
