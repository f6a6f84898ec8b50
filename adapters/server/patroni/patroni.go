// Package patroni has the settings of PostgreSQL with Patroni, the processes of a node, and its client. Each node
// also runs a member of the etcd cluster in which Patroni keeps its leader lock.
//
// Failovers in quick succession can promote a node that was running pg_rewind, with a timeline ID that is
// already in use. Two logs then have the same "selected new timeline ID", and the replicas diverge.
//
// This package is an implementation detail of nines.
package patroni

import (
	"fmt"
	"strconv"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/route"
	"nines/internal/quantity"
)

// Config holds the settings of PostgreSQL, Patroni and the application's connections.
type Config struct {
	Programs
	Replication string           // Asynchronous or Synchronous
	TTL         time.Duration    // Patroni's ttl: the lifetime of the leader lock
	LoopWait    time.Duration    // Patroni's loop_wait: the interval of its main loop
	Retry       time.Duration    // Patroni's retry_timeout: how long a leader continues without etcd
	Reads       string           // OfPrimary or OfAny
	Isolation   pgpool.Isolation // the isolation level of transactional workloads
	PostgreSQL  string           // a release such as 15, or the directory of its binaries; "" for the one on the PATH, or else the newest

	Route route.Route
	Pool  int           // the size of the application's connection pool
	Wait  time.Duration // the timeout for acquiring a pooled connection; 0 for the operation's own
	Dial  time.Duration // the connect timeout; 0 for the default of pgx
}

// The values of [Config.Replication].
const (
	Asynchronous = "asynchronous" // a write is acknowledged once it is on the primary's disk
	Synchronous  = "synchronous"  // a write is acknowledged once it is also on a standby's disk
)

// The values of [Config.Reads].
const (
	OfPrimary = "primary"
	OfAny     = "any" // the session's own node serves reads, which may be stale
)

// Parse parses the settings. It stores the names of the binaries as given; [Config.Find] resolves them.
func Parse(settings map[string]string) (c Config, err error) {
	c.Replication, c.Reads = settings["replication"], settings["reads"]
	c.Patroni, c.Etcd, c.PostgreSQL = settings["binary"], settings["etcd"], settings["postgresql"]
	if c.Replication != Asynchronous && c.Replication != Synchronous {
		return c, fmt.Errorf("replication: %q: want %s or %s", c.Replication, Asynchronous, Synchronous)
	}
	if c.Reads != OfPrimary && c.Reads != OfAny {
		return c, fmt.Errorf("reads: %q: want %s or %s", c.Reads, OfPrimary, OfAny)
	}
	if c.Isolation, err = pgpool.ParseIsolation(settings["isolation"]); err != nil {
		return c, err
	}
	if c.PostgreSQL != "" && !isDirectory(c.PostgreSQL) && !release.MatchString(c.PostgreSQL) {
		return c, fmt.Errorf("postgresql: %q: want a release, such as 15, or the directory of its binaries", c.PostgreSQL)
	}
	for _, d := range []struct {
		name  string
		into  *time.Duration
		least time.Duration // the smallest valid value; ttl, loop_wait and retry_timeout have the same minimums as in Patroni
	}{
		{"ttl", &c.TTL, 20 * time.Second}, {"loop_wait", &c.LoopWait, time.Second},
		{"retry_timeout", &c.Retry, 3 * time.Second}, {"connect_timeout", &c.Dial, 0},
		{"pool_timeout", &c.Wait, 0},
	} {
		v, err := quantity.Duration(settings[d.name])
		if err != nil || v < 0 || v%time.Second != 0 {
			return c, fmt.Errorf("%s: %q: want whole seconds, %v or more", d.name, settings[d.name], d.least)
		} else if v < d.least {
			return c, fmt.Errorf("%s: %v is below Patroni's own minimum, to which its current releases raise a lower value: want %v or more", d.name, v, d.least)
		}
		*d.into = v
	}
	if least := c.LoopWait + 2*c.Retry; c.TTL < least {
		return c, fmt.Errorf("ttl: %v: Patroni requires at least loop_wait plus twice retry_timeout: use %v or more, or lower those two", c.TTL, least)
	}
	if c.Pool, err = strconv.Atoi(settings["pool"]); err != nil || c.Pool < 1 || c.Pool > maxPoolSize {
		return c, fmt.Errorf("pool: %q: want 1 to %d connections", settings["pool"], maxPoolSize)
	}
	if c.Route, err = route.Parse(settings["route"], routes()...); err != nil {
		return c, err
	}
	return c, nil
}

// routes returns the routes by which an application can reach the primary.
func routes() []route.Route {
	return []route.Route{route.Hosts, route.HAProxy, route.PgBouncer, route.Nodes}
}

// maxPoolSize leaves room for probes within PostgreSQL's default limit of 100 connections.
const maxPoolSize = 60

// The default ports.
const (
	restPort = "8008"
)

// The database users. They need no password, because the trial's network is private.
const (
	User       = "postgres"
	replicator = "replicator"
)

const (
	scope      = "nines"
	configFile = "patroni.yml"
	schemaFile = "schema.sql"
)

// leaderKey is the etcd key that holds the name of the leader.
const leaderKey = "/service/" + scope + "/leader"

// syncKey is the etcd key that lists the synchronous standbys.
const syncKey = "/service/" + scope + "/sync"

// Processes returns the processes of the node at all[self].
func (c Config) Processes(self int, all []host.Place, w *host.World) []host.Process {
	store := etcd.Config{Binary: c.Etcd}.Processes(self, all, w)
	for i := range store {
		store[i].Stays, store[i].Data = true, nil // etcd survives a graceful stop, and the corrupt fault damages only PostgreSQL's files
	}
	own := w.Override("patroni")
	return append(store, host.Process{
		Name: "patroni", Child: "postgresql", ChildCommand: "postgres",
		// The data files are the WAL and the user tables and indexes, whose file numbers start at 16384.
		Data:  []string{"postgresql/pg_wal/0???????????????????????", "postgresql/base/*/1[6-9][0-9][0-9][0-9]"},
		Argv:  host.AsUser(c.Patroni, configFile),
		Files: map[string]string{configFile: c.file(self, all, own.Config), schemaFile: schema},
		Ports: host.PortsOf(all[self].ClientAt(pgpool.DefaultPort), all[self].ClientAt(restPort)),
		// Like patroni.service. Patroni exits if it cannot reach etcd while it starts.
		RestartOnFailure: true,
	}.With(own))
}

// Table is the table that holds the keys.
const Table = "kv"

// schema is the SQL that runs on the first primary after bootstrap.
const schema = "create table " + Table + " " + pgpool.Columns + ";\n"

// LogPhrases is as in [server.ClientFuncs].
func (Config) LogPhrases() server.LogPhrases {
	return server.LogPhrases{
		TransferBegins: []string{"trying to bootstrap from "},
		// Patroni logs no beginning when it retries a base backup, or when an operator reinitializes the node.
		TransferEnds: []string{"replica has been created using ", "Error when fetching backup", "Error creating replica using method "},
	}
}
