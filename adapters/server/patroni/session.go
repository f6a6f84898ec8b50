package patroni

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/host"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// Dial implements [nines/adapters/server.Server]. The session is co-located with the node. If that is a standby,
// the session follows it to the holder of Patroni's leader lock. Its requests therefore succeed while it can
// reach a leader, and fail while its node is down or knows no leader.
func (s *Server) Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error) {
	if _, err := s.node(at); err != nil {
		return nil, err
	}
	return s.sessions().Dial(ctx, at, keys, session)
}

// ScanReplica reads a digest of each row that one node stores, whether it is the primary or a standby.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	return s.sessions().ScanReplica(ctx, at, keys, visit)
}

// A nodePool is the connections of co-located sessions to a node.
type nodePool struct {
	database.Pool
	server *Server
	node   string
}

// openPool is a [database.Opener]. [Server.Close] closes the pool.
func (s *Server) openPool(at host.Place, dial database.DialFunc, _ int) (database.Pool, error) {
	if at.Dial != nil { // a session reaches its own node from that node's network too
		dial = at.Dial
	}
	cfg, err := pgx.ParseConfig(connURL(nodeTimeout, at.ClientAt(pgpool.DefaultPort)).String())
	if err != nil {
		return nil, err
	}
	cfg.DialFunc = pgconn.DialFunc(dial)
	conns := pgpool.Plain(cfg, nodePoolSize, s.Isolation)
	s.mu.Lock()
	defer s.mu.Unlock()
	return &nodePool{conns, s, at.Name}, s.own(conns)
}

// Role implements [database.Pool]. The primary is the leader according to the node's Patroni.
func (p *nodePool) Role(ctx context.Context) (database.Role, error) {
	inRecovery, err := p.Query(ctx, `select pg_is_in_recovery()`)
	role := database.Role{NamesPrimary: true, Writable: err == nil && inRecovery == "f"}
	if leader := p.server.named(p.server.named(p.node).lastLeader()); leader != nil {
		role.Primary = leader.ClientAt(pgpool.DefaultPort)
	}
	return role, err
}
