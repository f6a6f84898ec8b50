package nats_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/nats"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start starts a real NATS on three nodes.
func start(t *testing.T, c nats.Config) *server.Cluster {
	t.Helper()
	_, all := startAt(t, c)
	return all
}

// startAt is like start but also returns the site.
func startAt(t *testing.T, c nats.Config) (host.Site, *server.Cluster) {
	t.Helper()
	var err error
	c.Binary = testenv.Program(t, "nats-server")
	nodes := []string{"n1", "n2", "n3"}
	site := nodetest.New(t, nodes...)
	got, err := server.Start(nats.New(c))(host.World{Nodes: nodes, Site: site, Keys: "nines/nats,fault=crash(leader)-1/"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := got.Close(); err != nil {
			t.Error(err)
		}
	})
	return site, got.(*server.Cluster)
}

// Registers behave as the checkers expect through every node. After a crash of the leader another is
// elected, and the old one returns with all writes.
func TestFailover(t *testing.T) {
	t.Parallel()
	c := start(t, nats.Config{Sync: nats.Default, Reads: nats.OfLeader})
	ask := livetest.Definite(t, bounded(t, c))
	nodetest.Leader(t, c, c.Nodes(), "")
	nodetest.Registers(t, c.Nodes(), ask)
	old, term := livetest.Leader(t, c, c.Nodes())
	if _, err := livetest.Once(t, c)(old, bench.Op{Kind: bench.Transact}); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a transaction: got %v, want a rejection", err)
	}
	if err := c.Crash(old); err != nil {
		t.Fatal(err)
	}
	next := nodetest.Leader(t, c, c.Nodes(), old)
	livetest.AwaitLaterTerm(t, c, next, term)
	if _, err := ask(next, bench.Op{Kind: bench.Write, Key: 8, Arg: 8}); err != nil {
		t.Errorf("a write through the new leader %s: %v", next, err)
	}
	if err := c.Restart(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	if got, err := ask(old, bench.Op{Kind: bench.Read, Key: 7}); err != nil || got.Value != nodetest.Last {
		t.Errorf("a read through the restarted node: got %d, %v; want %d", got.Value, err, uint64(nodetest.Last))
	}
}

// bounded sends each operation once, and abandons it after a few seconds. NATS never responds to a request
// that it drops during an election.
func bounded(t *testing.T, d bench.Dialer) livetest.Sender {
	return func(node string, op bench.Op) (bench.Reply, error) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		session, err := d.Dial(ctx, node, 1)
		if err != nil {
			return bench.Reply{}, err
		}
		op.Size = 100
		return session.Do(ctx, &op)
	}
}
