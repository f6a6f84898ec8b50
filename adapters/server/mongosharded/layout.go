// Package mongosharded starts a sharded MongoDB cluster: two shards of three members each, and one node with the
// config server and mongos. The clients are those of package mongoclient, and all connect to mongos.
//
// This package is an implementation detail of nines.
package mongosharded

import (
	"fmt"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/adapters/server/wire/mongoclient"
	"nines/results"
	"nines/results/measure/shard"
)

const (
	shardCount  = 2
	shardSize   = 3
	routerIndex = shardCount * shardSize
	// Nodes is the size of the cluster.
	Nodes = routerIndex + 1
)

// The default ports.
const (
	routerPort = "27017"
	shardPort  = "27018"
	configPort = "27019"
)

// configSet names the replica set of the config server. That of a shard has the shard's name.
const configSet = "configs"

// Config holds the settings of a cluster.
type Config struct {
	Mongod, Mongos    string // paths of the binaries
	WriteConcern      string
	ReadConcern       string
	ElectionTimeoutMS int
	// Option returns the value that the user's args or config give an option of mongod, or "".
	Option func(o host.Override, name string) string
}

// Fits returns an error unless a cluster has the right number of nodes.
func Fits(nodes int) error {
	if nodes != Nodes {
		return fmt.Errorf("nodes: %d: want %d: %d shards of %d members, and one node for the config server and mongos",
			nodes, Nodes, shardCount, shardSize)
	}
	return nil
}

// Shards divides the nodes. The last one is in no shard.
func Shards(nodes []string) (shards []results.Shard) {
	for members := range slices.Chunk(nodes[:min(len(nodes), routerIndex)], shardSize) {
		shards = append(shards, results.Shard{Name: shard.Name(len(shards)), Nodes: members})
	}
	return shards
}

// Owner returns the index of the shard that owns a key. Zones pin the negative hashes to the first shard. The keys
// have no prefix, so that their owners are known before the cluster starts.
func Owner(key uint64) int {
	if mongoclient.HashedKey(database.Table{}.Key(key)) < 0 {
		return 0
	}
	return 1
}

// Processes implements [nines/adapters/server.Server].
func (c *Config) Processes(self int, all []host.Place, w *host.World) []host.Process {
	me := all[self]
	own := w.Override("mongod")
	prepare := host.Process{Argv: []string{"mkdir", "-p", "data"}, Once: true}
	if own.Config != "" {
		prepare.Files = map[string]string{"mongod.conf": own.Config}
	}
	if self != routerIndex {
		// Test commands include configureFailPoint.
		role := []string{"--shardsvr", "--replSet", shard.Name(self / shardSize), "--setParameter", "enableTestCommands=1"}
		return []host.Process{prepare, c.mongod(me, shardPort, role, own)}
	}
	router := host.Process{
		Name:  "mongos",
		Argv:  append(listen(c.Mongos, me, routerPort), "--configdb", configSet+"/"+me.PeerAt(configPort)),
		Ports: host.PortsOf(me.ClientAt(routerPort)),
	}
	return []host.Process{prepare, c.mongod(me, configPort, []string{"--configsvr", "--replSet", configSet}, own), router}
}

func listen(binary string, at host.Place, port string) []string {
	addresses := slices.Compact([]string{wire.Host(at.Client), wire.Host(at.Peer)})
	return []string{binary, "--bind_ip", strings.Join(addresses, ","), "--port", port, "--nounixsocket", "--quiet"}
}

func (c *Config) mongod(at host.Place, port string, role []string, own host.Override) host.Process {
	argv := slices.Concat(listen(c.Mongod, at, port), role, []string{"--dbpath", "data"})
	if !c.setsCacheSize(own) {
		argv = append(argv, "--wiredTigerCacheSizeGB", "0.25")
	}
	if own.Config != "" {
		argv = append(argv, "--config", "mongod.conf")
	}
	return host.Process{
		Name: "mongod", Argv: argv, Ports: host.PortsOf(at.PeerAt(port)),
		Data: []string{"data/collection-*.wt", "data/*/collection-*.wt", "data/journal/WiredTigerLog.*"},
	}.With(own)
}

func (c *Config) setsCacheSize(own host.Override) bool {
	names := []string{
		"wiredTigerCacheSizeGB", "storage.wiredTiger.engineConfig.cacheSizeGB",
		"wiredTigerCacheSizePct", "storage.wiredTiger.engineConfig.cacheSizePct",
	}
	return c.Option != nil && slices.ContainsFunc(names, func(name string) bool { return c.Option(own, name) != "" })
}
