// Package mysqlclient accesses MySQL, MariaDB and Galera through go-sql-driver/mysql.
//
// This package is an implementation detail of nines.
package mysqlclient

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"net"
	"net/url"
	"regexp"
	"strings"

	"github.com/go-sql-driver/mysql"

	"nines/adapters/existing/connstring"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/internal/humanize"
)

// New returns the client for a system file. Its options are reads, and the parameters of a DSN, in which
// every name that the library does not know is a session variable.
func New(c wire.Config) (wire.Client, error) {
	if c.Existing != nil {
		return Join(c)
	}
	replicaReads, err := database.ParseReads(c.Options["reads"])
	if err != nil {
		return nil, err
	}
	cfg, err := parse("", c)
	if err != nil {
		return nil, err
	}
	cfg.User, cfg.Passwd = cmp.Or(c.User, "root"), c.Password
	// The connections select no database, because it may not exist before the setup.
	schema := cmp.Or(c.Database, "nines")
	products := &database.Products{Detect: detectProduct}
	started := database.NewClient(func(at host.Place, dial database.DialFunc, size int) (database.Pool, error) {
		return newPool(cfg.Config, c.Address(at, connstring.MySQLPort), dial, size, &pool{schema: schema, node: at.Name, products: products})
	}, replicaReads)
	return client{started, products}, nil
}

// parse parses a connection string, which may be empty, and adds the options of c that it lacks.
func parse(text string, c wire.Config) (connstring.MySQL, error) {
	params := make(url.Values)
	for name, value := range c.Options {
		if name != "reads" {
			params.Set(name, value)
		}
	}
	text, own, _ := strings.Cut(cmp.Or(text, "tcp(node)/"), "?")
	if parsed, _ := url.ParseQuery(own); parsed != nil { // ParseMySQL reports a syntax error
		maps.DeleteFunc(params, func(name string, _ []string) bool { return parsed.Has(name) })
	}
	cfg, err := connstring.ParseMySQL(text + "?" + strings.Trim(params.Encode()+"&"+own, "&"))
	if err == nil {
		cfg.Timeout = c.LoginTimeout()
	}
	return cfg, err
}

// variablePrefix is the prefix of the environment variables that nines defines where the mysql command
// has none.
const variablePrefix = "NINES_MYSQL_"

// Join returns the client of an existing cluster. A node's connection string overrides the environment,
// which overrides c.
func Join(c wire.Config) (*database.Existing, error) {
	get := c.Existing.Getenv
	replicaReads, err := database.ParseReads(c.Options["reads"])
	if err != nil {
		return nil, err
	}
	certificates, err := endpoints.RootedTLS(variablePrefix, get)
	if err != nil {
		return nil, err
	}
	secure := c.Existing.TLS || certificates.RootCAs != nil || certificates.Certificates != nil
	guard := newGuard(c.Existing)
	products := &database.Products{Detect: detectProduct}
	return database.NewExisting(func(at host.Place, dial database.DialFunc, size int) (database.Pool, error) {
		cfg, err := parse(at.ConnString, c)
		if err != nil {
			return nil, err
		}
		cfg.User, cfg.Passwd = cmp.Or(cfg.User, get(variablePrefix+"USER"), c.User, "root"), cmp.Or(get("MYSQL_PWD"), c.Password)
		cfg.DBName = cmp.Or(cfg.DBName, get(variablePrefix+"DATABASE"), c.Database)
		address, err := addressOf(at, cfg, c)
		if err != nil {
			return nil, refusal.Unsuitable(err)
		}
		if strings.HasPrefix(cfg.SSLMode, "VERIFY_") && certificates.RootCAs == nil {
			return nil, refusal.Unsuitable(errNoAuthority(cfg.SSLMode, cmp.Or(at.ConnString, "mysql://"+address+"/")))
		}
		if err := setTLS(cfg, certificates.Clone(), secure, address); err != nil {
			return nil, err
		}
		// Limit lock waits, because a waiting statement keeps its server thread after the client has
		// timed out. TiDB (pkg/sessionctx/variable) and Vitess (go/vt/sysvars/sysvars.go) accept both variables, and
		// autocommit, but ignore lock_wait_timeout.
		for _, name := range []string{"lock_wait_timeout", "innodb_lock_wait_timeout"} {
			setDefault(cfg.Config, name, "10")
		}
		return newPool(cfg.Config, address, dial, size, &pool{guard: guard, node: at.Name, products: products})
	}, database.Access{ReadOnly: c.Existing.ReadOnly, ReplicaReads: replicaReads, Noun: "table", Sharding: products, Endpoints: c.Endpoints()}), nil
}

// setTLS applies the certificates to cfg. Without a tls parameter the server is verified if secure is set,
// and otherwise TLS is used if the server offers it, as the mysql command does.
func setTLS(cfg connstring.MySQL, c *tls.Config, secure bool, address string) error {
	switch {
	case cfg.TLSConfig == "false" && secure:
		return fmt.Errorf("the connection string turns TLS off, but a certificate is set in %s*: remove one of them", variablePrefix)
	case cfg.TLSConfig == "false", cfg.TLSConfig == "" && cfg.Net == "unix":
		return nil
	case cfg.TLSConfig == "" && !secure:
		c.InsecureSkipVerify, cfg.AllowFallbackToPlaintext = true, true
	case cfg.TLS != nil && cfg.TLS.InsecureSkipVerify && c.RootCAs == nil:
		c.InsecureSkipVerify = true
	case cfg.SSLMode == "VERIFY_CA" && !c.InsecureSkipVerify: // the certificates that MySQL generates name no host
		anyName := x509.VerifyOptions{Roots: c.RootCAs}
		c.InsecureSkipVerify = true
		c.VerifyConnection = func(state tls.ConnectionState) error { return connstring.VerifyChain(state, anyName, nil) }
	}
	c.ServerName, _, _ = net.SplitHostPort(address)
	cfg.TLS = c
	return nil
}

var sslModeParameter = regexp.MustCompile(`(?i)\bssl[-_]?mode=\w+`)

// errNoAuthority refuses to fall back to the system's authorities, as the mysql command does. tls=true asks for them.
func errNoAuthority(mode, connString string) error {
	return fmt.Errorf("ssl-mode=%s needs a certificate authority: set %sCACERT to its PEM file, or for a public authority use %s",
		mode, variablePrefix, humanize.ShellWord(sslModeParameter.ReplaceAllString(connString, "tls=true")))
}

// setDefault sets a session variable, unless cfg has it already.
func setDefault(cfg *mysql.Config, name, value string) {
	if _, has := cfg.Params[name]; !has {
		_ = cfg.Apply(mysql.AddParam(name, value)) // AddParam cannot fail
	}
}
