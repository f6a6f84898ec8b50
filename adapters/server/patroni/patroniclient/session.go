package patroniclient

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/pgpool"
	"nines/adapters/internal/wire/database"
	"nines/adapters/server/patroni"
	"nines/bench"
)

// A nodeSession is a session that is co-located with one node. If that node is a standby, the session
// follows it to the holder of Patroni's leader lock. Its requests therefore succeed while it can reach a
// leader, and fail while its node is down or knows no leader.
type nodeSession struct {
	server *Server
	node   *node
	table  database.Table
}

// Dial implements [nines/adapters/server.Server].
func (s *Server) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	n, err := s.node(at)
	if err != nil {
		return nil, err
	}
	return &nodeSession{s, n, database.Table{Name: patroni.Table, Prefix: keys, ReplicaReads: s.Reads == patroni.OfAny}}, nil
}

// Close implements [bench.Client]. The shared connections stay open.
func (*nodeSession) Close() error { return nil }

// Do implements [bench.Client].
func (v *nodeSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	p, err := v.route(ctx, op.Kind)
	if err != nil {
		return bench.Reply{}, database.Rejected(err)
	}
	c, err := p.Acquire(ctx)
	if err != nil {
		return bench.Reply{}, database.Rejected(err) // without a connection, the request was never sent
	}
	defer c.Release()
	return pgpool.Do(ctx, c, v.table, v.server.Isolation, op)
}

// route returns the pool for an operation.
func (v *nodeSession) route(ctx context.Context, kind bench.Kind) (*pgxpool.Pool, error) {
	home, err := v.server.poolBetween(v.node, v.node)
	if _, primary := v.node.lastStatus(); err != nil || primary || v.table.ReplicaReads && kind == bench.Read {
		return home, err
	}
	// The node may have been promoted since its last status. Query its role before sending the
	// operation, because a standby would log each write that it rejects.
	var standby bool
	if err := home.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&standby); err != nil || !standby {
		return home, err
	}
	leader, _ := v.node.lastStatus()
	if to := v.server.named(leader); to != nil {
		return v.server.poolBetween(v.node, to)
	}
	return nil, errors.New("this node is a standby")
}

// ScanReplica reads a digest of each row that one node stores, whether it is the primary or a standby.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	n, err := s.node(at)
	if err != nil {
		return err
	}
	p, err := s.poolBetween(n, n)
	if err != nil {
		return err
	}
	return p.AcquireFunc(ctx, func(c *pgxpool.Conn) error {
		return pgpool.Rows(ctx, c, patroni.Table, database.Digests(keys, visit))
	})
}
