package zookeeper_test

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
	"nines/adapters/server"
	"nines/adapters/server/zookeeper"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
	"nines/workloads/readback"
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
	started, err := server.Start(zookeeper.New(cfg))(host.World{
		Nodes: nodes, Site: site, Keys: "test/", Log: func(string) *slog.Logger { return slog.New(slog.NewTextHandler(&log, nil)) },
	})
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*server.Cluster)
	t.Run("existing", func(t *testing.T) { testExistingCluster(t, site, c) })
	t.Run("final reads", func(t *testing.T) { testFinalReads(t, c) })
	t.Run("failover", func(t *testing.T) { testFailover(t, c) })
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	// The log is captured even with Debian's package, which has no logging backend.
	if got := log.text.String(); !strings.Contains(got, "binding to port") {
		t.Errorf("the log begins with %.2000q, want a line with \"binding to port\"", got)
	}
}

// withBarrierAtLeader precedes each read and comparison at the leader with a write to another key. A sync makes a
// follower's reads fresh, but the leader may not have applied a write that a follower has acknowledged.
func withBarrierAtLeader(t *testing.T, c *server.Cluster, ask livetest.Sender) livetest.Sender {
	var barriers uint64
	return func(node string, op bench.Op) (bench.Reply, error) {
		if leader, _ := livetest.Leader(t, c, c.Nodes()); node == leader && op.Kind != bench.Write {
			barriers++
			if _, err := ask(node, bench.Op{Kind: bench.Write, Key: 9, Arg: barriers}); err != nil {
				return bench.Reply{}, err
			}
		}
		return ask(node, op)
	}
}

// testFinalReads checks that a final read through any node finds a write that another node has just acknowledged.
// An ordinary read misses it only now and then, so there are many rounds.
func testFinalReads(t *testing.T, c *server.Cluster) {
	write := livetest.Definite(t, livetest.Once(t, c))
	read := livetest.Definite(t, livetest.Once(t, readback.DialFunc(c.DialLeader)))
	nodes := c.Nodes()
	for round := range 300 {
		writer, reader := nodes[round%len(nodes)], nodes[(round+1)%len(nodes)]
		value := uint64(round + 1)
		if _, err := write(writer, bench.Op{Kind: bench.Write, Key: 10, Arg: value}); err != nil {
			t.Fatal(err)
		}
		if got, err := read(reader, bench.Op{Kind: bench.Read, Key: 10}); got.Value != value || err != nil {
			t.Fatalf("a final read through %s after a write through %s: got %d, %v; want %d", reader, writer, got.Value, err, value)
		}
	}
}

// testFailover checks that registers behave as the checkers expect through every node. After a crash of the
// leader another is elected, and the old one returns with all writes.
func testFailover(t *testing.T, c *server.Cluster) {
	ask := withBarrierAtLeader(t, c, livetest.Definite(t, livetest.Once(t, c)))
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
	s := zookeeper.New(zookeeper.Config{})
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	_, err := s.Status(t.Context(), host.Place{Name: "n1", Client: nodetest.Free(t)})
	if errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("Status after Close tried to connect: %v", err)
	}
	golden.Open(t).Error(t, "Status", err)
}
