//go:build unix

package outcometest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/patroni"
	"nines/adapters/server/pg2pc"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/zookeeper"
	"nines/internal/testenv"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/nodetest"
	"nines/testbed/support/outcometest"
)

// Each of these functions starts a single server at an address. None needs to fsync.

func serveEtcd(t *testing.T, ip, port string) {
	client, peer := "http://"+ip+":"+port, "http://"+ip+":2380"
	nodetest.Serve(t, ip+":"+port, testenv.Program(t, "etcd"), "--data-dir", "data", "--unsafe-no-fsync", "--listen-client-urls", client,
		"--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default="+peer)
}

func serveNATS(t *testing.T, ip, port string) {
	nodetest.Serve(t, ip+":"+port, testenv.Program(t, "nats-server"), "--addr", ip, "--port", port, "--jetstream", "--store_dir", "data")
}

func serveZooKeeper(t *testing.T, ip, port string) {
	_, err := os.Stat(zookeeper.Debian)
	testenv.Require(t, err)
	config := fmt.Sprintf("dataDir=data\nclientPortAddress=%s\nclientPort=%s\nadmin.enableServer=false\nmaxClientCnxns=0\nforceSync=no\n", ip, port)
	nodetest.Serve(t, ip+":"+port, "sh", "-c",
		`printf %s "$1" >zoo.cfg; ZOO_LOG_DIR=. JMXDISABLE=true SERVER_JVMFLAGS=-XX:TieredStopAtLevel=1 exec "$0" start-foreground ./zoo.cfg`, zookeeper.Debian, config)
}

// serveRedis also starts a replica, for WAIT.
func serveRedis(t *testing.T, ip, port string) {
	program := testenv.Program(t, "redis-server")
	nodetest.Serve(t, ip+":"+port, program, "--bind", ip, "--port", port, "--save", "", "--repl-diskless-sync-delay", "0")
	nodetest.Serve(t, ip+":6380", program, "--bind", ip, "--port", "6380", "--save", "", "--replicaof", ip, port)
}

// serveRedisCluster starts a cluster of one node. It announces no address, so its clients stay with the proxy.
func serveRedisCluster(t *testing.T, ip, port string) {
	nodetest.Serve(t, ip+":"+port, "sh", "-c",
		`printf '%s\n' "$1" 'vars currentEpoch 1 lastVoteEpoch 0' >nodes.conf; shift; exec "$0" "$@"`,
		testenv.Program(t, "redis-server"), fmt.Sprintf("%040d :0@0 myself,master - 0 0 1 connected 0-16383", 1),
		"--bind", ip, "--port", port, "--save", "", "--cluster-enabled", "yes")
}

// servePostgreSQL creates the table that Patroni's bootstrap would, or none if a coordinator creates its own.
func servePostgreSQL(table bool) func(t *testing.T, ip, port string) {
	return func(t *testing.T, ip, port string) {
		settings, err := patroni.Config{}.Find()
		testenv.Require(t, err)
		script := fmt.Sprintf("set -e; cd %s; PATH=%s:$PATH; initdb -D data -U postgres -A trust -E UTF8 --locale=C -N; ", t.TempDir(), filepath.Clean(settings.Postgres))
		if table {
			script += fmt.Sprintf("echo 'create table %s %s' | postgres --single -F -D data postgres; ", patroni.Table, pgpool.Columns)
		}
		script += fmt.Sprintf("echo 'host all all 127.0.0.0/8 trust' >data/pg_hba.conf; exec postgres -D data -h %s -p %s -k '' -F -N 500", ip, port)
		nodetest.Serve(t, ip+":"+port, host.AsUser("sh", "-c", script)...)
	}
}

// serveCoordinator starts a coordinator of two-phase commit whose only shard is the PostgreSQL at an IP
// address.
func serveCoordinator(t *testing.T, ip, shard string) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Serve(t, ip+":"+pg2pc.Port, self, pg2pc.Command, "0", ip+":"+pg2pc.Port, shard+":"+pgpool.DefaultPort)
}

func servePG2PC(t *testing.T, ip, _ string) {
	servePostgreSQL(false)(t, ip, pgpool.DefaultPort)
	serveCoordinator(t, ip, ip)
}

func serveMariaDB(t *testing.T, ip, port string) {
	dbtest.MariaDB(t, ip+":"+port, "--max-connections=500", "--max-connect-errors=1000000")
}

func serveMongoDB(t *testing.T, ip, port string) { dbtest.MongoDB(t, ip+":"+port) }

func serveRabbitMQ(t *testing.T, ip, port string) { dbtest.RabbitMQ(t, ip+":"+port) }

// newPlace returns a node with an IP address of its own.
func newPlace(t *testing.T) host.Place { return nodetest.New(t, outcometest.Node).Places()[0] }
