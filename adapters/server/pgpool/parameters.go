package pgpool

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jackc/pgservicefile"

	"nines/adapters/existing/connstring"
)

// The lists in this file follow PQconninfoOptions and EnvironmentOptions in libpq's fe-connect.c, up to PostgreSQL 18.

// envKeywords maps libpq's environment variables to connection string keywords. It leaves out what nines sets itself
// or ignores, PGHOSTADDR and PGPORT, which have a value for each node,
// and the password, so that no error can contain it.
var envKeywords = map[string]string{
	"PGUSER": "user", "PGDATABASE": "dbname", "PGPASSFILE": "passfile", "PGSERVICE": "service", "PGSERVICEFILE": "servicefile",
	"PGREQUIREPEER": "requirepeer", "PGREQUIREAUTH": "require_auth", "PGGSSENCMODE": "gssencmode",
	"PGMINPROTOCOLVERSION": "min_protocol_version", "PGMAXPROTOCOLVERSION": "max_protocol_version",

	"PGOPTIONS": "options", "PGAPPNAME": "application_name", "PGCLIENTENCODING": "client_encoding",
	"PGTZ": "timezone", "PGDATESTYLE": "datestyle", "PGGEQO": "geqo",

	"PGSSLMODE": "sslmode", "PGSSLROOTCERT": "sslrootcert", "PGSSLCERT": "sslcert", "PGSSLKEY": "sslkey",
	"PGSSLCERTMODE": "sslcertmode", "PGSSLNEGOTIATION": "sslnegotiation", "PGSSLSNI": "sslsni",
	"PGSSLCRL": "sslcrl", "PGSSLCRLDIR": "sslcrldir", "PGCHANNELBINDING": "channel_binding",
	"PGSSLMINPROTOCOLVERSION": "ssl_min_protocol_version", "PGSSLMAXPROTOCOLVERSION": "ssl_max_protocol_version",
}

// pgx lacks these options of libpq, and would send them to the server as settings.
var (
	// ownKeywords are applied or checked by this package.
	ownKeywords = []string{
		"requiressl", "sslcrl", "sslcrldir", "ssl_min_protocol_version", "ssl_max_protocol_version",
		"hostaddr", "requirepeer", "gssencmode", "replication", "fallback_application_name",
	}
	// ignoredKeywords are timeouts, preferences, and options of features that the connection does not use.
	ignoredKeywords = []string{
		"keepalives", "keepalives_idle", "keepalives_interval", "keepalives_count", "tcp_user_timeout",
		"load_balance_hosts", "sslcompression", "gsslib", "gssdelegation",
		"pool_max_conns", "pool_min_conns", "pool_min_idle_conns", "pool_max_conn_lifetime", "pool_max_conn_lifetime_jitter",
		"pool_max_conn_idle_time", "pool_health_check_period", "pool_ping_timeout", // those of an application that uses pgxpool
	}
	unsupportedKeywords = []string{
		"sslkeylogfile", "scram_client_key", "scram_server_key", "oauth_issuer", "oauth_client_id", "oauth_client_secret", "oauth_scope",
	}
)

// parameters are the values of libpq's keywords.
type parameters map[string]string

// resolve merges the environment, the service file and a connection string, of which the last takes precedence. pgx
// does the same, but reads fewer variables, and does not return the result.
func resolve(given connstring.Libpq) parameters {
	p := make(parameters)
	for name, keyword := range envKeywords {
		p[keyword] = os.Getenv(name)
	}
	own := given.Parameters()
	maps.Copy(p, own) // the string may name the service
	maps.Copy(p, p.service())
	maps.Copy(p, own)
	return p
}

// service returns the entry of the service file, if any. It leaves the errors to pgx.
func (p parameters) service() map[string]string {
	if p["service"] == "" {
		return nil
	}
	file, err := pgservicefile.ReadServicefile(cmp.Or(p["servicefile"], inHome(".pg_service.conf")))
	if err != nil {
		return nil
	}
	service, err := file.GetService(p["service"])
	if err != nil {
		return nil
	}
	return service.Settings
}

// inHome returns the path of a file in the user's home directory, or "" if there is no such directory.
func inHome(name string) string {
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	return filepath.Join(home, name)
}

// named returns a keyword with its environment variable, because the user may have set either.
func named(keyword string) string {
	for name, word := range envKeywords {
		if word == keyword {
			return fmt.Sprintf("%s (%s)", keyword, name)
		}
	}
	return keyword
}

// checkSupported returns an error that names a parameter which psql would apply, and nines cannot.
func (p parameters) checkSupported() error {
	for _, keyword := range unsupportedKeywords {
		if p[keyword] != "" {
			return fmt.Errorf("%s is not supported: remove it", keyword)
		}
	}
	switch {
	case !p.unsetOr("gssencmode", "disable", "prefer"):
		return fmt.Errorf("%s: GSSAPI is not supported: want disable or prefer", named("gssencmode"))
	case !p.unsetOr("sslnegotiation", "postgres", "direct"):
		return fmt.Errorf("%s: %q: want postgres or direct", named("sslnegotiation"), p["sslnegotiation"])
	case !slices.Contains([]string{"", "0", "false", "off", "no"}, strings.ToLower(p["replication"])):
		return errors.New("replication is not supported, because nines needs an ordinary session: remove it")
	case p["requirepeer"] != "" && isSocket(p["host"]): // libpq does not apply it to TCP either
		return fmt.Errorf("%s is not supported: remove it, or connect over TCP with sslmode=verify-full", named("requirepeer"))
	}
	return nil
}

func (p parameters) unsetOr(keyword string, values ...string) bool {
	return p[keyword] == "" || slices.Contains(values, p[keyword])
}

// correctSettings makes the settings that pgx would send to the server equal to libpq's.
func (p parameters) correctSettings(settings map[string]string) {
	for _, keyword := range slices.Concat(ownKeywords, ignoredKeywords, unsupportedKeywords) {
		delete(settings, keyword)
	}
	for keyword, placeholder := range map[string]string{"client_encoding": "auto", "timezone": "default", "datestyle": "default", "geqo": "default"} {
		settings[keyword] = p[keyword]
		if p[keyword] == "" || strings.EqualFold(p[keyword], placeholder) {
			delete(settings, keyword)
		}
	}
	settings["application_name"] = cmp.Or(p["application_name"], p["fallback_application_name"], "nines")
}
