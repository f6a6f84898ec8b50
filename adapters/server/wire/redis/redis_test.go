//go:build unix

package redis_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/redis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestInvalidConfig(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]wire.Config{
		"an unknown option": {Options: map[string]string{"wiat": "1"}},
		"a negative wait":   {Options: map[string]string{"wait": "-1"}},
		"a named database":  {Database: "app"},
	} {
		_, err := redis.New(c)
		messages.Error(t, name, err)
	}
}

// A cluster is a client and its two nodes.
type cluster struct {
	*redis.Client
	t     *testing.T
	nodes map[string]host.Place
}

// start starts the nodes n1 and n2, with the arguments that args returns for each.
func start(t *testing.T, config wire.Config, args func() []string) *cluster {
	t.Helper()
	c := &cluster{t: t, nodes: make(map[string]host.Place)}
	for _, name := range []string{"n1", "n2"} {
		c.nodes[name] = host.Place{Name: name, Client: nodetest.Free(t)}
		argv := []string{testenv.Program(t, "redis-server"), "--bind", "127.0.0.1", "--port", port(c.nodes[name].Client), "--save", ""}
		nodetest.Serve(t, c.nodes[name].Client, append(argv, args()...)...)
	}
	client, err := redis.New(config)
	if err != nil {
		t.Fatal(err)
	}
	c.Client = client.(*redis.Client)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func port(address string) string { return address[strings.LastIndex(address, ":")+1:] }

// await sends a query until its result contains want.
func (c *cluster) await(node, query, want string) {
	c.t.Helper()
	for deadline := time.Now().Add(livetest.Timeout); ; time.Sleep(20 * time.Millisecond) {
		got, err := c.Query(c.t.Context(), c.nodes[node], query)
		if err == nil && strings.Contains(got, want) {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("%s on %s: %q, %v; want %q", query, node, got, err, want)
		}
	}
}

func (c *cluster) ask(node string, op bench.Op) (bench.Reply, error) {
	s, err := c.Dial(c.t.Context(), c.nodes[node], "test/", 1)
	if err != nil {
		return bench.Reply{}, err
	}
	return s.Do(c.t.Context(), &op)
}

// The sessions of a replica follow the master, also after a switchover that nothing tells the client about.
func TestReplication(t *testing.T) {
	t.Parallel()
	c := start(t, wire.Config{Password: "secret", Database: "3", Options: map[string]string{"wait": "1"}}, func() []string {
		return []string{"--requirepass", "secret", "--masterauth", "secret", "--repl-diskless-sync", "no"}
	})
	c.await("n2", "replicaof 127.0.0.1 "+port(c.nodes["n1"].Client), "OK")
	c.await("n1", "info replication", "state=online")
	if err := c.Setup(t.Context(), []host.Place{c.nodes["n1"], c.nodes["n2"]}); err != nil {
		t.Fatal(err)
	}
	nodetest.Registers(t, []string{"n1", "n2"}, livetest.Definite(t, c.ask))
	c.await("n2", "info keyspace", "\ndb3:keys=1,")
	c.await("n2", "role", "slave\n127.0.0.1\n")
	c.await("n2", "config get 'appendonl*'", "appendonly no")
	keys := 0
	if err := c.ScanReplica(t.Context(), c.nodes["n2"], "test/", func(string, []byte) { keys++ }); err != nil || keys != 1 {
		t.Errorf("the replica has %d keys, want 1: %v", keys, err)
	}

	c.await("n1", "failover", "OK")
	c.await("n2", "info replication", "state=online")
	if _, err := livetest.Definite(t, c.ask)("n1", bench.Op{Kind: bench.Write, Key: 1, Arg: 1}); err != nil {
		t.Errorf("a write through the former master: %v", err)
	}
}

// A query with a long deadline, such as a setup step, outlasts the read timeout of 10 s.
func TestSlowQuery(t *testing.T) {
	t.Parallel()
	c := start(t, wire.Config{}, func() []string { return nil })
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if _, err := c.Query(ctx, c.nodes["n1"], "BLPOP nothing 11"); err != nil {
		t.Error(err)
	}
}

// The client finds the shards of a Redis Cluster, and serves every key through every node.
func TestRedisCluster(t *testing.T) {
	t.Parallel()
	var bus string // the cluster bus port of the last node
	c := start(t, wire.Config{}, func() []string {
		bus = port(nodetest.Free(t))
		return []string{"--cluster-enabled", "yes", "--cluster-port", bus}
	})
	c.await("n1", "cluster addslotsrange 0 8191", "OK")
	c.await("n2", "cluster addslotsrange 8192 16383", "OK")
	c.await("n1", "cluster meet 127.0.0.1 "+port(c.nodes["n2"].Client)+" "+bus, "OK")
	for node := range c.nodes {
		c.await(node, "cluster info", "cluster_state:ok")
	}
	nodetest.Registers(t, []string{"n1", "n2"}, livetest.Definite(t, c.ask))
	site, err := endpoints.Parse(c.nodes["n1"].Client) // only one of the members
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(c.Attach(&host.World{Site: site, Keys: "test/"}), c.Setup(t.Context(), site.Places())); err != nil {
		t.Fatal(err)
	}
	if m := c.ShardMap(); m == nil || fmt.Sprint(m.Shards) != "[{s1 [n1]} {s2 []}]" || m.PartialView != "" {
		t.Errorf("got the map %+v", m)
	}
	for key := range uint64(10) {
		if _, err := livetest.Definite(t, c.ask)("n1", bench.Op{Kind: bench.Write, Key: key, Arg: 1}); err != nil {
			t.Fatal(err)
		}
	}
	if left, err := c.Clean(t.Context(), c.nodes["n1"], "test/"); err != nil || left != nil {
		t.Errorf("%v remain: %v", left, err)
	}
	for name, at := range c.nodes {
		if n, err := c.Query(t.Context(), at, "dbsize"); n != "0" {
			t.Errorf("%s has %s keys after the cleanup: %v", name, n, err)
		}
	}
}

// serveErrors answers SET with an error reply, and lacks every other command, as a proxy may.
func serveErrors(l net.Listener, reply string) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			for in := bufio.NewScanner(conn); in.Scan(); {
				words, _ := strconv.Atoi(strings.TrimPrefix(in.Text(), "*"))
				answer := "ERR unknown command"
				for i := 0; i < 2*words && in.Scan(); i++ {
					if i == 1 && in.Text() == "set" {
						answer = reply
					}
				}
				fmt.Fprintf(conn, "-%s\r\n", answer)
			}
		}()
	}
}

func TestOnlyKnownErrorRepliesAreRejections(t *testing.T) {
	for reply, rejected := range map[string]bool{"READONLY not a master": true, "CLUSTERDOWN down": true, "TIMEOUT no reply from leader": false, "ERR upstream failure": false} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		go serveErrors(l, reply)
		client, err := redis.New(wire.Config{})
		if err != nil {
			t.Fatal(err)
		}
		c := cluster{client.(*redis.Client), t, map[string]host.Place{"n1": {Name: "n1", Client: l.Addr().String()}}}
		_, err = c.ask("n1", bench.Op{Kind: bench.Write, Key: 1, Arg: 1})
		if err == nil || !strings.Contains(err.Error(), reply) || errors.Is(err, bench.ErrRejected) != rejected {
			t.Errorf("%s: %v, want rejected to be %t", reply, err, rejected)
		}
		if err := errors.Join(client.Close(), l.Close()); err != nil {
			t.Error(err)
		}
	}
}
