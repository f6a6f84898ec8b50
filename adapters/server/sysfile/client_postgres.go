package sysfile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strings"

	"nines/adapters/existing/connstring"
	"nines/adapters/host"
	"nines/adapters/server/patroni"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/internal/suggest"
)

// This file is the client of system files for servers that speak PostgreSQL's protocol. Its sessions
// are those of an existing PostgreSQL cluster: each uses its own node unless that is a standby, and the first
// operation creates the table.

const postgresPort = 5432

// PostgresClient implements [wire.Client].
type PostgresClient struct {
	*database.Existing
	roles *wire.Poller
}

// NewPostgresClient returns a client. Its options are isolation, reads and sslmode.
func NewPostgresClient(c wire.Config) (*PostgresClient, error) {
	o, err := parsePostgresOptions(c.Options)
	if err != nil {
		return nil, err
	}
	keywords := map[string]string{"user": c.User, "dbname": c.Database, "sslmode": c.Options["sslmode"]}
	getenv := os.Getenv
	o.Started = c.Existing == nil
	if c.Existing != nil {
		getenv = pgpool.WithEndpoints(c.Existing.Getenv, c.Settings["endpoints"])
		o.ReadOnly, o.LoginTimeout, o.AcceptUnknownRole = c.Existing.ReadOnly, c.Existing.Timeout, c.Existing.AcceptUnknownRole
	} else { // ignore PGUSER and the like, which are not meant for a cluster that nines starts
		keywords = map[string]string{"user": cmp.Or(c.User, "postgres"), "dbname": cmp.Or(c.Database, "postgres"), "sslmode": cmp.Or(c.Options["sslmode"], "prefer")}
	}
	o.Getenv = func(name string) string {
		if name == "PGPASSWORD" && c.Existing == nil {
			return c.Password
		}
		if name == "PGPASSWORD" {
			return cmp.Or(getenv(name), c.Password)
		}
		return getenv(name)
	}
	o.Place = func(at host.Place) host.Place { // an endpoint's own connection string overrides the file's keywords
		given, missing := connstring.Libpq(at.ConnString), maps.Clone(keywords)
		address := c.Address(at, postgresPort)
		if given == "" { // PGPORT applies only to an endpoint for which the file has no port either
			name, port, _ := net.SplitHostPort(address)
			if missing["host"] = name; address == at.Client || c.Port != 0 || c.Existing == nil {
				missing["port"] = port
			}
		}
		maps.DeleteFunc(missing, func(keyword, value string) bool { return value == "" || given.Has(keyword) })
		at.Client, at.ConnString = address, string(given.With(missing))
		return at
	}
	cluster := pgpool.Join(o)
	return &PostgresClient{cluster, wire.NewPoller(cluster.Status)}, nil
}

// parsePostgresOptions returns the settings of the sessions. Transactions are serializable by default, so that no
// isolation level that the file guarantees is stronger than the one requested.
func parsePostgresOptions(options map[string]string) (c pgpool.Options, err error) {
	allowed := map[string][]string{
		"isolation": nil,
		"reads":     {patroni.OfPrimary, patroni.OfAny},
		"sslmode":   {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"},
	}
	for name, value := range options {
		switch values, known := allowed[name]; {
		case !known:
			return c, suggest.Unknown("option", name, slices.Sorted(maps.Keys(allowed)))
		case values != nil && !slices.Contains(values, value):
			return c, fmt.Errorf("%s: %q: want one of %s", name, value, strings.Join(values, ", "))
		}
	}
	c.ReplicaReads = options["reads"] == patroni.OfAny
	c.Isolation, err = pgpool.ParseIsolation(cmp.Or(options["isolation"], string(pgpool.Serializable)))
	return c, err
}

// Setup implements [wire.Client]. It succeeds once a node accepts writes.
func (c *PostgresClient) Setup(ctx context.Context, nodes []host.Place) error {
	if c.ReadOnly {
		return nil
	}
	return c.roles.FindPrimary(ctx, nodes)
}

// Dial implements [wire.Client].
func (c *PostgresClient) Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error) {
	c.roles.Add(at)
	return c.Existing.Dial(ctx, at, keys, session)
}

// Close implements [wire.Client].
func (c *PostgresClient) Close() error {
	c.roles.Stop()
	return c.Existing.Close()
}
