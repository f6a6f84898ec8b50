// Package pgpool accesses PostgreSQL through pgx. It has the statements, the classification of errors, and
// the [nines/adapters/internal/wire/database.Pool] for a server whose credentials and settings are the user's.
package pgpool

import (
	"net"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/connstring"
)

// envKeywords maps libpq's environment variables to connection string keywords. The password is left
// out, so that no error can contain it.
var envKeywords = map[string]string{
	"PGUSER": "user", "PGDATABASE": "dbname", "PGPASSFILE": "passfile", "PGSERVICE": "service", "PGSERVICEFILE": "servicefile",
	"PGSSLMODE": "sslmode", "PGSSLROOTCERT": "sslrootcert", "PGSSLCERT": "sslcert", "PGSSLKEY": "sslkey", "PGOPTIONS": "options",
}

const (
	loginTimeout = 10 * time.Second // limits the whole login
	closeTimeout = time.Second
)

// ignoredKeywords are client options of libpq that pgx lacks, and would send to the server as settings.
var ignoredKeywords = []string{
	"keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count", "tcp_user_timeout",
	"load_balance_hosts", "fallback_application_name", "sslcompression",
}

// Config returns the configuration for a node's address. It takes the other parameters from the
// node's connection string, or else through get, as psql reads them from the environment.
func Config(at host.Place, get func(name string) string) (*pgxpool.Config, error) {
	address, port, err := net.SplitHostPort(at.ClientAt("5432"))
	if err != nil {
		return nil, err
	}
	given := connstring.Libpq(at.ConnString)
	ours := map[string]string{"host": address, "port": port, "connect_timeout": strconv.Itoa(int(loginTimeout.Seconds())), "target_session_attrs": "any"}
	for name, word := range envKeywords {
		if v := get(name); v != os.Getenv(name) && !given.Has(word) { // pgx reads the real environment itself, with lower precedence than the service file
			ours[word] = v
		}
	}
	cfg, err := pgxpool.ParseConfig(string(given.With(ours)))
	if err != nil {
		return nil, err
	}
	c := cfg.ConnConfig
	if v := get("PGPASSWORD"); v != os.Getenv("PGPASSWORD") {
		c.Password = v
	}
	for _, word := range ignoredKeywords {
		delete(c.RuntimeParams, word)
	}
	if c.RuntimeParams["gssencmode"] != "require" { // pgx lacks GSSAPI encryption; "require" is kept so that the server rejects the connection
		delete(c.RuntimeParams, "gssencmode")
	}
	if c.RuntimeParams["application_name"] == "" {
		c.RuntimeParams["application_name"] = "nines"
	}
	c.DefaultQueryExecMode = pgx.QueryExecModeExec // a pooler in between may not support prepared statements
	return cfg, nil
}

// Close closes pools. It does not wait for a silent server: pgx gives such a server 15 s to acknowledge the
// cancellation of a query.
func Close(pools ...*pgxpool.Pool) {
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
	case <-time.After(closeTimeout):
	}
}
