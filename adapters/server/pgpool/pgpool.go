// Package pgpool accesses PostgreSQL through pgx. It has the statements, the classification of errors, and
// the [nines/adapters/server/wire/database.Pool] for a server whose credentials and settings are the user's.
//
// This package is an implementation detail of nines.
package pgpool

import (
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"nines/adapters/existing/connstring"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/internal/humanize"
)

const (
	loginTimeout  = 10 * time.Second // limits the whole login
	cancelTimeout = 15 * time.Second // pgx's limit on the cancellation of a query
)

// Config returns the configuration for a node's address. It takes the other parameters from the
// node's connection string, or else through get, as psql reads them from the environment.
func Config(at host.Place, get func(name string) string) (*pgx.ConnConfig, error) {
	given := connstring.Libpq(at.ConnString)
	ours := map[string]string{"connect_timeout": strconv.Itoa(int(loginTimeout.Seconds())), "target_session_attrs": "any"}
	for name, word := range envKeywords {
		if v := get(name); v != os.Getenv(name) && !given.Has(word) { // pgx reads the real environment itself, with lower precedence than the service file
			ours[word] = v
		}
	}
	server, err := locate(at, resolve(given.With(ours)).service(), get)
	if err != nil {
		return nil, refusal.Unsuitable(err)
	}
	ours["host"], ours["port"] = server.host(), server.port
	p := resolve(given.With(ours))
	if err := p.checkSupported(); err != nil {
		return nil, refusal.Unsuitable(err)
	}
	if p.requiresSSL(get("PGREQUIRESSL")) {
		ours["sslmode"] = "require"
	}
	if p["sslrootcert"] == systemRoots {
		ours["sslmode"] = "verify-full" // anyone can get a certificate from those authorities, so it proves nothing without the name
	}
	for _, file := range []string{"passfile", "sslrootcert", "sslcert", "sslkey"} { // this package reads them
		ours[file] = ""
	}
	c, err := pgx.ParseConfig(string(given.With(ours)))
	if err != nil {
		return nil, refusal.Unsuitable(connstring.LibpqError(err))
	}
	if v := get("PGPASSWORD"); v != os.Getenv("PGPASSWORD") {
		c.Password = v
	}
	if c.Password == "" {
		c.Password = p.passwordFromFile(server, c.User, c.Database)
	}
	server.apply(&c.Config)
	if err := p.applyTLS(&c.Config, server.name); err != nil {
		if errors.Is(err, errNoRoots) {
			err = fmt.Errorf("%w: add sslrootcert=FILE with the server's root authority, or for a public authority use %s",
				err, humanize.ShellWord(withSystemRoots(given, server)))
		}
		return nil, refusal.Unsuitable(err)
	}
	p.correctSettings(c.RuntimeParams)
	c.DefaultQueryExecMode = pgx.QueryExecModeExec // a pooler in between may not support prepared statements
	return c, nil
}

var verifyCA = regexp.MustCompile(`(sslmode\s*=\s*'?)verify-ca`)

// withSystemRoots returns a node's connection string, changed to trust the system's authorities.
func withSystemRoots(given connstring.Libpq, server target) string {
	if !given.HasHost() && !given.Has("service") {
		given = connstring.Libpq("postgresql://" + net.JoinHostPort(server.host(), server.port) + "/").With(given.Parameters())
	}
	given = connstring.Libpq(verifyCA.ReplaceAllString(string(given), "${1}verify-full"))
	if !given.Has("sslmode") {
		given = given.With(map[string]string{"sslmode": "verify-full"})
	}
	if given.IsURL() {
		return string(given.With(map[string]string{"sslrootcert": systemRoots}))
	}
	return string(given) + " sslrootcert=" + systemRoots
}
