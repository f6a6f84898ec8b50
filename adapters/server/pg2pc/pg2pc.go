// Package pg2pc implements two-phase commit over PostgreSQL. Each node runs an
// independent PostgreSQL server, which holds one shard of the keys, and a coordinator that is part of
// nines.
//
// This package is an implementation detail of nines.
package pg2pc

import (
	"path/filepath"
	"strconv"
	"strings"

	"nines/adapters/host"
)

// Config holds the paths of the binaries.
type Config struct {
	Postgres string // the directory of PostgreSQL's binaries
	Self     string // this binary, which acts as the coordinator
}

// Command is the first argument of a coordinator process. It is followed by the node's index, the listen
// address, and the comma-separated addresses of all servers.
const Command = "coordinate-pg2pc"

// The default ports.
const (
	serverPort = "5432"
	Port       = "7432" // the coordinator's port for clients
)

// User is the database user. It needs no password, because the trial's network is private.
const User = "postgres"

const (
	data     = "postgresql"
	accounts = "pg_hba.conf"
)

// initialize runs initdb unless the data directory exists. It also removes the postmaster.pid of a
// killed server, whose PID may have been reused.
const initialize = `rm -f ` + data + `/postmaster.pid; test -e ` + data + `/PG_VERSION || exec "$0" --pgdata ` + data + ` --encoding UTF8 --locale C --auth trust --username ` + User + ` --data-checksums`

// fastShutdown turns SIGTERM into SIGINT, the fast shutdown with which the packaged services stop
// PostgreSQL. After SIGTERM it would wait for the coordinators of the other nodes to disconnect.
const fastShutdown = `trap 'kill -INT $!; wait $!; exit' TERM; "$@" & wait $!`

// Processes returns the processes of the node at all[self].
func (c Config) Processes(self int, all []host.Place, w *host.World) []host.Process {
	me := all[self]
	_, port, _ := strings.Cut(me.PeerAt(serverPort), ":")
	var servers []string
	for _, p := range all {
		servers = append(servers, p.PeerAt(serverPort))
	}
	return []host.Process{
		{
			Argv: host.AsUser("sh", "-c", initialize, filepath.Join(c.Postgres, "initdb")), Once: true,
			Files: map[string]string{accounts: "host all all all trust\n"},
		},
		host.Process{Argv: host.AsUser(filepath.Join(c.Postgres, "postgres"), "-D", data,
			"-c", "hba_file="+accounts, "-c", "listen_addresses=*", "-c", "port="+port,
			"-c", "unix_socket_directories=", // no Unix socket: the directory's path may exceed the limit for socket paths
			"-c", "max_connections=300", "-c", "max_prepared_transactions=300"),
			Wrapper: []string{"sh", "-c", fastShutdown, "sh"},
			Name:    "postgresql", Data: []string{data + "/pg_wal/0???????????????????????", data + "/base/*/1[6-9][0-9][0-9][0-9]"},
			Ports: host.PortsOf(me.PeerAt(serverPort))}.With(w.Override("postgresql")),
		{Argv: []string{c.Self, Command, strconv.Itoa(self), me.ClientAt(Port), strings.Join(servers, ",")}, Ports: host.PortsOf(me.ClientAt(Port))},
	}
}
