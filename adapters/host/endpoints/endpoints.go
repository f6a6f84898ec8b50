// Package endpoints is the host for existing clusters. It only knows the addresses of their nodes: it
// neither starts nor stops processes, and it injects no faults.
//
// This package is an implementation detail of nines.
package endpoints

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/existing/connstring"
	"nines/adapters/host"
)

// A Site is the nodes of an existing cluster. It implements [host.Site].
type Site struct {
	places []host.Place
	TLS    bool // the nodes are reached over TLS
}

// Places implements [host.Site].
func (s *Site) Places() []host.Place { return s.places }

// Close implements [host.Site]. It does nothing.
func (*Site) Close() error { return nil }

// Names returns the names of the nodes.
func (s *Site) Names() []string {
	var names []string
	for _, p := range s.places {
		names = append(names, p.Name)
	}
	return names
}

// validName restricts node names, because they are passed to commands as arguments.
var validName = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)

// secure maps each supported URL scheme to whether it implies TLS. PostgreSQL, MySQL and MongoDB have
// their own parameters for TLS.
var secure = map[string]bool{"http": false, "https": true, "redis": false, "rediss": true, "valkey": false, "valkeys": true, "postgres": false, "postgresql": false, "nats": false, "tls": true, "amqp": false, "amqps": true}

// Parse parses a comma-separated list of addresses. Each is http://HOST:PORT, https://HOST:PORT or
// HOST:PORT, or uses a server's own scheme such as rediss://. The port is optional. Nodes are named n1,
// n2 and so on, unless an address is prefixed with NAME=.
//
// The URLs of PostgreSQL, Redis, MySQL and MongoDB may also have a user, a database and parameters, and all
// but those of Redis may name several hosts. An AMQP URL may have a user and a virtual host.
// An address may be a MySQL DSN, and the whole text may be
// libpq's keyword=value pairs.
func Parse(text string) (*Site, error) {
	s := &Site{}
	schemes := make(map[string]bool)
	for _, item := range split(text) {
		name, address := cutName(item)
		if address != item && !validName.MatchString(name) {
			return nil, fmt.Errorf("endpoints: %q is not a valid node name: want letters, digits, dots and hyphens", name)
		}
		at, err := parseAddress(address)
		if err == nil && name != "" && len(at.clients) > 1 {
			err = errors.New("a named address must have only one host")
		}
		if err != nil {
			return nil, fmt.Errorf("endpoints: node %s: %w", s.nameOfNext(name), err)
		}
		s.TLS, schemes[at.scheme] = secure[at.scheme], true
		for _, client := range at.clients {
			next := host.Place{Name: s.nameOfNext(name), Client: client, ConnString: at.connString}
			if slices.ContainsFunc(s.places, func(p host.Place) bool { return p.Name == next.Name || p.Client == client }) {
				return nil, fmt.Errorf("endpoints: %s=%s: duplicate name or address", next.Name, client)
			}
			s.places = append(s.places, next)
		}
	}
	if len(schemes) > 1 {
		return nil, fmt.Errorf("endpoints: mixed schemes %s: all addresses must use the same scheme", strings.Join(slices.Sorted(maps.Keys(schemes)), ":// and ")+"://")
	}
	return s, nil
}

func (s *Site) nameOfNext(given string) string {
	return cmp.Or(given, fmt.Sprintf("n%d", len(s.places)+1))
}

// startsURL matches the start of an address that has a scheme or is a MySQL DSN, and may have a name.
var startsURL = regexp.MustCompile(`^\s*(?:[^=:/]+=)?(?:[a-z+-]+://|(?:[^/]*@)?(?:tcp[46]?|unix)\()`)

// split splits a list at its commas, except for those within a connection string.
func split(text string) (items []string) {
	if connstring.Libpq(text).IsPairs() {
		return []string{text}
	}
	mayHaveCommas := false
	for piece := range strings.SplitSeq(text, ",") {
		if mayHaveCommas && !startsURL.MatchString(piece) {
			items[len(items)-1] += "," + strings.TrimSpace(piece)
			continue
		}
		items = append(items, strings.TrimSpace(piece))
		_, address := cutName(items[len(items)-1])
		mayHaveCommas = connstring.Libpq(address).IsURL() || connstring.IsMySQL(address) || connstring.IsMongoDB(address)
	}
	return items
}

// cutName splits NAME=ADDRESS. The name is empty if there is none.
func cutName(item string) (name, address string) {
	name, address, named := strings.Cut(item, "=")
	if !named || strings.ContainsAny(name, ":/") || connstring.Libpq(item).IsPairs() {
		return "", item
	}
	return name, address
}

// An address is one item of the list.
type address struct {
	scheme     string
	clients    []string // a host or host:port for each node
	connString string   // the whole item, if it has more than a scheme, a host and a port
}

func parseAddress(text string) (at address, err error) {
	libpq := connstring.Libpq(text)
	if libpq.IsPairs() {
		at = address{scheme: "postgresql", connString: text}
		at.clients, err = libpq.Hosts()
		return at, err
	}
	switch {
	case connstring.IsMongoDB(text):
		m, err := connstring.ParseMongoDB(text)
		return address{"mongodb", m.Addresses, text}, err
	case connstring.IsMySQL(text):
		m, err := connstring.ParseMySQL(text)
		return address{"mysql", m.Addresses, text}, err
	}
	scheme, client, err := parseHostPort(text)
	if err == nil {
		return address{scheme: scheme, clients: []string{client}}, nil
	}
	at.scheme, _, _ = strings.Cut(text, "://")
	at.connString = text
	switch {
	case libpq.IsURL():
		at.clients, err = libpq.Hosts()
	case connstring.IsRedis(text):
		var r connstring.Redis
		r, err = connstring.ParseRedis(text)
		at.clients = []string{r.Address}
	case connstring.IsAMQP(text):
		at.clients = make([]string, 1)
		at.clients[0], err = connstring.AMQPAddress(text)
	case strings.Contains(text, "sentinel://"):
		err = errors.New("want each Sentinel as HOST:PORT, or as redis://HOST:PORT/DATABASE?master_name=NAME")
	}
	return at, err
}

// parseHostPort returns the scheme and the host or host:port of an address. It rejects all other parts of
// a URL.
func parseHostPort(text string) (scheme, client string, err error) {
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || strings.Contains(u.Host, ",") { // do not wrap err: it quotes the URL, including any password
		return "", "", errors.New("invalid address: want http://HOST:PORT")
	}
	_, known := secure[u.Scheme]
	switch {
	case u.User != nil:
		return "", "", errors.New("a user name or password in this address would appear in process lists and reports: remove it and see --credentials")
	case !known:
		return "", "", fmt.Errorf("%s:// is not a supported scheme: want http://HOST:PORT or https://HOST:PORT", u.Scheme)
	case u.Hostname() == "":
		return "", "", errors.New("no host: want http://HOST:PORT")
	case strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return "", "", fmt.Errorf("the address of %s has more than a host and a port: want http://HOST:PORT", u.Host)
	case u.Port() == "":
		return u.Scheme, u.Hostname(), nil
	}
	return u.Scheme, net.JoinHostPort(u.Hostname(), u.Port()), nil
}
