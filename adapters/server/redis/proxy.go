package redis

import (
	"fmt"
	"strings"

	"nines/adapters/host"
)

// Proxy returns an HAProxy process that forwards connections to the master. It checks the role of each
// server once per second, as HAProxy's developers recommend:
// https://www.haproxy.com/blog/haproxy-advanced-redis-health-check
func (c Config) Proxy(program string, all []host.Place, at string) host.Process {
	login := ""
	if c.Password != "" {
		login = `    tcp-check send AUTH\ ` + c.Password + `\r\n` + "\n    tcp-check expect string +OK\n"
	}
	var b strings.Builder
	fmt.Fprintf(&b, `defaults
    mode tcp
    timeout connect 4s
    timeout server 30s
    timeout client 30s
listen master
    bind %s
    option tcp-check
%s    tcp-check send PING\r\n
    tcp-check expect string +PONG
    tcp-check send info\ replication\r\n
    tcp-check expect string role:master
    tcp-check send QUIT\r\n
    tcp-check expect string +OK
`, at, login)
	for _, p := range all {
		fmt.Fprintf(&b, "    server %s %s check inter 1s\n", p.Name, p.ClientAt(Port))
	}
	const file = "haproxy.cfg"
	return host.Process{Argv: []string{program, "-db", "-f", file}, Files: map[string]string{file: b.String()}}
}
