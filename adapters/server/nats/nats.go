// Package nats has the settings of NATS with JetStream, the processes of a node, and a client on the official library.
//
// This package is an implementation detail of nines.
package nats

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/native"
)

// Config holds the settings of NATS.
type Config struct {
	Binary string // the path of the binary
	Sync   string // when writes are fsynced: Default or Always
	Reads  string // OfAny or OfLeader
	// Password, if not empty, is the password of [User], which clients and routes must present.
	Password string
}

// User is the name that goes with [Config.Password].
const User = "nines"

// The values of [Config.Sync].
const (
	Default = "default" // fsync every two minutes
	Always  = "always"  // fsync before each acknowledgement
)

// Versions of the server.
const (
	Usual       = "v2.15.2" // the version that is built by default
	AlwaysSince = "v2.10.0" // the first version that can fsync every write
)

// The values of [Config.Reads].
const (
	OfAny    = "any" // any replica serves reads, which is the default for buckets
	OfLeader = "leader"
)

// Parse parses the settings. The caller resolves the binary.
func Parse(settings map[string]string) (Config, error) {
	c := Config{Sync: settings["sync"], Reads: settings["reads"]}
	if !slices.Contains([]string{Default, Always}, c.Sync) {
		return c, fmt.Errorf("sync: %q: want %s or %s", c.Sync, Default, Always)
	}
	if !slices.Contains([]string{OfAny, OfLeader}, c.Reads) {
		return c, fmt.Errorf("reads: %q: want %s or %s", c.Reads, OfAny, OfLeader)
	}
	return c, nil
}

// Replicas is the maximum number of replicas of a bucket.
const Replicas = 5

// Fits returns an error if a bucket cannot have a replica on each of the given number of nodes.
func Fits(nodes int) error {
	if nodes > Replicas {
		return errors.New("JetStream allows a bucket at most 5 replicas: want 5 nodes or fewer")
	}
	return nil
}

// Notices is the failure detection time of NATS: how long a leader must be silent before another can be
// elected.
const Notices = 4 * time.Second

// The default ports.
const (
	Port           = "4222"
	peerPort       = "6222"
	MonitoringPort = "8222"
)

const configFile = "nats.conf"

// Processes returns the processes of the node at all[self].
func (c Config) Processes(self int, all []host.Place, w *host.World) []host.Process {
	me, own := all[self], w.Override("nats")
	return []host.Process{host.Process{
		Name: "nats",
		// The data files are the streams' message blocks, and the logs and snapshots of their Raft
		// groups.
		Data:  []string{"data/jetstream/*/streams/*/msgs/*.blk", "data/jetstream/*/_js_/*/msgs/*.blk", "data/jetstream/*/_js_/*/snapshots/*"},
		Argv:  []string{c.Binary, "--config", configFile},
		Files: map[string]string{configFile: c.file(self, all, own.Config)},
		Ports: host.PortsOf(me.ClientAt(Port), me.ClientAt(MonitoringPort), me.PeerAt(peerPort)),
	}.With(own)}
}

type section = map[string]any

// file returns the configuration of a server, merged with the user's options. NATS accepts JSON.
func (c Config) file(self int, all []host.Place, user string) string {
	me := all[self]
	js, cluster, login := section{"store_dir": "data"}, section{"name": "nines", "listen": me.PeerAt(peerPort)}, ""
	config := section{"server_name": me.Name, "listen": me.ClientAt(Port), "http": me.ClientAt(MonitoringPort), "jetstream": js}
	if c.Sync == Always {
		js["sync_interval"] = "always"
	}
	if c.Password != "" {
		config["authorization"] = section{"user": User, "password": c.Password}
		cluster["authorization"], login = config["authorization"], User+":"+c.Password+"@"
	}
	var routes []string
	for i, p := range all {
		if i != self {
			routes = append(routes, "nats-route://"+login+p.PeerAt(peerPort))
		}
	}
	if routes != nil {
		cluster["routes"], config["cluster"] = routes, cluster
	}
	return native.Merge(section{}, user, config)
}
