package zookeeperclient_test

import (
	"errors"
	"log/slog"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/internal/livetest"
	"nines/adapters/server"
	"nines/adapters/server/zookeeper"
	"nines/adapters/server/zookeeper/zookeeperclient"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/internal/test/nodetest"
	"nines/internal/test/testenv"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// program finds Debian's server, which is not on the PATH.
var program = server.Program{Name: "zkServer.sh", Off: zookeeper.Debian, Debian: "zookeeper"}

// config has long timeouts, so that a busy machine causes no elections. They do not delay a failover after a
// crash, which closes the leader's connections.
var config = zookeeper.Config{Tick: 2 * time.Second, SyncLimit: 10, Session: 30 * time.Second, Reads: zookeeper.Synced}

// A logBuffer collects the logs of all nodes.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logBuffer) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// The subtests share a real ZooKeeper of three nodes, because each JVM takes seconds of CPU time to start.
func TestCluster(t *testing.T) {
	t.Parallel()
	cfg := config
	var err error
	cfg.Binary, err = program.Find("", "")
	testenv.Require(t, err)
	nodes := []string{"n1", "n2", "n3"}
	site := nodetest.New(t, nodes...)
	var log logBuffer
	started, err := server.Start(zookeeperclient.New(cfg))(host.World{
		Nodes: nodes, Site: site, Keys: "test/", Log: func(string) *slog.Logger { return slog.New(slog.NewTextHandler(&log, nil)) },
	})
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*server.Cluster)
	t.Run("existing", func(t *testing.T) { testExistingCluster(t, site, c) })
	t.Run("failover", func(t *testing.T) { testFailover(t, c) })
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	// The log is captured even with Debian's package, which has no logging backend.
	if got := log.text.String(); !strings.Contains(got, "binding to port") {
		t.Errorf("the log begins with %.2000q, want a line with \"binding to port\"", got)
	}
}

// testFailover checks that registers behave as the checkers expect through every node. After a crash of the
// leader another is elected, and the old one returns with all writes.
func testFailover(t *testing.T, c *server.Cluster) {
	ask := livetest.Definite(t, livetest.Once(t, c))
	nodetest.Registers(t, c.Nodes(), ask)
	old, term := livetest.Leader(t, c, c.Nodes())
	if _, err := livetest.Once(t, c)(old, bench.Op{Kind: bench.Transact}); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a transaction: got %v, want a rejection", err)
	}
	if err := c.Crash(old); err != nil {
		t.Fatal(err)
	}
	next := nodetest.Leader(t, c, c.Nodes(), old)
	if _, err := ask(next, bench.Op{Kind: bench.Write, Key: 8, Arg: 8}); err != nil {
		t.Errorf("a write through the new leader %s: %v", next, err)
	}
	if err := c.Restart(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	if got, err := ask(old, bench.Op{Kind: bench.Read, Key: 7}); got.Value != nodetest.Last || err != nil {
		t.Errorf("a read through the restarted node: got %d, %v; want %d", got.Value, err, uint64(nodetest.Last))
	}
	livetest.AwaitLaterTerm(t, c, next, term)
}

// A status request after Close does not reconnect.
func TestClosed(t *testing.T) {
	s := zookeeperclient.New(zookeeper.Config{})
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	_, err := s.Status(t.Context(), host.Place{Name: "n1", Client: nodetest.Free(t)})
	if errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("Status after Close tried to connect: %v", err)
	}
	golden.Open(t).Error(t, "Status", err)
}
