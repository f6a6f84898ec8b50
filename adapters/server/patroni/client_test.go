package patroni_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/adapters/server"
	"nines/adapters/server/patroni"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// forbidden is the reason why this system allows no sandbox, or nil.
var forbidden error

func TestMain(m *testing.M) {
	code, inside, err := nodetest.Enter(os.Args, os.Stdout, os.Stderr)
	if forbidden = err; err == nil && !inside {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}

// config returns the settings for the local PostgreSQL with the given route. The timeouts are long, so that
// a busy machine demotes no primary. They do not delay a switchover.
func config(t *testing.T, r route.Route) patroni.Config {
	t.Helper()
	programs, err := patroni.Config{Route: r}.Find()
	testenv.Require(t, errors.Join(forbidden, err))
	return patroni.Config{
		Programs: programs, Replication: patroni.Synchronous, TTL: 2 * time.Minute, LoopWait: time.Second, Retry: 30 * time.Second,
		Reads: patroni.OfPrimary, Route: r, Pool: 4, Dial: 10 * time.Second,
	}
}

// start starts a cluster of three nodes.
func start(t *testing.T, c patroni.Config) *server.Cluster {
	t.Helper()
	return startAt(t, nodetest.Sandbox(t, "n1", "n2", "n3"), c)
}

func startAt(t *testing.T, site host.Site, c patroni.Config) *server.Cluster {
	t.Helper()
	nodes := []string{"n1", "n2", "n3"}
	started, err := server.Start(patroni.New(c))(host.World{
		Nodes: nodes, Site: site, Keys: "test/",
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := started.Close(); err != nil {
			t.Error(err)
		}
	})
	return started.(*server.Cluster)
}

// Registers behave as the checkers expect through every node, and for an application, which finds the
// new primary after a graceful stop.
func TestOperations(t *testing.T) {
	c := start(t, config(t, route.PgBouncer))
	leader := nodetest.Leader(t, c, c.Nodes(), "")
	byNode := livetest.Definite(t, livetest.Once(t, c))
	nodetest.Registers(t, c.Nodes(), byNode, livetest.Definite(t, livetest.Once(t, c.Front())))
	nodetest.Transactions(t, c.Nodes(), byNode)
	if err := c.Stop(t.Context(), leader); err != nil {
		t.Fatal(err)
	}
	wantApplicationServed(t, c, nodetest.Leader(t, c, c.Nodes(), leader), nodetest.Last)
	livetest.AwaitRejection(t, livetest.Once(t, c), leader)
	if err := c.Restart(t.Context(), leader); err != nil {
		t.Error(err)
	}
}

// wantApplicationServed checks that an application reads a value of key 7 from the primary.
func wantApplicationServed(t *testing.T, c *server.Cluster, primary string, want uint64) {
	t.Helper()
	app, err := c.Front().Dial(t.Context(), "n1", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	if got, err := livetest.Definite(t, livetest.Through(t, app))("", bench.Op{Kind: bench.Read, Key: 7}); err != nil || got.Value != want {
		t.Fatalf("a read of the application: got %d, %v; want %d", got.Value, err, want)
	}
	if n := app.(bench.Router).Route().Node; c.Nodes()[n] != primary {
		t.Errorf("the application was served by %s, want the primary %s", c.Nodes()[n], primary)
	}
}

// wantStandbysStreaming checks that writes would reach both standbys now.
func wantStandbysStreaming(t *testing.T, site host.Site) {
	t.Helper()
	follow := 0
	for _, p := range site.Places() {
		conn, err := pgx.Connect(t.Context(), "postgres://"+patroni.User+"@"+p.ClientAt(pgpool.DefaultPort)+"/postgres?sslmode=disable")
		if err != nil {
			t.Fatal(err)
		}
		some := 0
		if err := conn.QueryRow(t.Context(), `select count(*) from pg_stat_wal_receiver where status = 'streaming'`).Scan(&some); err != nil {
			t.Error(err)
		}
		if err := conn.Close(t.Context()); err != nil {
			t.Error(err)
		}
		follow += some
	}
	if follow != 2 {
		t.Errorf("%d standbys are streaming, want 2", follow)
	}
}
