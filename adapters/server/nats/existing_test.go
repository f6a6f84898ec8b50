package nats_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/livetest"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/nats"
	"nines/bench"
	"nines/testbed/support/nodetest"
)

// dump returns the contents of every bucket. It waits for the end of a failover.
func dump(t *testing.T, js jetstream.JetStream) (all string) {
	t.Helper()
	livetest.Await(t, "the list of buckets", func() (err error) {
		all, err = buckets(t.Context(), js)
		return err
	})
	return all
}

// awaitReplicas waits until three replicas are listed, and all store the only key.
func awaitReplicas(t *testing.T, running *server.Running) {
	t.Helper()
	var names []string
	livetest.Await(t, "the list of replicas", func() error {
		if names = running.ListReplicas(t.Context()); len(names) != 3 {
			return fmt.Errorf("got %q, want 3 replicas", names)
		}
		return nil
	})
	nodetest.Replicas(t, running, names, 3, 1)
}

func buckets(ctx context.Context, js jetstream.JetStream) (string, error) {
	var out strings.Builder
	names := js.KeyValueStoreNames(ctx)
	for name := range names.Name() {
		b, err := js.KeyValue(ctx, name)
		if err != nil {
			return "", err
		}
		s, err := b.Status(ctx)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(&out, name, s.Values(), s.Bytes())
	}
	return out.String(), names.Error()
}

// An existing NATS cluster serves the clients of every node and reports the bucket's leader, also after
// a failover. Its data is unchanged afterwards.
func TestExistingCluster(t *testing.T) {
	t.Parallel()
	places, theirs := startAt(t, nats.Config{Sync: nats.Default, Reads: nats.OfLeader})
	site := nodetest.There(t, places, nats.Port)
	conn, err := natsgo.Connect("nats://"+site.Places()[0].Client, natsgo.MaxReconnects(-1), natsgo.Timeout(livetest.Timeout), natsgo.ReconnectWait(100*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	before := dump(t, js)

	joined, err := server.Join(nats.NewThere(nats.Config{Reads: nats.OfLeader}, nats.Access{}, 3), 50*time.Millisecond)(host.World{Nodes: site.Names(), Site: site, Keys: "nines/test/"})
	if err != nil {
		t.Fatal(err)
	}
	ask := livetest.Definite(t, bounded(t, joined))
	running := joined.(*server.Running)
	if err := running.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	nodetest.Leader(t, running, site.Names(), "") // a trial waits for a leader before its first operation
	nodetest.Registers(t, site.Names(), ask)
	awaitReplicas(t, running)
	if !strings.Contains(dump(t, js), "nines_test") {
		t.Error("no bucket was created, so the cleanup check would prove nothing")
	}
	tells := joined.(bench.Inspector)
	old := nodetest.Leader(t, tells, site.Names(), "")
	if err := theirs.Crash(old); err != nil {
		t.Fatal(err)
	}
	next := nodetest.Leader(t, tells, site.Names(), old)
	if _, err := ask(next, bench.Op{Kind: bench.Write, Key: 9, Arg: 9}); err != nil {
		t.Errorf("a write through %s, which replaced %s as the leader: %v", next, old, err)
	}
	if err := theirs.Restart(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	if err := joined.Close(); err != nil {
		t.Error(err)
	}
	if after := dump(t, js); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

// One endpoint is enough to find the leader and the replicas, wherever NATS has placed them.
func TestExistingClusterThroughOneEndpoint(t *testing.T) {
	t.Parallel()
	places, _ := startAt(t, nats.Config{Sync: nats.Default, Reads: nats.OfLeader})
	var all []string
	for _, at := range places.Places() {
		all = append(all, at.ClientAt(nats.Port))
	}
	t.Run("a node", func(t *testing.T) { wantThreeReplicas(t, all[0], 3) })
	t.Run("a load balancer", func(t *testing.T) { wantThreeReplicas(t, nodetest.Balancer(t, all...), 1) })
}

func wantThreeReplicas(t *testing.T, address string, asked int) {
	site, err := endpoints.Parse("entry=" + address)
	if err != nil {
		t.Fatal(err)
	}
	joined, err := server.Join(nats.NewThere(nats.Config{}, nats.Access{}, asked), 50*time.Millisecond)(host.World{Nodes: site.Names(), Site: site, Keys: "nines/test/"})
	if err != nil {
		t.Fatal(err)
	}
	defer joined.Close()
	running := joined.(*server.Running)
	if err := running.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := livetest.Definite(t, bounded(t, running))("entry", bench.Op{Kind: bench.Write, Key: 1, Arg: 1}); err != nil {
		t.Fatal(err)
	}
	livetest.Await(t, "a leader", func() error {
		if got := running.Status("entry"); got.Leader == "" {
			return fmt.Errorf("the endpoint reports %+v", got)
		}
		return nil
	})
	awaitReplicas(t, running)
}
