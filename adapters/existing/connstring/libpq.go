// Package connstring reads the connection strings of PostgreSQL, Redis, MySQL and MongoDB with the parsers of
// their client libraries. It refuses passwords, and its errors never quote a whole connection string.
//
// This package is an implementation detail of nines.
package connstring

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// Libpq is a PostgreSQL connection string: a URL, or keyword=value pairs.
type Libpq string

var (
	libpqURL = regexp.MustCompile(`^postgres(?:ql)?://(?:([^/@]*)@)?[^/?]*(?:/([^?]*))?(?:\?(.*))?$`)
	// A single keyword=value pair could also be an endpoint of the form NAME=ADDRESS. It counts as a
	// connection string only if its value does not look like an address.
	libpqPairs     = regexp.MustCompile(`^\s*(?:\w+\s*=.*[^,\s]\s+\w+\s*=|(?:service|dbname)=[^.:,]+$|host=/|hostaddr=)`)
	libpqPair      = regexp.MustCompile(`(?s)(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s\\]|\\.)*))`)
	libpqAuthority = regexp.MustCompile(`^postgres(?:ql)?://(?:[^/@]*@)?([^/?]*)`)
	libpqPort      = regexp.MustCompile(`:\d+(?:,|$)`)
	libpqEscape    = regexp.MustCompile(`(?s)\\(.)`)
)

// IsURL reports whether the string is a URL.
func (s Libpq) IsURL() bool { return libpqURL.MatchString(string(s)) }

// IsPairs reports whether the string consists of keyword=value pairs.
func (s Libpq) IsPairs() bool { return libpqPairs.MatchString(string(s)) }

// Has reports whether the string itself sets a keyword.
func (s Libpq) Has(keyword string) bool {
	_, ok := s.Parameters()[keyword]
	return ok
}

// HasHost reports whether the string itself names a server.
func (s Libpq) HasHost() bool { return s.Has("host") || s.Has("hostaddr") || s.authority() != "" }

// HasPort reports whether the string itself has a port. libpq then gives any host without one the port 5432.
func (s Libpq) HasPort() bool {
	return s.Parameters()["port"] != "" || libpqPort.MatchString(s.authority())
}

// authority returns the hosts and ports before a URL's path.
func (s Libpq) authority() string {
	if m := libpqAuthority.FindStringSubmatch(string(s)); m != nil {
		return m[1]
	}
	return ""
}

// Parameters returns what the string itself sets, except for the hosts and ports before a URL's path. pgx only returns
// the result of merging it with the environment. Syntax errors are left to pgx.
func (s Libpq) Parameters() map[string]string {
	all := make(map[string]string)
	m := libpqURL.FindStringSubmatch(string(s))
	if m == nil {
		for _, pair := range libpqPair.FindAllStringSubmatch(string(s), -1) {
			all[pair[1]] = libpqEscape.ReplaceAllString(pair[2]+pair[3], "$1")
		}
		return all
	}
	user, password, _ := strings.Cut(m[1], ":")
	for keyword, value := range map[string]string{"user": user, "password": password, "dbname": m[2]} {
		if value != "" {
			all[keyword] = percentDecode(value)
		}
	}
	for pair := range strings.SplitSeq(m[3], "&") {
		if keyword, value, _ := strings.Cut(pair, "="); keyword != "" {
			all[percentDecode(keyword)] = percentDecode(value)
		}
	}
	return all
}

func percentDecode(text string) string {
	decoded, _ := url.PathUnescape(strings.Trim(text, " "))
	return decoded
}

var pairEscaper = strings.NewReplacer(`\`, `\\`, `'`, `\'`)

// With returns the string with further parameters, which take precedence over its own.
func (s Libpq) With(parameters map[string]string) Libpq {
	text, isURL := string(s), s.IsURL()
	if pairs := libpqPair.FindAllStringSubmatch(text, -1); !isURL && len(pairs) > 0 {
		if last := pairs[len(pairs)-1]; last[3] == "" && !strings.HasSuffix(last[0], "'") {
			text += "''" // the next pair would become the value of the last keyword
		}
	}
	for _, keyword := range slices.Sorted(maps.Keys(parameters)) {
		if !isURL {
			text += fmt.Sprintf(" %s='%s'", keyword, pairEscaper.Replace(parameters[keyword]))
			continue
		}
		separator := "?"
		if text = strings.TrimRight(text, "?&"); strings.Contains(text, "?") {
			separator = "&"
		}
		text += separator + keyword + "=" + strings.ReplaceAll(url.QueryEscape(parameters[keyword]), "+", "%20")
	}
	return Libpq(text)
}

// Hosts returns the host:port of each server that the string names. The host of a Unix socket is its
// directory.
func (s Libpq) Hosts() ([]string, error) {
	if s.Has("password") {
		return nil, passwordError("PGPASSWORD or ~/.pgpass")
	}
	if s.Has("sslpassword") {
		return nil, passwordError("sslpassword in a service file")
	}
	for _, secret := range []string{"oauth_client_secret", "scram_client_key", "scram_server_key"} {
		if s.Has(secret) { // refused here, before the string is saved
			return nil, fmt.Errorf("%s is not supported: remove it", secret)
		}
	}
	servers, err := s.Servers()
	if err != nil {
		return nil, fmt.Errorf("invalid libpq connection string: %w", err)
	}
	var hosts []string
	for _, server := range servers {
		hosts = append(hosts, server.Address)
	}
	return slices.Compact(hosts), nil
}

// A LibpqServer is one entry of the lists host, hostaddr and port.
type LibpqServer struct {
	Address     string // host:port, with the hostaddr if there is one
	Name        string // the host, or "" if only hostaddr is set
	HasHostaddr bool
}

// Servers returns the servers that the string, its service or the environment names. It reads no certificate.
//
// It applies PGHOSTADDR only in the absence of a host. Otherwise that variable belongs to the whole list of endpoints,
// of which the string may be a part.
func (s Libpq) Servers() ([]LibpqServer, error) {
	s = s.With(map[string]string{"sslrootcert": "", "sslcert": "", "sslkey": ""})
	cfg, err := pgconn.ParseConfig(string(s.With(map[string]string{"port": ""}))) // the ports may belong to hostaddr
	if err != nil {
		return nil, LibpqError(err)
	}
	hostaddr := cfg.RuntimeParams["hostaddr"]
	network, _ := pgconn.NetworkAddress(cfg.Host, 0)
	noHost := network == "unix" && len(cfg.Fallbacks) == 0 // pgx's default is a socket
	if noHost {
		hostaddr = cmp.Or(hostaddr, os.Getenv("PGHOSTADDR"))
	}
	unnamed := noHost && hostaddr != ""
	if unnamed {
		s = s.With(map[string]string{"host": hostaddr})
	}
	s = s.With(map[string]string{"sslmode": "disable"}) // otherwise pgx may list each host twice
	if cfg, err = pgconn.ParseConfig(string(s)); err != nil {
		return nil, LibpqError(err)
	}
	hosts := append([]*pgconn.FallbackConfig{{Host: cfg.Host, Port: cfg.Port}}, cfg.Fallbacks...)
	addresses := make([]string, len(hosts))
	if hostaddr != "" {
		addresses = strings.Split(hostaddr, ",")
	}
	if len(addresses) != len(hosts) {
		return nil, fmt.Errorf("host has %d entries and hostaddr %d: want one address for each host", len(hosts), len(addresses))
	}
	servers := make([]LibpqServer, len(hosts))
	for i, h := range hosts {
		servers[i].Address = net.JoinHostPort(cmp.Or(addresses[i], h.Host), strconv.Itoa(int(h.Port)))
		servers[i].HasHostaddr = addresses[i] != ""
		if !unnamed {
			servers[i].Name = h.Host
		}
	}
	return servers, nil
}

// LibpqError returns an error of pgx's parser without the connection string that it quotes.
func LibpqError(err error) error {
	const end = "`: "
	text := err.Error()
	if i := strings.LastIndex(text, end); i >= 0 {
		text = text[i+len(end):]
	}
	return errors.New(text)
}

func passwordError(instead string) error {
	return fmt.Errorf("a password in an address is visible in process lists: remove it and use %s (see --credentials)", instead)
}
