package patroniclient

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/pgpool"
	"nines/adapters/server/patroni"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/internal/reconnect"
	"nines/internal/refusal"
)

// There is the adapter for an existing PostgreSQL primary and its standbys, with any failover mechanism.
// It implements [nines/adapters/server.Server] and [nines/adapters/server.Cleaner].
//
// A session uses its own node if that is the primary, and otherwise the node that claims to be the
// primary. Neither Patroni nor its etcd is queried: the leader is inferred from the roles that the nodes
// report.
type There struct {
	patroni.Config
	ReadOnly bool          // create no table; must be set before the first session
	Timeout  time.Duration // raises the connect timeout to this value, if it is longer than the default of 10 s

	get      func(name string) string
	reigns   route.Reigns
	limiter  reconnect.Limiter
	creating chan struct{} // a semaphore, held while the table is created

	mu      sync.Mutex
	nodes   map[string]*nodePools
	made    string // the table's name, once it may exist
	removed bool
	closed  bool
}

// nodePools holds the connections to a node.
type nodePools struct {
	status *pgxpool.Pool // separate, so that status requests never wait for sessions
	all    *pgxpool.Pool
}

// connections limits the connections per node, to leave enough of the default 100 for other clients.
const connections = 20

// NewThere returns an adapter for an existing PostgreSQL cluster. It uses only the client settings of c.
// get looks up libpq's environment variables, such as PGPASSFILE.
func NewThere(c patroni.Config, get func(name string) string) *There {
	return &There{Config: c, get: get, creating: make(chan struct{}, 1), nodes: make(map[string]*nodePools)}
}

func (s *There) node(at host.Place) (*nodePools, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errClosed
	}
	if n := s.nodes[at.Name]; n != nil {
		return n, nil
	}
	n, err := s.newPools(at)
	if err != nil {
		return nil, err
	}
	s.nodes[at.Name] = n
	return n, nil
}

// Dial implements [nines/adapters/server.Server].
func (s *There) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	n, err := s.node(at)
	if err != nil {
		return nil, err
	}
	session := &nodeSession{
		table:   s.table(keys),
		home:    func() (*pgxpool.Pool, error) { return n.all, nil },
		primary: func() bool { return s.reigns.Leads(at.Name) },
		leader:  s.leader,
		limiter: &s.limiter,
	}
	if s.ReadOnly {
		return readOnlySession{session, s}, nil
	}
	return session, nil
}

// table returns the table for a key prefix.
func (s *There) table(keys string) table {
	name := tableOf(keys)
	t := table{statements: statementsFor(name), keys: keys, stale: s.Reads == patroni.OfAny, isolation: s.Isolation}
	if s.ReadOnly {
		t.read = `select pg_is_in_recovery(), 0::bigint where $1::text is not null`
		return t
	}
	t.create = func(ctx context.Context, on querier) error { return s.create(ctx, on, name) }
	return t
}

func (s *There) leader() (*pgxpool.Pool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := s.nodes[s.reigns.Newest()]; n != nil {
		return n.all, nil
	}
	return nil, errors.New("it is a standby, and no other endpoint claims to be the primary")
}

// tableOf returns the quoted name of the table for a key prefix.
func tableOf(keys string) string {
	return pgx.Identifier{strings.ToLower(strings.ReplaceAll(strings.Trim(keys, "/"), "/", "_"))}.Sanitize()
}

// create creates the table. It is called again if a failover has lost the table.
func (s *There) create(ctx context.Context, on querier, name string) error {
	select {
	case s.creating <- struct{}{}:
		defer func() { <-s.creating }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := checkUnpublished(ctx, on); err != nil {
		return err
	}
	s.mu.Lock()
	removed := s.removed
	if !removed {
		s.made = name
	}
	s.mu.Unlock()
	if removed {
		return errClosed
	}
	_, err := on.Exec(ctx, "create table if not exists "+name+" "+patroni.Columns)
	if pgpool.HasCode(err, "42501", "3F000") { // insufficient_privilege, invalid_schema_name
		err = refusal.Unsuitable(fmt.Errorf("%w: use a user with the CREATE privilege, select a schema in which this user has it with PGOPTIONS='-c search_path=SCHEMA', or use --read-only", err))
	}
	if err != nil {
		return fmt.Errorf("create a table for the keys of this run: %w", err)
	}
	return nil
}

// Status implements [nines/adapters/server.Server].
func (s *There) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	n, err := s.node(at)
	if err != nil {
		return bench.Status{}, err
	}
	var standby bool
	if err := n.status.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&standby); err != nil {
		return bench.Status{}, err
	}
	leader, term := s.reigns.Says(at.Name, !standby)
	return bench.Status{Up: true, Leader: leader, Term: term}, nil
}

// Clean implements [nines/adapters/server.Cleaner].
func (s *There) Clean(ctx context.Context, at host.Place, _ string) (left []string, err error) {
	s.mu.Lock()
	name := s.made
	s.removed = true
	s.mu.Unlock()
	if name == "" {
		return nil, nil
	}
	n, err := s.node(at)
	if err == nil {
		_, err = n.all.Exec(ctx, "drop table if exists "+name)
	}
	if err != nil {
		return []string{"the table " + name}, fmt.Errorf("remove it through node %s: %w", at.Name, err)
	}
	return nil, nil
}

// Close implements [nines/adapters/server.Server].
func (s *There) Close() error {
	s.mu.Lock()
	s.closed = true
	nodes := s.nodes
	s.nodes = nil
	s.mu.Unlock()
	for _, n := range nodes {
		n.close()
	}
	return nil
}
