package patroni

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/server/etcd"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/route"
	"nines/adapters/server/wire/database"
)

// Server is the adapter for PostgreSQL with Patroni. It implements [server.Server] and [server.Opener]. It uses pgx,
// both as an application would and for probes.
type Server struct {
	Config
	dcs      *etcd.Server
	sessions func() *database.Client // created on first use, because the settings may change until then

	mu      sync.Mutex
	nodes   map[string]*node
	proxies []*route.Program
	pools   []closer
	closed  bool
}

// A closer is a connection pool.
type closer interface{ Close() }

// errClosed is returned after Close.
var errClosed = errors.New("the clients are closed")

// own registers a new pool for Close to close, or closes it now if s is closed. The caller holds s.mu.
func (s *Server) own(p closer) error {
	if s.closed {
		p.Close()
		return errClosed
	}
	s.pools = append(s.pools, p)
	return nil
}

// New returns an adapter with the given settings.
func New(c Config) *Server {
	s := &Server{Config: c, dcs: newDCS(), nodes: make(map[string]*node)}
	s.sessions = sync.OnceValue(func() *database.Client { return database.NewClient(s.openPool, s.Reads == OfAny) })
	return s
}

// node holds the connections for the status of a node.
type node struct {
	host.Place
	status *pgxpool.Pool // separate, so that status requests never wait for sessions
	store  *store

	mu     sync.Mutex
	leader string // the leader according to the node's Patroni at the last status request
}

// The pool size and connect timeout of co-located sessions. They serve probes, which must notice a
// recovery immediately.
const (
	nodePoolSize = 5
	nodeTimeout  = time.Second
)

func (s *Server) node(at host.Place) (*node, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := s.nodes[at.Name]; n != nil {
		return n, nil
	}
	n := &node{Place: at, store: newStore(at)}
	var err error
	if n.status, err = pool(connURL(nodeTimeout, at.ClientAt(pgpool.DefaultPort)), 2, nil); err != nil {
		return nil, fmt.Errorf("client of node %s: %w", at.Name, err)
	}
	if err := s.own(n.status); err != nil {
		return nil, err
	}
	s.nodes[at.Name] = n
	return n, nil
}

// connURL returns a URL that connects to the first of the hosts that accepts the connection.
func connURL(connectTimeout time.Duration, hosts ...string) *url.URL {
	u := &url.URL{Scheme: "postgres", User: url.User(User), Path: "/postgres"}
	for i, h := range hosts {
		if i > 0 {
			u.Host += ","
		}
		u.Host += h
	}
	q := url.Values{"sslmode": {"disable"}}
	if connectTimeout > 0 {
		q.Set("connect_timeout", fmt.Sprint(int(connectTimeout/time.Second)))
	}
	u.RawQuery = q.Encode()
	return u
}

// pool returns a connection pool of the given size.
func pool(at *url.URL, most int, connected func(context.Context, *pgx.Conn) error) (*pgxpool.Pool, error) {
	cfg, err := pgxpool.ParseConfig(at.String())
	if err != nil {
		return nil, err
	}
	cfg.MaxConns, cfg.AfterConnect = int32(most), connected
	return pgxpool.NewWithConfig(context.Background(), cfg)
}

// Close implements [server.Server].
func (s *Server) Close() error {
	s.mu.Lock()
	pools, proxies := s.pools, s.proxies
	s.closed, s.pools, s.proxies = true, nil, nil
	for _, n := range s.nodes {
		n.store.close()
	}
	s.mu.Unlock()
	closePools(pools)
	errs := []error{s.dcs.Close()}
	for _, p := range proxies {
		errs = append(errs, p.Close())
	}
	return errors.Join(errs...)
}

// closePools does not wait for a silent server: pgx gives such a server 15 s to acknowledge the cancellation of a query.
func closePools(pools []closer) {
	var all sync.WaitGroup
	for _, p := range pools {
		all.Go(p.Close)
	}
	closed := make(chan struct{})
	go func() {
		all.Wait()
		close(closed)
	}()
	select {
	case <-closed:
	case <-time.After(nodeTimeout):
	}
}
