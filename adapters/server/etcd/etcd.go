// Package etcd has the settings of the etcd server, the processes of a node, and a client on the official library.
//
// This package is an implementation detail of nines.
package etcd

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/internal/quantity"
)

// Config holds the settings of etcd.
type Config struct {
	Binary    string        // the path of the binary
	Heartbeat time.Duration // the heartbeat interval; 0 uses the scenario's value
	Election  time.Duration // the election timeout; 0 uses the scenario's value
	Reads     string        // linearizable or serializable
	Route     route.Route   // the application's route: Nodes or Hosts
	Secret    string        // if not empty, nodes require certificates that are derived from it

	version string // of Binary, if known
}

// Parse parses the settings. The caller resolves the binary.
func Parse(settings map[string]string) (Config, error) {
	c := Config{Reads: settings["reads"], version: settings["version"]}
	if c.Reads != Linearizable && c.Reads != Serializable {
		return c, fmt.Errorf("reads: %q: want %s or %s", c.Reads, Linearizable, Serializable)
	}
	for name, into := range map[string]*time.Duration{"heartbeat": &c.Heartbeat, "election": &c.Election} {
		text := settings[name]
		if text == "" {
			continue
		}
		d, err := quantity.Duration(text)
		if err != nil || d < time.Millisecond || d%time.Millisecond != 0 {
			return c, fmt.Errorf("%s: %q: want whole milliseconds, such as 100ms", name, text)
		}
		*into = d
	}
	if c.Heartbeat > 0 && c.Election > 0 && c.Election < 5*c.Heartbeat {
		return c, errors.New("election: etcd requires at least five times the heartbeat")
	}
	if r := route.Route(settings["route"]); r == route.HAProxy || r == route.PgBouncer {
		return c, fmt.Errorf("route: %s: etcd needs no proxy, because every node serves requests and its client knows them all: want %s or %s", r, route.Nodes, route.Hosts)
	}
	var err error
	c.Route, err = route.Parse(settings["route"], route.Nodes, route.Hosts)
	return c, err
}

// The values of [Config.Reads].
const (
	Linearizable = "linearizable"
	Serializable = "serializable" // served from the node's local state, which may be stale
)

// The default ports.
const (
	ClientPort = "2379"
	PeerPort   = "2380"
)

// Processes returns the processes of the node at all[self].
func (c Config) Processes(self int, all []host.Place, w *host.World) []host.Process {
	scheme := "http://"
	if c.Secret != "" {
		scheme = "https://"
	}
	var members []string
	for _, p := range all {
		members = append(members, p.Name+"="+scheme+p.PeerAt(PeerPort))
	}
	me := all[self]
	client, peer := scheme+me.ClientAt(ClientPort), scheme+me.PeerAt(PeerPort)
	p := host.Process{Argv: append([]string{
		c.Binary, "--name", me.Name, "--data-dir", "data",
		"--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
		"--initial-cluster", strings.Join(members, ","), "--initial-cluster-state", "new",
	}, c.commonArgs(w)...), Ports: host.PortsOf(me.ClientAt(ClientPort), me.PeerAt(PeerPort))}
	p.Name, p.Data = "etcd", []string{"data/member/wal/*.wal", "data/member/snap/*.snap", "data/member/snap/db"}
	if c.Secret != "" {
		p.Files = c.credentials(all)
		p.Argv, p.Env = append(p.Argv, tlsArgs("")...), []string{skipPeerAddress(c.version) + "=true"}
	}
	return []host.Process{p.With(w.Override("etcd"))}
}

// commonArgs returns the arguments that do not depend on where a node runs.
func (c Config) commonArgs(w *host.World) []string {
	return []string{
		"--heartbeat-interval", millis(cmp.Or(c.Heartbeat, w.Timing.Heartbeat)), "--election-timeout", millis(cmp.Or(c.Election, w.Timing.Election)),
		"--logger", "zap", "--log-outputs", "stderr",
	}
}

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
