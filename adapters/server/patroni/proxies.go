package patroni

import (
	"fmt"
	"net"
	"strings"

	"nines/adapters/host"
	"nines/adapters/server/pgpool"
)

// A Proxy is a process between the application and the nodes.
type Proxy struct {
	host.Process
	At string // its listen address
}

// Proxies returns the proxies of the route in start order. The application connects to the last one.
// HAProxy listens at at[0], and PgBouncer at at[1].
func (c Config) Proxies(all []host.Place, at [2]string) []Proxy {
	var out []Proxy
	if c.HAProxy != "" {
		out = append(out, Proxy{c.haproxy(all, at[0]), at[0]})
	}
	if c.PgBouncer != "" {
		out = append(out, Proxy{c.pgbouncer(at[0], at[1]), at[1]})
	}
	return out
}

// haproxy configures HAProxy as Patroni's documentation does. It checks each node's /primary endpoint
// every three seconds, and marks a node down after three failures and up after two successes.
func (c Config) haproxy(all []host.Place, at string) host.Process {
	var b strings.Builder
	fmt.Fprintf(&b, `global
    maxconn 100
defaults
    mode tcp
    retries 2
    timeout client 30m
    timeout connect 4s
    timeout server 30m
    timeout check 5s
listen primary
    bind %s
    option httpchk OPTIONS /primary
    http-check expect status 200
    default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
`, at)
	for _, p := range all {
		addr, port, _ := net.SplitHostPort(p.ClientAt(restPort)) // ClientAt returns host:port
		fmt.Fprintf(&b, "    server %s %s maxconn 100 check addr %s port %s\n", p.Name, p.ClientAt(pgpool.DefaultPort), addr, port)
	}
	const file = "haproxy.cfg"
	return host.Process{Argv: []string{c.HAProxy, "-db", "-f", file}, Files: map[string]string{file: b.String()}}
}

// pgbouncer configures PgBouncer with its defaults: session pooling and no query timeout.
func (c Config) pgbouncer(to, at string) host.Process {
	toAddr, toPort, _ := net.SplitHostPort(to)
	addr, port, _ := net.SplitHostPort(at)
	const file = "pgbouncer.ini"
	return host.Process{Argv: host.AsUser(c.PgBouncer, file), Files: map[string]string{file: fmt.Sprintf(`[databases]
* = host=%s port=%s user=%s
[pgbouncer]
listen_addr = %s
listen_port = %s
unix_socket_dir =
auth_type = any
`, toAddr, toPort, User, addr, port)}}
}
