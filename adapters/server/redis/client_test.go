package redis_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/livetest"

	goredis "github.com/redis/go-redis/v9"
	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start starts a real Redis with Sentinels on three nodes, or the binary that c names.
func start(t *testing.T, c redis.Config) (*server.Cluster, error) {
	t.Helper()
	return startAt(t, nodetest.New(t, "n1", "n2", "n3"), c)
}

func startAt(t *testing.T, site host.Site, c redis.Config) (*server.Cluster, error) {
	t.Helper()
	var err error
	program := cmp.Or(c.Binary, "redis-server")
	c.Binary = testenv.Program(t, program)
	nodes := []string{"n1", "n2", "n3"}
	got, err := server.Start(redis.New(c))(host.World{Nodes: nodes, Site: site, Keys: "test/"})
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() {
		if err := got.Close(); err != nil {
			t.Error(err)
		}
	})
	return got.(*server.Cluster), nil
}

// awaitLeader returns the master once every node reports it, except for the node that is down.
func awaitLeader(t *testing.T, c *server.Cluster, down string) (leader string) {
	t.Helper()
	livetest.Await(t, "the Sentinels to agree", func() error {
		leader = ""
		for _, n := range c.Nodes() {
			if n == down {
				continue
			}
			s := c.Status(n)
			if leader = cmp.Or(leader, s.Leader); s.Leader != leader || leader == "" || leader == down {
				return fmt.Errorf("%s reports %+v, want the same master as the others (%q), and not %q", n, s, leader, down)
			}
		}
		return nil
	})
	return leader
}

// never is a value of down-after with which a busy machine causes no failover.
const never = 10 * time.Minute

// failOver crashes the master of a cluster that was started with [never], and returns the new master. The
// Sentinels have a short timeout only in between.
func failOver(t *testing.T, site host.Site, c *server.Cluster, old string) (next string) {
	t.Helper()
	set := func(option string, d time.Duration) {
		t.Helper()
		for _, p := range site.Places() {
			if p.Name == old {
				continue
			}
			s := goredis.NewSentinelClient(&goredis.Options{Addr: p.ClientAt(redis.SentinelPort), ReadTimeout: livetest.Timeout})
			if err := errors.Join(s.Set(t.Context(), redis.Master, option, fmt.Sprint(d.Milliseconds())).Err(), s.Close()); err != nil {
				t.Fatalf("set %s on %s: %v", option, p.Name, err)
			}
		}
	}
	set("failover-timeout", 5*time.Second) // after a split vote, Sentinels would retry only after six minutes
	if err := c.Crash(old); err != nil {
		t.Fatal(err)
	}
	set("down-after-milliseconds", 2*time.Second)
	awaitLeader(t, c, old)
	set("down-after-milliseconds", never)
	return awaitLeader(t, c, old)
}

// An application behind HAProxy is served by the master.
func TestProxied(t *testing.T) {
	t.Parallel()
	_, err := route.Find("haproxy")
	testenv.Require(t, err)
	c, err := start(t, redis.Config{DownAfter: never, AppendOnly: redis.Never, Route: route.HAProxy})
	if err != nil {
		t.Fatal(err)
	}
	leader := awaitLeader(t, c, "")
	app, err := c.Front().Dial(t.Context(), "n2", 1)
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Registers(t, c.Nodes(), livetest.Definite(t, livetest.Through(t, app)))
	if n := app.(bench.Router).Route().Node; c.Nodes()[n] != leader {
		t.Errorf("the application was served by %s, want the master %s", c.Nodes()[n], leader)
	}
}

func TestFailover(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"redis-server", "valkey-server"} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			testFailover(t, program)
		})
	}
}

// testFailover checks that registers behave as the checkers expect on every node. After a crash of the
// master the clients of every node find the new master, and the old one returns as a replica.
func testFailover(t *testing.T, program string) {
	site := nodetest.New(t, "n1", "n2", "n3")
	c, err := startAt(t, site, redis.Config{Binary: program, DownAfter: never, Wait: 1, AppendOnly: redis.Never, Route: route.Hosts})
	if err != nil {
		t.Fatal(err)
	}
	old := awaitLeader(t, c, "")
	app, err := c.Front().Dial(t.Context(), "n1", 1)
	if err != nil {
		t.Fatal(err)
	}
	byNode, byApp := livetest.Definite(t, livetest.Once(t, c)), livetest.Definite(t, livetest.Through(t, app))
	nodetest.Registers(t, c.Nodes(), byNode, byApp)
	if _, err := livetest.Once(t, c)("n1", bench.Op{Kind: bench.Transact}); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a transaction: got %v, want a rejection", err)
	}

	next := failOver(t, site, c, old)
	if _, err := byApp("", bench.Op{Kind: bench.Write, Key: 8, Arg: 8}); err != nil {
		t.Errorf("a write of an application that knows all Sentinels: %v", err)
	}
	if n := app.(bench.Router).Route().Node; c.Nodes()[n] != next {
		t.Errorf("the application was served by %s, want the new master %s", c.Nodes()[n], next)
	}
	for _, n := range c.Nodes() {
		if _, err := byNode(n, bench.Op{Kind: bench.Write, Key: 9, Arg: 9}); err != nil {
			t.Errorf("a write of a client on %s: %v", n, err)
		}
	}
	if err := c.Restart(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	if got := awaitLeader(t, c, ""); got != next {
		t.Errorf("after the restart of %s the master is %s, want %s", old, got, next)
	}
	if got, err := byNode(old, bench.Op{Kind: bench.Read, Key: 7}); got.Value != nodetest.Last || err != nil {
		t.Errorf("a read through the restarted node: got %d, %v; want %d", got.Value, err, uint64(nodetest.Last))
	}
	nodetest.Replicas(t, c, c.Nodes(), 3, 3)
}

// A server that exits immediately fails the start, although its Sentinel is running.
func TestWrongSetting(t *testing.T) {
	t.Parallel()
	_, err := start(t, redis.Config{DownAfter: time.Second, AppendOnly: "sometimes"})
	if err == nil || !strings.Contains(err.Error(), "n1") || !strings.Contains(err.Error(), "appendfsync") || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want an error that names n1 and appendfsync", err)
	}
}
