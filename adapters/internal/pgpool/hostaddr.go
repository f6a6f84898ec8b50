package pgpool

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/internal/connstring"
)

// WithEndpoints returns get with PGHOSTADDR divided among the nodes, in their order. libpq refuses a list of another
// length than its hosts. Such a list is not meant for these nodes, and has no effect.
func WithEndpoints(get func(name string) string, list string) func(name string) string {
	site, err := endpoints.Parse(list)
	if err != nil { // the nodes are pods, or the caller reports the error
		return get
	}
	addresses := strings.Split(get("PGHOSTADDR"), ",")
	if len(addresses) != len(site.Places()) {
		return get
	}
	byNode := make(map[string]string)
	for i, at := range site.Places() {
		byNode[hostaddrVariable(at)] = addresses[i]
	}
	return func(name string) string { return cmp.Or(byNode[name], get(name)) }
}

// hostaddrVariable is the name under which the result of [WithEndpoints] has a node's address.
func hostaddrVariable(at host.Place) string { return "PGHOSTADDR of " + at.Name }

// A target is the server of one node.
type target struct {
	name     string // libpq's host: the name in the certificate and the password file; "" if only hostaddr is set
	hostaddr string // if not "", the IP address that replaces a lookup of the name
	port     string
}

// locate returns the server of a node. The hostaddr of a connection string or service has become the node's address.
func locate(at host.Place, get func(name string) string) (t target, err error) {
	address := at.ClientAt("5432")
	if t.name, t.port, err = net.SplitHostPort(address); err != nil {
		return t, err
	}
	t.hostaddr = get(hostaddrVariable(at))
	servers, _ := connstring.Libpq(at.ConnString).Servers() // Config reports a syntax error
	for _, s := range servers {
		if s.HasHostaddr && s.Address == address {
			t.name, t.hostaddr = s.Name, t.name
			break
		}
	}
	if t.hostaddr == "" {
		return t, nil
	}
	if _, err := netip.ParseAddr(t.hostaddr); err != nil {
		return t, fmt.Errorf("hostaddr (PGHOSTADDR): %q: want an IP address", t.hostaddr)
	}
	if isSocket(t.name) {
		t.name = ""
	}
	return t, nil
}

// host returns the value of pgx's keyword host.
func (t target) host() string { return cmp.Or(t.name, t.hostaddr) }

// apply makes pgx connect to the hostaddr.
func (t target) apply(c *pgconn.Config) {
	if t.hostaddr != "" {
		c.LookupFunc = func(context.Context, string) ([]string, error) { return []string{t.hostaddr}, nil }
	}
}

func isSocket(host string) bool {
	network, _ := pgconn.NetworkAddress(host, 0)
	return network == "unix"
}
