package patroni

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/route"
	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/internal/sleep"
)

// Open implements [server.Opener]. It waits until the standbys are ready, starts the route's proxies,
// and returns the application, which has one connection pool.
func (s *Server) Open(ctx context.Context, all []host.Place, w *host.World) (bench.Dialer, error) {
	if err := s.waitUntilFormed(ctx, all); err != nil {
		return nil, err
	}
	if s.Route == route.Nodes || w.Instances != nil {
		return nil, nil
	}
	to, err := s.routeURL(ctx, all, w)
	if err != nil {
		return nil, err
	}
	a := &application{table: database.Table{Name: Table, Prefix: w.Keys}, isolation: s.Isolation, wait: s.Wait}
	a.pool, err = pool(to, s.Pool, func(ctx context.Context, c *pgx.Conn) error { return recordNode(ctx, c, all) })
	if err != nil {
		return nil, fmt.Errorf("client on the route %s: %w", s.Route, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.own(a.pool); err != nil {
		return nil, err
	}
	return a, nil
}

// routeURL starts the route's proxies and returns the URL that the application connects to.
func (s *Server) routeURL(ctx context.Context, all []host.Place, w *host.World) (*url.URL, error) {
	if s.Route == route.Hosts {
		var hosts []string
		for _, p := range all {
			hosts = append(hosts, p.ClientAt(pgpool.DefaultPort))
		}
		u := connURL(s.Config.Dial, hosts...)
		u.RawQuery += "&target_session_attrs=read-write"
		return u, nil
	}
	proxy, err := s.StartProxies(ctx, all, w, host.Place{})
	return connURL(s.Config.Dial, proxy), err
}

// Database is as in [server.ClientFuncs].
func (s *Server) Database(all []host.Place) route.Database {
	query := connURL(s.Config.Dial).RawQuery
	return route.Database{Scheme: route.PostgreSQL, Hosts: route.HostsOf(all), Port: pgpool.DefaultPort, User: User, Name: "postgres", Query: query}
}

// StartProxies is as in [server.ClientFuncs].
func (s *Server) StartProxies(ctx context.Context, all []host.Place, w *host.World, beside host.Place) (last string, err error) {
	at, err := route.Free(beside)
	if err != nil {
		return "", err
	}
	for _, p := range s.Proxies(all, at) {
		last = p.At
		r, err := route.Start(ctx, p.Process, beside, filepath.Dir(all[0].Dir), p.At, w.Log("clients"))
		if err != nil {
			return "", err
		}
		s.mu.Lock()
		s.proxies = append(s.proxies, r)
		s.mu.Unlock()
		if err := waitForPrimary(ctx, connURL(nodeTimeout, p.At), 2*len(all)); err != nil {
			return "", fmt.Errorf("%s: %w", filepath.Base(p.Argv[0]), err)
		}
	}
	return last, nil
}

// waitForPrimary waits until enough consecutive connections reach the primary. Until its first health
// checks, a proxy considers all nodes healthy.
func waitForPrimary(ctx context.Context, at *url.URL, enough int) error {
	for n := 0; n < enough; n++ {
		var standby bool
		c, err := pgx.Connect(ctx, at.String())
		if err == nil {
			err = errors.Join(c.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&standby), c.Close(ctx))
		}
		if err == nil && !standby {
			continue
		}
		n = -1
		if !sleep.For(ctx, 100*time.Millisecond) {
			return fmt.Errorf("it does not forward to the primary: %w", errors.Join(context.Cause(ctx), err))
		}
	}
	return nil
}

// waitUntilFormed waits until checkFormed succeeds.
func (s *Server) waitUntilFormed(ctx context.Context, all []host.Place) error {
	return sleep.Retry(ctx, 100*time.Millisecond, func() error { return s.checkFormed(ctx, all) })
}

// countStandbys counts the standbys that stream from a node. It is 0 on a standby, and excludes those
// that are still taking their base backup.
const countStandbys = `select count(*) from pg_stat_replication where state = 'streaming' and application_name <> 'pg_basebackup'`

// checkFormed returns an error unless all standbys are streaming and, with synchronous replication, one
// is synchronous. Until then, a crash of the primary would lose everything written so far. Patroni may
// take several seconds to reach that state.
func (s *Server) checkFormed(ctx context.Context, all []host.Place) error {
	follow := 0
	for _, p := range all {
		n, err := s.node(p)
		if err != nil {
			return err
		}
		some := 0
		if err := n.status.QueryRow(ctx, countStandbys).Scan(&some); err != nil {
			return fmt.Errorf("count the standbys of node %s: %w", p.Name, err)
		}
		follow = max(follow, some)
	}
	if follow < len(all)-1 {
		return fmt.Errorf("%d of %d standbys follow the primary", follow, len(all)-1)
	}
	if s.Replication != Synchronous || len(all) < 2 {
		return nil
	}
	n, err := s.node(all[0])
	if err != nil {
		return err
	}
	state, err := n.store.syncState(ctx)
	if err != nil {
		return err
	}
	if state.Standbys == "" {
		return errors.New("no standby became synchronous")
	}
	return nil
}

// application is a client for all nodes. Its sessions share a connection pool and wait for a free
// connection, as in a real application.
type application struct {
	table     database.Table
	isolation pgpool.Isolation
	pool      *pgxpool.Pool
	wait      time.Duration // the timeout for acquiring a connection; 0 for the operation's own
}

// Dial implements [bench.Dialer]. It ignores the node name, because the route determines the node that serves.
func (a *application) Dial(_ context.Context, _ string, _ uint64) (bench.Client, error) {
	return &appSession{application: a}, nil
}

// appSession is a session of the application. It implements [bench.Router].
type appSession struct {
	*application
	node int // the node of the last operation's connection, or -1
}

// Close implements [bench.Client]. The application's connections stay open.
func (*appSession) Close() error { return nil }

// Route implements [bench.Router].
func (r *appSession) Route() bench.Route { return bench.Route{Node: r.node, Tries: 1} }

// Do implements [bench.Client].
func (r *appSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	r.node = -1
	c, err := r.acquire(ctx)
	if err != nil {
		return bench.Reply{}, database.Rejected(err) // without a connection, the request was never sent
	}
	defer c.Release()
	if node, ok := c.Conn().PgConn().CustomData()[nodeKey].(int); ok {
		r.node = node
	}
	return pgpool.Do(ctx, c.Conn(), r.table, r.isolation, op)
}

func (a *application) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	if a.wait > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, a.wait)
		defer cancel()
	}
	return a.pool.Acquire(ctx)
}

// nodeKey is the key of the node's index in a connection's custom data.
const nodeKey = "node"

// recordNode records which node a new connection reached, even through a proxy.
func recordNode(ctx context.Context, c *pgx.Conn, all []host.Place) error {
	var ip string
	if err := c.QueryRow(ctx, `select host(inet_server_addr())`).Scan(&ip); err != nil {
		return err
	}
	c.PgConn().CustomData()[nodeKey] = slices.IndexFunc(all, func(p host.Place) bool {
		h, _, _ := net.SplitHostPort(p.ClientAt(pgpool.DefaultPort)) // ClientAt returns host:port
		return h == ip
	})
	return nil
}
