package patroniclient

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"nines/bench"
	"nines/internal/reconnect"
)

// A nodeSession is a session that is co-located with one node. If that node is a standby, the session
// follows it to the leader. Its requests therefore succeed while it can reach a leader, and fail while
// its node is down or knows no leader.
type nodeSession struct {
	table
	home    func() (*pgxpool.Pool, error) // connections to the session's node
	primary func() bool                   // whether that node last reported being the primary
	leader  func() (*pgxpool.Pool, error) // connections to the leader that the node knows
	limiter *reconnect.Limiter            // if not nil, it divides each pool between reads and writes
}

// Close implements [bench.Client]. The shared connections stay open.
func (*nodeSession) Close() error { return nil }

// Do implements [bench.Client].
func (v *nodeSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	here, err := v.home()
	if err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	if v.primary() || v.stale && op.Kind == bench.Read {
		return v.doLimited(ctx, here, op)
	}
	// The node may have been promoted since its last status. Query its role before sending the
	// operation, because a standby would log each write that it rejects.
	var standby bool
	if err := here.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&standby); err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	if !standby {
		return v.doLimited(ctx, here, op)
	}
	there, err := v.leader()
	if err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	return v.doLimited(ctx, there, op)
}

// doLimited is like doPooled, but on an existing cluster it limits reads and writes to half of the pool
// each.
func (v *nodeSession) doLimited(ctx context.Context, p *pgxpool.Pool, op *bench.Op) (bench.Reply, error) {
	if v.limiter == nil {
		return v.doPooled(ctx, p, op)
	}
	release, err := v.limiter.Acquire(ctx, p, op.Kind, connections/2)
	if err != nil {
		return bench.Reply{}, err
	}
	defer release()
	c, err := acquireAny(ctx, p)
	if err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected) // without a connection, the request was never sent
	}
	defer c.Release()
	return v.do(ctx, c, op)
}

// doPooled waits for a connection from the pool and performs an operation on it.
func (t *table) doPooled(ctx context.Context, p *pgxpool.Pool, op *bench.Op) (bench.Reply, error) {
	c, err := p.Acquire(ctx)
	if err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected) // without a connection, the request was never sent
	}
	defer c.Release()
	return t.do(ctx, c, op)
}
