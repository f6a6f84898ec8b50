//go:build unix

package outcometest_test

import (
	"cmp"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/pg2pc"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/internal/testenv"
	"nines/testbed/support/outcometest"
)

func TestMain(m *testing.M) {
	if code, mine := pg2pc.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if slices.Contains(os.Args, driverArgument) {
		runDriver()
		return
	}
	goleak.VerifyTestMain(m)
}

// A product is a server and the clients that are tested against it.
type product struct {
	name     string
	serve    func(t *testing.T, ip, port string)
	port     string
	protocol outcometest.Protocol
	supports kinds
	silence  time.Duration
	clients  []client
}

// A client is named after its entry in a registry: "SYSTEM-started", "SYSTEM-existing" or "PROTOCOL-file".
// Further words tell its variants apart.
type client struct {
	name string
	open opener
}

// kinds are the operations and micro-operations that a client supports.
type kinds struct{ operations, micros []bench.Kind }

func products() []product {
	type settings = map[string]string
	hosts := settings{"route": "hosts"}
	all := []bench.Kind{bench.Read, bench.Write, bench.CAS, bench.Transact, bench.Append, bench.Add, bench.Pop}
	everything, registers, readsAndWrites := kinds{all, all}, kinds{operations: all[:3]}, kinds{operations: all[:2]}
	return []product{
		{"etcd", serveEtcd, "2379", outcometest.GRPC(), everything, 0, []client{
			{"etcd-started", started("etcd", nil)},
			{"etcd-started-application", started("etcd", hosts)},
			{"etcd-existing", existing("etcd", "", "")},
			{"etcd-file", file(wire.Config{Protocol: "etcd"})},
		}},
		{"zookeeper", serveZooKeeper, "2181", outcometest.ZooKeeper(), registers, 0, []client{
			{"zookeeper-started", started("zookeeper", nil)},
			{"zookeeper-existing", existing("zookeeper", "", "")},
		}},
		{"nats", serveNATS, "4222", outcometest.NATS(), registers, 0, []client{
			{"nats-started", started("nats", nil)},
			{"nats-existing", existing("nats", "", "")},
		}},
		{"nats-stream", serveNATS, "4222", outcometest.NATS(), readsAndWrites, 0, []client{
			{"nats-started-messages", asStore(started("nats", nil))},
			{"nats-existing-messages", asStore(existing("nats", "", ""))},
		}},
		{"rabbitmq", serveRabbitMQ, "5672", outcometest.AMQP(), readsAndWrites, 0, []client{
			{"amqp-file-messages", asStore(file(wire.Config{Protocol: "amqp"}))},
			{"rabbitmq-existing-messages", asStore(existing("rabbitmq", "amqp://guest@", "/%2F"))},
		}},
		{"redis", serveRedis, "6379", outcometest.Redis(), registers, 6 * time.Second, []client{
			{"redis-started", started("redis", nil)},
			{"redis-started-wait", started("redis", settings{"wait": "1"})},
			{"redis-started-application", started("redis", hosts)},
			{"redis-started-application-wait", started("redis", settings{"route": "hosts", "wait": "1"})},
			{"redis-existing", existing("redis", "", "")},
			{"redis-existing-sentinel", behindSentinel},
			{"redis-file", file(wire.Config{Protocol: "redis"})},
		}},
		{"redis-cluster", serveRedisCluster, "6379", outcometest.Redis(), registers, 0, []client{
			{"redis-cluster-existing", existing("redis-cluster", "", "")},
		}},
		{"postgresql", servePostgreSQL(true), "5432", outcometest.PostgreSQL(), everything, 0, []client{
			{"patroni-started", started("patroni", settings{"route": "nodes"})},
			{"patroni-started-application", started("patroni", hosts)},
			{"patroni-existing", existing("patroni", "postgres://postgres@", "/postgres?sslmode=disable")},
			{"postgres-file", file(wire.Config{Protocol: "postgres", Options: settings{"sslmode": "disable"}})},
		}},
		{"pg2pc", servePG2PC, pg2pc.Port, outcometest.Protocol{}, everything, 0, []client{{"pg2pc-started", started("pg2pc", nil)}}},
		{"pg2pc-shard", servePostgreSQL(false), "5432", outcometest.PostgreSQL(), everything, 0, []client{{"pg2pc-started-coordinator", throughCoordinator}}},
		{"mariadb", serveMariaDB, "3306", outcometest.MySQL(), everything, 0, []client{
			{"mysql-existing", existing("mysql", "mysql://app@", "/shop")},
			{"mysql-file", file(wire.Config{Protocol: "mysql", User: "app"})},
		}},
		{"mongodb", serveMongoDB, "27017", outcometest.MongoDB(), everything, 0, []client{
			{"mongodb-existing", existing("mongodb", "mongodb://", "/?directConnection=true&w=1")},
			{"mongodb-file", file(wire.Config{Protocol: "mongodb", Options: settings{"w": "1"}})},
		}},
		{"etcd-gateway", serveEtcd, "2379", outcometest.HTTP(), registers, 0, []client{
			{"http-file", file(etcdGateway(nil))},
			{"http-file-existing", file(etcdGateway(&wire.Existing{Getenv: noEnvironment}))},
		}},
		{"etcd-driver", serveEtcd, "2379", outcometest.HTTP(), readsAndWrites, 3 * time.Second, []client{
			{"driver-file-example", func(t *testing.T, at host.Place) outcometest.Instance {
				return file(wire.Config{Driver: []string{testenv.Program(t, "python3"), "driver.py"}, Dir: "../../../docs/example/driver", Port: 2379})(t, at)
			}},
		}},
		{"mock", serveStore, "7000", outcometest.JSONLines(), kinds{all, []bench.Kind{bench.Append}}, 0, []client{
			{"driver-file", file(wire.Config{Driver: []string{os.Args[0], driverArgument}, Port: 7000})},
		}},
	}
}

// etcdGateway returns the client of etcd's HTTP API. Its header invites net/http to resend a write.
func etcdGateway(e *wire.Existing) wire.Config {
	const key, put = `"key": "{{base64 .Key}}"`, `{"key": "{{base64 .Key}}", "value": "{{base64 .Value}}"}`
	const compare = `{{if .Expected}} "target": "VALUE", "value": "{{base64 .Expected}}" {{else}} "target": "CREATE", "create_revision": 0 {{end}}`
	return wire.Config{
		Protocol: "http", Port: 2379, Existing: e,
		Read: &wire.Request{
			Method: "POST", Path: "/v3/kv/range", Body: "{" + key + "}", JSON: "kvs.0.value",
			Absent: &wire.Response{Status: 200, Match: `"header"`, Unless: `"kvs"`},
		},
		Write: &wire.Request{Method: "POST", Path: "/v3/kv/put", Body: put, Headers: map[string]string{"Idempotency-Key": "{{.Key}}"}},
		CAS: &wire.Request{
			Method: "POST", Path: "/v3/kv/txn", Body: `{"compare": [{` + key + ", " + compare + `}], "success": [{"request_put": ` + put + `}]}`,
			Match: `"succeeded":true`, Conflict: &wire.Response{Status: 200, Match: `"header"`, Unless: `"succeeded":true`},
		},
	}
}

// The products run concurrently, whatever -parallel says, because they mostly wait for timeouts. With the race detector
// they take turns, because hundreds of instrumented clients would leave the servers no CPU time.
func TestOutcomes(t *testing.T) {
	testenv.Integration(t)
	var all sync.WaitGroup
	for _, p := range products() {
		all.Go(func() { t.Run(p.name, p.test) })
		if hasRaceDetector() {
			all.Wait()
		}
	}
	all.Wait()
}

func hasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

func (p product) test(t *testing.T) {
	server := newPlace(t)
	p.serve(t, server.Client, p.port)
	var all sync.WaitGroup
	var opening sync.Mutex // clients that share a table must not create it at once
	for _, c := range p.clients {
		all.Go(func() {
			t.Run(c.name, func(t *testing.T) {
				witness := func() outcometest.Instance {
					opening.Lock()
					defer opening.Unlock()
					if p.name == "redis" { // only one client can have its mock Sentinel at the server's address
						return existing("redis", "", "")(t, server)
					}
					return c.open(t, server)
				}()
				defer witness.Close()
				client := outcometest.Client{
					Protocol: p.protocol, Server: server.Client, Port: p.port, Open: c.open, Witness: witness,
					Operations: p.supports.operations, Micros: p.supports.micros, Silence: p.silence, Broker: hasMessages(t),
				}
				var logins sync.WaitGroup
				defer logins.Wait()
				if hasLogin(c.name) {
					logins.Go(func() { t.Run("logins", func(t *testing.T) { testLogins(t, c.name, client) }) })
				}
				outcometest.Run(t, client)
			})
		})
	}
	all.Wait()
}

func TestEveryClientIsTested(t *testing.T) {
	want := []string{"driver-file"}
	for _, protocol := range sysfile.Protocols() {
		if protocol != "maelstrom" { // its nodes have no sockets, and its sessions are those of a driver
			want = append(want, protocol+"-file")
		}
	}
	sameClient := map[string]string{"valkey": "redis", "galera": "mysql", "mariadb": "mysql"}
	sameClient["valkey-cluster"] = "redis-cluster"
	for _, s := range registry.Servers() {
		if s.Name == "mongodb-sharded" { // it has the sessions of mongodb-file
			continue
		}
		if s.FileText() == nil && !strings.HasSuffix(s.Name, "-cluster") { // these have the sessions of an existing cluster
			want = append(want, cmp.Or(sameClient[s.Name], s.Name)+"-started")
		}
	}
	for _, s := range registry.Joinable() {
		want = append(want, cmp.Or(sameClient[s.Name], s.Name)+"-existing")
	}
	for _, p := range products() {
		for _, c := range p.clients {
			want = slices.DeleteFunc(want, func(name string) bool { return name == strings.TrimSuffix(c.name, "-messages") })
		}
	}
	if len(want) > 0 {
		t.Errorf("TestOutcomes lacks the clients %q: add them to products", want)
	}
}
