package adapters

import (
	"fmt"

	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/chaos"
	"nines/internal/say"
	"nines/results"
)

// Servers returns the table of the real servers. They run as processes of their own, on
// hosts that can have them. Their clients cost much to build, so what Prepare returns has
// no Start: the program that was built with them makes it.
func Servers() []System {
	return []System{{
		Name:   "etcd",
		About:  "the server etcd, through its official client",
		Caps:   server.Caps | chaos.CanTransfer | chaos.CanRun | chaos.CanReplace,
		Latest: 2,
		Settings: append([]Setting{
			{"version", "", "such as v3.6.7: built once through Go, and kept; without it the etcd on the PATH, or else one that is built"},
			{"binary", "", "path of the program to run, or its folder"},
			{"upgrade-to", "", "a version that each node runs from its first planned stop on, see restart(rolling, graceful)"},
			whereItRuns,
			{"heartbeat", "", "heartbeat interval; without it the scenario's"},
			{"election", "", "election timeout; without it the scenario's"},
			{"reads", etcd.Linearizable, "linearizable or serializable (from the node that is asked, may be stale)"},
			{"route", "", "how an application reaches it: hosts (its client knows all nodes); without it each session knows one"},
		}, ofPods()...),
		Asked:   []string{"endpoints", selector, "tools", "reads"},
		Prepare: prepareEtcdServer,
		Program: &server.Program{Name: "etcd", Module: "go.etcd.io/etcd/server/v3", Usual: "v3.7.4", Oldest: "v3.4.0", Debian: "etcd-server"},
	}, natsServer(), patroniServer(), pg2pcServer(), redisServer(), valkeyServer(), zookeeperServer()}
}

// whereItRuns is a setting of those that can be asked where they run already.
var whereItRuns = Setting{"endpoints", "", "where a cluster of it is that runs already, on the host of that name: see --endpoints"}

// asConfigured is how durable a write is in somebody's cluster, of which nobody has told us more.
const asConfigured = "as it is configured there"

func prepareEtcdServer(s map[string]string) (Prepared, error) {
	if err := server.CheckChoice(s["binary"], s["version"]); err != nil {
		return Prepared{}, err
	}
	if err := server.CheckChoice("", s["upgrade-to"]); err != nil {
		return Prepared{}, fmt.Errorf("upgrade-to: %w", err)
	}
	c, err := etcd.Parse(s)
	if err == nil && Lodged(s) {
		_, err = theirs(s)
	}
	if err != nil {
		return Prepared{}, err
	}
	reads := "linearizable"
	if c.Reads == etcd.Serializable {
		reads = "local"
	}
	return Prepared{
		Guarantees: results.Guarantees{Reads: reads, Durability: onDisk, Replicated: true},
		Tolerate:   byMajority(ofRaft, c.Reads == etcd.Serializable),
		Notices:    c.Election,
		Fits:       func(nodes int) error { return fitEndpoints(s["endpoints"], nodes) },
	}, nil
}

// fitEndpoints wants as many addresses as there are nodes, if there are any.
func fitEndpoints(text string, nodes int) error {
	if text == "" {
		return nil
	}
	site, err := endpoints.Parse(text)
	if err != nil {
		return err
	}
	if n := len(site.Places()); n != nodes {
		return fmt.Errorf("endpoints: %s for %s: want nodes: %d", say.Count(n, "address"), say.Count(nodes, "node"), n)
	}
	return nil
}
