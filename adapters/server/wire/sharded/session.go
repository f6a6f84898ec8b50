package sharded

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"nines/adapters/host"
	"nines/bench"
)

// A session sends each operation to one node that serves its key, and never sends it again.
type session struct {
	client *Client
	// pinned has the node for each group whose operations all go to one node.
	pinned map[*group]*member
	to     map[*member]bench.Client
}

// Dial implements [wire.Client]. If every node serves every key, the session uses only its own node.
func (c *Client) Dial(ctx context.Context, at host.Place, keys string, id uint64) (bench.Client, error) {
	pin := func(g *group) *member {
		if c.routed {
			return nil
		}
		return g.member(at.Name)
	}
	return c.newSession(pin, func(g *group, at host.Place) (bench.Client, error) {
		return g.client.Dial(ctx, at, g.keys(keys), id)
	})
}

// DialLeader opens a session that uses the node for the keys that it serves, and the leaders of the other shards.
func (c *Client) DialLeader(ctx context.Context, at host.Place, keys string) (bench.Client, error) {
	pin := func(g *group) *member {
		return cmp.Or(g.member(at.Name), g.leader())
	}
	return c.newSession(pin, func(g *group, at host.Place) (bench.Client, error) {
		if g.funcs.DialLeader != nil {
			if s, err := g.funcs.DialLeader(ctx, at, g.keys(keys)); !errors.Is(err, errors.ErrUnsupported) {
				return s, err
			}
		}
		return g.client.Dial(ctx, at, g.keys(keys), 0)
	})
}

// newSession opens a session with each node that may get an operation. pin returns nil to leave the choice open.
func (c *Client) newSession(
	pin func(*group) *member, dial func(*group, host.Place) (bench.Client, error),
) (bench.Client, error) {
	s := &session{client: c, pinned: make(map[*group]*member), to: make(map[*member]bench.Client)}
	for _, g := range c.withData() {
		nodes := g.nodes
		if m := pin(g); m != nil {
			s.pinned[g] = m
			nodes = []*member{m}
		}
		for _, m := range nodes {
			one, err := dial(g, m.Place)
			if err != nil {
				return nil, errors.Join(g.explain(err), s.Close())
			}
			s.to[m] = one
		}
	}
	return s, nil
}

// Do implements [bench.Client].
func (s *session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	g := s.client.serving[s.client.owner(op.Key)]
	if op.Txn != nil {
		g = s.client.spanning
	}
	if g == nil {
		return bench.Reply{}, fmt.Errorf("transactions across shards: %w: %w", errors.ErrUnsupported, bench.ErrRejected)
	}
	m := g.begin(s.pinned[g])
	reply, err := s.to[m].Do(ctx, op)
	g.end(m, err)
	return reply, err
}

// Close implements [bench.Client].
func (s *session) Close() error {
	var errs []error
	for _, one := range s.to {
		errs = append(errs, one.Close())
	}
	return errors.Join(errs...)
}
