package etcd_test

import (
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// places returns a site for an etcd of three nodes.
func places(t testing.TB) *nodetest.Local { return nodetest.New(t, "n1", "n2", "n3") }

func startAt(t testing.TB, site *nodetest.Local) *server.Cluster {
	t.Helper()
	return startFor(t, site, etcd.Access{}, time.Second)
}

func startFor(t testing.TB, site *nodetest.Local, a etcd.Access, election time.Duration) *server.Cluster {
	t.Helper()
	path := testenv.Program(t, "etcd")
	s := etcd.New(etcd.Config{Binary: path, Reads: etcd.Linearizable, Route: route.Hosts})
	s.Access = a
	var nodes []string
	for _, p := range site.Places() {
		nodes = append(nodes, p.Name)
	}
	c, err := server.Start(s)(host.World{
		Nodes: nodes, Site: site, Keys: "test/",
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: election},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c.(*server.Cluster)
}

// Registers behave as the checkers expect on every node, and requests to a node that is down are
// rejected.
func TestOperations(t *testing.T) {
	t.Parallel()
	// An election would leave the outcome of a transaction unknown, so the timeout exceeds any likely stall.
	c := startFor(t, places(t), etcd.Access{}, 5*time.Second)
	app, err := c.Front().Dial(t.Context(), nodetest.Leader(t, c, c.Nodes(), ""), 1)
	if err != nil {
		t.Fatal(err)
	}
	byNode, byApp := livetest.Definite(t, livetest.Once(t, c)), livetest.Definite(t, livetest.Through(t, app))
	for _, n := range c.Nodes() { // a read returns once the node knows the leader
		if _, err := byNode(n, bench.Op{Kind: bench.Read, Key: 7}); err != nil {
			t.Fatalf("a read through %s: %v", n, err)
		}
	}
	nodetest.Transactions(t, c.Nodes(), byNode)
	nodetest.Registers(t, c.Nodes(), byNode, byApp)
	old, term := livetest.Leader(t, c, c.Nodes())
	if err := c.Crash(old); err != nil {
		t.Fatal(err)
	}
	livetest.AwaitRejection(t, livetest.Once(t, c), old)
	livetest.AwaitLaterTerm(t, c, nodetest.Leader(t, c, c.Nodes(), old), term)
	if _, err := byApp("", bench.Op{Kind: bench.Write, Key: 7, Arg: 9}); err != nil {
		t.Errorf("a write of an application that knows all nodes: %v", err)
	}
	if n := app.(bench.Router).Route().Node; c.Nodes()[n] == old {
		t.Errorf("the application reports that %s served it, want a node that is up", old)
	}
	if err := c.Restart(t.Context(), old); err != nil {
		t.Error(err)
	}
}

// The error for an unknown flag has etcd's own message.
func TestWrongFlag(t *testing.T) {
	t.Parallel()
	path := testenv.Program(t, "etcd")
	s := etcd.New(etcd.Config{Binary: path, Reads: etcd.Linearizable})
	_, err := server.Start(s)(host.World{
		Nodes: []string{"n1"}, Site: nodetest.New(t, "n1"),
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: 200 * time.Millisecond},
	})
	if err == nil || !strings.Contains(err.Error(), "n1") || !strings.Contains(err.Error(), "election-timeout") {
		t.Errorf("got %v, want an error that names n1 and election-timeout", err)
	}
}
