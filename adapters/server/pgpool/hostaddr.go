package pgpool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/existing/connstring"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
)

// WithEndpoints returns get with the position of each node among the endpoints, which selects its entry of a list such
// as PGHOSTADDR or PGPORT.
func WithEndpoints(get func(name string) string, list string) func(name string) string {
	site, err := endpoints.Parse(list)
	if err != nil { // the nodes are pods, or the caller reports the error
		return get
	}
	positions := make(map[string]string)
	for i, at := range site.Places() {
		positions[positionVariable(at)] = fmt.Sprint(i, len(site.Places()))
	}
	return func(name string) string { return cmp.Or(positions[name], get(name)) }
}

// positionVariable is the name under which the result of [WithEndpoints] has a node's index and the number of nodes.
func positionVariable(at host.Place) string { return "position of " + at.Name }

// A target is the server of one node.
type target struct {
	name     string // libpq's host: the name in the certificate and the password file; "" if only hostaddr is set
	hostaddr string // if not "", the IP address that replaces a lookup of the name
	port     string
}

// locate returns the server of a node. What its endpoint leaves open comes from the service, or else the environment,
// as in libpq. The hostaddr of a connection string has become the node's address.
func locate(at host.Place, service map[string]string, get func(name string) string) (t target, err error) {
	address, given := at.ClientAt("5432"), connstring.Libpq(at.ConnString)
	if t.name, t.port, err = net.SplitHostPort(address); err != nil {
		return t, err
	}
	index, nodes := 0, 0
	_, _ = fmt.Sscan(get(positionVariable(at)), &index, &nodes) // a node that is no endpoint has no position

	if bare := address != at.Client; bare || given != "" && !given.HasPort() {
		switch ports := strings.Split(cmp.Or(service["port"], get("PGPORT"), t.port), ","); len(ports) {
		case 1:
			t.port = ports[0]
		case nodes:
			t.port = cmp.Or(ports[index], "5432")
		default:
			return t, fmt.Errorf("port (PGPORT) has %d entries: want one, or one for each endpoint", len(ports))
		}
	}
	servers, _ := given.Servers() // Config reports a syntax error
	own := slices.IndexFunc(servers, func(s connstring.LibpqServer) bool { return s.HasHostaddr && s.Address == address })
	switch list := cmp.Or(service["hostaddr"], get("PGHOSTADDR")); {
	case own >= 0:
		t.name, t.hostaddr = servers[own].Name, t.name
	case nodes == 0:
	case list != "" && strings.Count(list, ",")+1 != nodes:
		return t, fmt.Errorf("hostaddr (PGHOSTADDR) has %d entries: want one for each endpoint, or unset it", strings.Count(list, ",")+1)
	case list != "":
		t.hostaddr = strings.Split(list, ",")[index]
	case given != "" && !given.HasHost() && !isHostOf(cmp.Or(service["host"], get("PGHOST")), t.name):
		return t, errors.New("the host of PGHOST or PGSERVICE in a credentials file does not select the endpoints: add it to the connection string")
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

// isHostOf reports whether a list of hosts is empty or has a name.
func isHostOf(list, name string) bool {
	return list == "" || slices.Contains(strings.Split(list, ","), name)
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
