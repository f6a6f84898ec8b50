package patroni

import (
	"context"
	"sync"
	"time"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/results/measure/shard"
)

// There is the adapter for an existing PostgreSQL primary and its standbys, with any failover mechanism.
// It implements [nines/adapters/server.Server] and [nines/adapters/server.Cleaner].
//
// A session uses its own node if that is the primary, and otherwise the node that claims to be the
// primary. Neither Patroni nor its etcd is queried: the leader is inferred from the roles that the nodes
// report. The fields must be set before the first call of a method.
type There struct {
	Config
	ReadOnly bool          // create no table
	Timeout  time.Duration // raises the connect timeout to this value, if it is longer than the default of 10 s
	// AcceptUnknownRole lets the sessions write to a database that may be a logical replica.
	AcceptUnknownRole bool

	cluster func() *database.Existing
	wrapper
}

// A wrapper passes on the optional functions of the cluster, without adding names to the API of [There].
type wrapper interface{ server.Wrapper }

// NewThere returns an adapter for an existing PostgreSQL cluster. It uses only the client settings of c.
// get looks up libpq's environment variables, such as PGPASSFILE.
func NewThere(c Config, get func(name string) string) *There {
	s := &There{Config: c}
	s.cluster = sync.OnceValue(func() *database.Existing {
		return pgpool.Join(pgpool.Options{
			Getenv: get, LoginTimeout: s.Timeout, Isolation: s.Isolation, ReadOnly: s.ReadOnly, ReplicaReads: s.Reads == OfAny,
			AcceptUnknownRole: s.AcceptUnknownRole,
		})
	})
	s.wrapper = server.Lazy(func() server.ClientFuncs { return server.FuncsOf(s.cluster()) })
	return s
}

// Dial implements [nines/adapters/server.Server].
func (s *There) Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error) {
	return s.cluster().Dial(ctx, at, keys, session)
}

// Status implements [nines/adapters/server.Server].
func (s *There) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	return s.cluster().Status(ctx, at)
}

// ScanReplica is like [Server.ScanReplica].
func (s *There) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	return s.cluster().ScanReplica(ctx, at, keys, visit)
}

// NewConn returns a client for a node that shares no connection with the sessions.
func (s *There) NewConn(ctx context.Context, at host.Place, keys string) (reconnect.Conn, error) {
	return s.cluster().NewConn(ctx, at, keys)
}

// ShardMap returns a partial view if the server is part of a sharded system, such as Citus, and otherwise nil.
func (s *There) ShardMap() *shard.Map { return s.cluster().ShardMap() }

// MaxInFlight returns how many requests the primary's pool can have in flight.
func (*There) MaxInFlight() int { return database.Connections }

// Stored lists the tables that any watch or trial has in the database.
func (s *There) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	return s.cluster().Stored(ctx, at)
}

// Clean implements [nines/adapters/server.Cleaner].
func (s *There) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	return s.cluster().Clean(ctx, at, keys)
}

// Close implements [nines/adapters/server.Server].
func (s *There) Close() error { return s.cluster().Close() }
