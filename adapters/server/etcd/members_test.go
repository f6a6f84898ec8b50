package etcd_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// The leader of a cluster with TLS is replaced. The new node rejects writes as a learner, and can lead under its
// new member ID once it is promoted.
func TestReplaceThroughLearner(t *testing.T) {
	t.Parallel()
	path := testenv.Program(t, "etcd")
	version, err := (&server.Program{Name: "etcd"}).Version(t.Context(), path) // a TLS flag depends on it
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := etcd.Parse(map[string]string{"reads": etcd.Linearizable, "version": version})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Binary, cfg.Secret = path, "secret"
	started, err := server.Start(etcd.New(cfg))(host.World{
		Nodes: []string{"n1", "n2", "n3"}, Site: places(t), Keys: "test/",
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
	})
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*server.Cluster)
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), livetest.Timeout)
	defer cancel()
	until := func(what string, attempt func() error) {
		t.Helper()
		for err := attempt(); err != nil; err = attempt() {
			if ctx.Err() != nil {
				t.Fatalf("%s: %v", what, err)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}

	node := nodetest.Leader(t, c, c.Nodes(), "")
	if _, err := c.Leave(ctx, node); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Join(ctx, node); err != nil {
		t.Fatal(err)
	}
	until("ready", func() error { return c.CheckReady(ctx, node) })
	write := bench.Op{Kind: bench.Write, Key: 1, Arg: 1, Size: 8}
	if _, err := livetest.Once(t, c)(node, write); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a write to the learner: %v, want a rejection", err)
	}
	if err := c.Promote(ctx, node); err != nil {
		t.Fatal(err)
	}
	until("a write to the voter", func() error { // until it has applied its promotion, it cannot campaign
		_, err := livetest.Once(t, c)(node, write)
		return err
	})
	until("transfer", func() error {
		if c.Status(node).Leader == node {
			return nil
		}
		attempt, cancel := context.WithTimeout(ctx, 3*time.Second) // etcd does not respond if Raft gives up the transfer
		defer cancel()
		return errors.Join(c.TransferLeader(attempt, node), errors.New("the new node does not lead"))
	})
}
