package database

import (
	"context"

	"nines/adapters/host"
	"nines/bench"
)

// A session is a [bench.Client] without connections of its own.
type session func(ctx context.Context, op *bench.Op) (bench.Reply, error)

func (s session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) { return s(ctx, op) }

func (session) Close() error { return nil }

// A sender is what differs between the sessions of a started and an existing cluster.
type sender interface {
	// readsAnywhere reports whether a replica may serve a read.
	readsAnywhere() bool
	// checkRole returns the role of node n before an operation, if the node has not recently reported that it is a primary.
	checkRole(ctx context.Context, n *node, home Pool, kind bench.Kind) (Role, error)
	// primaryFor returns the pool of the primary for a session at node n, which has the pool home and this role.
	primaryFor(n *node, home Pool, role Role) (Pool, error)
	// send performs an operation on a pool. Unless anyNode is set, the pool was chosen as the primary's.
	send(ctx context.Context, to Pool, t Table, op *bench.Op, anyNode bool) (bench.Reply, error)
}

// dial opens a session at a node. It sends each operation to the primary, unless a replica may serve it.
func (s *nodes) dial(at host.Place, t Table, via sender) (bench.Client, error) {
	n, p, err := s.node(at)
	if err != nil {
		return nil, err
	}
	return session(func(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
		to := p.requests
		anyNode := op.Kind == bench.Read && via.readsAnywhere() && s.storesTable(n)
		if !anyNode {
			if to, err = s.route(ctx, n, to, op.Kind, via); err != nil {
				return r, Rejected(err)
			}
		}
		r, err = via.send(ctx, laneOf(to, t, op), t, op, anyNode)
		s.learn(n, to, op.Kind, err)
		return r, err
	}), nil
}

// route returns the pool of the primary for a session at node n. It fails while that node is down.
func (s *nodes) route(ctx context.Context, n *node, home Pool, kind bench.Kind, via sender) (Pool, error) {
	role, err := s.role(ctx, n, home, kind, via)
	if err != nil {
		return nil, err
	}
	return via.primaryFor(n, home, role)
}
