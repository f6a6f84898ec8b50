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
	"nines/internal/existing/refusal"
)

const (
	loginTimeout = 10 * time.Second // limits the whole login
	closeTimeout = time.Second
)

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
	p := resolve(given.With(ours))
	if err := p.checkSupported(); err != nil {
		return nil, refusal.Unsuitable(err)
	}
	if p.requiresSSL(get("PGREQUIRESSL")) {
		ours["sslmode"] = "require"
	}
	cfg, err := pgxpool.ParseConfig(string(given.With(ours)))
	if err != nil {
		return nil, refusal.Unsuitable(connstring.LibpqError(err))
	}
	c := cfg.ConnConfig
	if v := get("PGPASSWORD"); v != os.Getenv("PGPASSWORD") {
		c.Password = v
	}
	if err := p.applyTLS(&c.Config); err != nil {
		return nil, refusal.Unsuitable(err)
	}
	p.correctSettings(c.RuntimeParams)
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
