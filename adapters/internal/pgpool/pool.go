package pgpool

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/wire/database"
	"nines/adapters/server/patroni"
	"nines/bench"
	"nines/internal/existing/reconnect"
	"nines/internal/existing/tcpstate"
)

// Options say how the client of an existing cluster connects, and what it does.
type Options struct {
	Getenv       func(name string) string    // looks up libpq's environment variables
	Place        func(host.Place) host.Place // if not nil, it completes a node's address and connection string
	LoginTimeout time.Duration               // applies if it is longer than the default of 10 s
	Isolation    patroni.Isolation
	ReadOnly     bool // create no table
	ReplicaReads bool // standbys serve reads
}

// Join returns the client of a primary and its standbys, with any failover mechanism.
func Join(o Options) *database.Existing {
	products := &database.Products{Detect: detectProduct}
	return database.NewExisting(func(at host.Place, dial database.DialFunc, size int) (database.Pool, error) {
		if o.Place != nil {
			at = o.Place(at)
		}
		cfg, err := Config(at, o.Getenv)
		if err != nil {
			return nil, err
		}
		cfg.MaxConns, cfg.MaxConnIdleTime, cfg.HealthCheckPeriod = int32(size), database.MaxIdle, database.MaxIdle
		cfg.ConnConfig.DialFunc, cfg.ConnConfig.ConnectTimeout = pgconn.DialFunc(dial), max(cfg.ConnConfig.ConnectTimeout, o.LoginTimeout)
		cfg.ShouldPing = closedWhileIdle
		conns, err := pgxpool.NewWithConfig(context.Background(), cfg)
		return &pool{conns, at.ClientAt(patroni.Port), o.Isolation, products, false}, err
	}, database.Access{ReadOnly: o.ReadOnly, ReplicaReads: o.ReplicaReads, Noun: "table", Replica: "standby", Sharding: products})
}

// closedWhileIdle has the pool ping only a connection that the server has closed. The ping fails, and the
// request gets another connection.
func closedWhileIdle(_ context.Context, p pgxpool.ShouldPingParams) bool {
	return tcpstate.Of(p.Conn.PgConn().Conn()).ClosedByPeer
}

// Plain returns a pool over connections that the caller has configured. It does not look for shards.
func Plain(conns *pgxpool.Pool, isolation patroni.Isolation) database.Pool {
	return &pool{conns: conns, isolation: isolation, plain: true}
}

// A pool implements [database.Pool].
type pool struct {
	conns     *pgxpool.Pool
	address   string
	isolation patroni.Isolation
	products  *database.Products
	plain     bool // see [Plain]
}

// acquire returns the first connection that becomes available. Acquire alone opens a connection if none is
// idle, and then waits for that login although others have become idle, which looks like an outage. The
// login continues in the background. The pool must not ping a working connection, because interrupting a
// ping closes it.
func (p *pool) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	if p.plain { // it may ping
		return p.conns.Acquire(ctx)
	}
	for {
		attempt, cancel := context.WithCancel(ctx)
		go func() {
			for attempt.Err() == nil {
				if time.Sleep(5 * time.Millisecond); attempt.Err() == nil && p.conns.Stat().IdleConns() > 0 {
					cancel()
				}
			}
		}()
		c, err := p.conns.Acquire(attempt)
		cancel()
		if !errors.Is(err, context.Canceled) || ctx.Err() != nil {
			return c, err
		}
	}
}

// with invokes the callback with a connection.
func (p *pool) with(ctx context.Context, use func(*pgxpool.Conn) error) error {
	c, err := p.acquire(ctx)
	if HasCode(err, CannotConnectNow) { // a smart shutdown waits for our sessions to end
		err = reconnect.Mark(err, reconnect.ErrShuttingDown)
	}
	if err != nil {
		return err
	}
	defer c.Release()
	return use(c)
}

// Do implements [database.Pool].
func (p *pool) Do(ctx context.Context, t database.Table, op *bench.Op) (bench.Reply, error) {
	c, err := p.acquire(ctx)
	if err != nil {
		return bench.Reply{}, database.Rejected(err) // without a connection, the request was never sent
	}
	defer c.Release()
	return Do(ctx, c, t, p.isolation, op)
}

// Role implements [database.Pool]. A primary names itself, because it is meant to be the only one.
// In CockroachDB, pg_is_in_recovery is always false (pkg/sql/sem/builtins/pg_builtins.go in cockroachdb/cockroach).
func (p *pool) Role(ctx context.Context) (role database.Role, err error) {
	err = p.with(ctx, func(c *pgxpool.Conn) error {
		return c.QueryRow(ctx, `select not pg_is_in_recovery(), current_setting('transaction_read_only')::bool`).Scan(&role.Writable, &role.ReadOnlySession)
	})
	if err == nil && !p.plain {
		var product database.Product
		product, err = p.products.Inspect(ctx, p.address, p)
		role.Peer, role.Group = product.Peer, product.Group
	}
	if role.Writable && !role.Peer {
		role.Primary = p.address
	}
	return role, err
}

// Query implements [database.Pool]. The result has a line for each row, with tabs between the columns. Values
// look as in psql, so a boolean is t or f.
func (p *pool) Query(ctx context.Context, query string) (string, error) {
	var lines [][]byte
	err := p.with(ctx, func(c *pgxpool.Conn) error {
		results, err := c.Conn().PgConn().Exec(ctx, query).ReadAll()
		for _, result := range results {
			for _, row := range result.Rows {
				lines = append(lines, bytes.Join(row, []byte("\t")))
			}
		}
		return err
	})
	return string(bytes.Join(lines, []byte("\n"))), err
}

// Rows implements [database.Pool].
func (p *pool) Rows(ctx context.Context, table string, visit func(string, database.Row) bool) error {
	return p.with(ctx, func(c *pgxpool.Conn) error { return Rows(ctx, c, table, visit) })
}

// Close implements [database.Pool].
func (p *pool) Close() { Close(p.conns) }
