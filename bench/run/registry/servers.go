package registry

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"nines/adapters/existing/connstring"
	"nines/adapters/host/endpoints"
	"nines/bench/run/setup"
	"nines/internal/humanize"
)

// Servers returns the real servers, which run as separate processes. Their Prepare functions leave Start
// nil, because a binary and a host must be found first; see [System.Launch].
func Servers() []System {
	all := slices.Clone(servers())
	for i := range all {
		all[i] = all[i].clone()
	}
	return all
}

// servers builds the rows once, because that parses system files, and every trial looks up its system and its
// host several times. Callers must not change the result.
var servers = sync.OnceValue(func() []System {
	all := append(fileServers(), etcdServer(), natsServer(), patroniServer(), pg2pcServer(), redisServer(), valkeyServer(), zookeeperServer())
	all = append(all, redisClusterServer(), valkeyClusterServer())
	all = append(all, mongodbShardedServer(all))
	slices.SortFunc(all, func(a, b System) int { return strings.Compare(a.Name, b.Name) })
	for i := range all {
		all[i] = withUpgradeTo(withPodFaults(all[i]))
	}
	return all
})

// clone returns a copy of a server whose exported fields can be changed without affecting the original.
func (s System) clone() System {
	s.Aliases = slices.Clone(s.Aliases)
	s.Points = slices.Clone(s.Points)
	s.Settings = slices.Clone(s.Settings)
	s.Asked = slices.Clone(s.Asked)
	s.Program = new(*s.Program)
	return s
}

// endpointsSetting is offered by servers that can connect to an existing cluster.
var endpointsSetting = Setting{Name: "endpoints", Default: "", About: "Comma-separated addresses of an existing cluster, for the endpoints host. --endpoints sets both"}

// ReadOnly names the setting with which the client of an existing cluster creates nothing in it.
const ReadOnly = setup.ReadOnly

var readOnlySetting = Setting{Name: ReadOnly, Default: "", About: "With true, nines sends only read probes to the cluster at the endpoints, and creates nothing in it. --read-only sets it"}

var unknownQuotaSetting = Setting{Name: setup.AcceptUnknownQuota, Default: "", About: "With true, nines writes to an existing cluster even if it cannot read its quota. --accept-unknown-quota sets it"}

// asConfigured is the durability guarantee of an existing cluster, whose configuration is unknown.
const asConfigured = "depends on the cluster's configuration"

// checkEndpoints checks that text, unless it is empty, has one address per node.
func checkEndpoints(text string, nodes int) error {
	if text == "" {
		return nil
	}
	site, err := endpoints.Parse(text)
	if err != nil {
		return err
	}
	if n := len(site.Places()); n != nodes {
		return fmt.Errorf("endpoints: %s for %s: want nodes: %d", humanize.Count(n, "address"), humanize.Count(nodes, "node"), n)
	}
	return nil
}

// systemsOf lists the systems that accept each product's connection strings.
var systemsOf = map[string][]string{
	"postgresql": {"patroni"}, "redis": {"redis", "valkey", "redis-cluster", "valkey-cluster"}, "mysql": {"mysql", "mariadb", "galera"}, "mongodb": {"mongodb"}, "amqp": {"amqp"},
}

// checkConnStrings rejects endpoints that are connection strings of another product.
func (s *System) checkConnStrings(text string) error {
	if text == "" {
		return nil
	}
	site, err := endpoints.Parse(text)
	if err != nil {
		return err
	}
	for _, p := range site.Places() {
		product := connstring.Product(p.ConnString)
		if p.ConnString != "" && !slices.Contains(systemsOf[product], s.speaksLike()) {
			return fmt.Errorf("endpoints: node %s: this is a connection string for %s, and the system is %s", p.Name, product, s.Name)
		}
	}
	return nil
}
