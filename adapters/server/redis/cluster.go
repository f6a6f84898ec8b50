package redis

import (
	"fmt"
	"time"

	"nines/adapters/host"
	"nines/results"
	"nines/results/measure/shard"
)

// Cluster holds the settings of Redis Cluster. Those of Sentinel in Config are unused.
type Cluster struct {
	Config
	NodeTimeout  time.Duration // cluster-node-timeout
	FullCoverage bool          // cluster-require-full-coverage
}

// ParseCluster parses the settings. The caller resolves the binary.
func ParseCluster(settings map[string]string) (c Cluster, err error) {
	if c.Config, err = parseServer(settings); err != nil {
		return c, err
	}
	if c.NodeTimeout, err = parseMilliseconds(settings, "node-timeout"); err != nil {
		return c, err
	}
	switch text := settings["require-full-coverage"]; text {
	case "yes", "true", "on":
		c.FullCoverage = true
	case "no", "false", "off":
	default:
		return c, fmt.Errorf("require-full-coverage: %q: want yes or no", text)
	}
	return c, nil
}

// Shards divides the nodes into pairs, of which the first starts as the primary. A replica migrates to another
// shard only if its primary keeps one, so the pairs last as long as each has a slot.
func (Cluster) Shards(nodes []string) (shards []results.Shard) {
	for i := 0; i+1 < len(nodes); i += 2 {
		shards = append(shards, results.Shard{Name: shard.Name(i / 2), Nodes: []string{nodes[i], nodes[i+1]}})
	}
	return shards
}

// busPort is the port of the cluster bus, which is 10000 above the clients' port.
const busPort = "16379"

// Processes returns the process of the node at all[self]. It starts without slots, and keeps its role in nodes.conf.
func (c Cluster) Processes(self int, all []host.Place, w *host.World) []host.Process {
	at, user := all[self], w.Override(c.processName())
	coverage := "no"
	if c.FullCoverage {
		coverage = "yes"
	}
	settings := append(c.settings(),
		fmt.Sprintf("cluster-node-timeout %d", c.NodeTimeout.Milliseconds()),
		"cluster-require-full-coverage "+coverage,
	)
	controlled := append(c.controlled(at), "cluster-enabled yes", "cluster-announce-ip "+address(at, Port))
	return []host.Process{host.Process{
		Name: c.processName(), Data: c.dataFiles(), Argv: []string{c.Binary, "redis.conf"},
		Files: map[string]string{"redis.conf": text(settings) + user.Config + text(controlled)},
		Ports: host.PortsOf(at.ClientAt(Port), at.ClientAt(busPort)),
	}.With(user)}
}
