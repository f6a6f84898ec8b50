package patroniclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/pgpool"
	"nines/internal/reconnect"
)

// maxIdle is how long a pool keeps an idle connection.
const maxIdle = 5 * time.Second

// newPools returns pools for a node, which connect on demand.
func (s *There) newPools(at host.Place) (*nodePools, error) {
	n := new(nodePools)
	for most, into := range map[int32]**pgxpool.Pool{2: &n.status, connections: &n.all} {
		cfg, err := pgpool.Config(at, s.get)
		if err != nil {
			return nil, fmt.Errorf("client of node %s: %w", at.Name, err)
		}
		cfg.MaxConns, cfg.MaxConnIdleTime, cfg.HealthCheckPeriod = most, maxIdle, maxIdle
		cfg.ConnConfig.ConnectTimeout = max(cfg.ConnConfig.ConnectTimeout, s.Timeout)
		cfg.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // never ping: acquireAny may interrupt a ping, which closes the connection
		if *into, err = pgxpool.NewWithConfig(context.Background(), cfg); err != nil {
			return nil, fmt.Errorf("client of node %s: %w", at.Name, err)
		}
	}
	return n, nil
}

func (n *nodePools) close() { pgpool.Close(n.all, n.status) }

// acquireAny returns the first connection that becomes available. Acquire alone opens a connection if none
// is idle, and then waits for that login although others have become idle, which looks like an outage. The
// login continues in the background. The pool must not ping, because interrupting a ping closes its
// connection.
func acquireAny(ctx context.Context, p *pgxpool.Pool) (*pgxpool.Conn, error) {
	for {
		attempt, cancel := context.WithCancel(ctx)
		go func() {
			for attempt.Err() == nil {
				if time.Sleep(5 * time.Millisecond); attempt.Err() == nil && p.Stat().IdleConns() > 0 {
					cancel()
				}
			}
		}()
		c, err := p.Acquire(attempt)
		cancel()
		if !errors.Is(err, context.Canceled) || ctx.Err() != nil {
			return c, err
		}
	}
}

// MaxInFlight returns how many requests the primary's pool can have in flight.
func (*There) MaxInFlight() int { return connections }

// NewConn returns a client for a node that shares no connection with the sessions.
func (s *There) NewConn(_ context.Context, at host.Place, _ string) (reconnect.Conn, error) {
	pools, err := s.newPools(at)
	if err != nil {
		return nil, err
	}
	return &spareConn{s, at.Name, pools}, nil
}

// A spareConn is a client for one node, with connections of its own. It implements [reconnect.Conn].
type spareConn struct {
	server *There
	node   string
	pools  *nodePools
}

func (c *spareConn) Probe(ctx context.Context) error {
	query := `select current_setting('transaction_read_only')::bool` // always true on a standby
	if c.server.ReadOnly {
		query = `select pg_is_in_recovery()`
	}
	var readOnly bool
	err := c.pools.all.QueryRow(ctx, query).Scan(&readOnly)
	switch {
	case pgpool.HasCode(err, "57P03"): // cannot_connect_now; a smart shutdown waits for our sessions to end
		return reconnect.Mark(err, reconnect.ErrShuttingDown)
	case err == nil && readOnly:
		return reconnect.Mark(errors.New("it is a standby, or read-only"), reconnect.ErrReadOnly)
	}
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if old := c.server.nodes[c.node]; old != nil {
		c.server.nodes[c.node], c.pools = c.pools, old
	}
}

func (c *spareConn) Close() { c.pools.close() }
