package percolator

import (
	"errors"
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/testbed/support/committest"
)

// The nodes of a cluster. At first, n1 leads shard 0 and is the oracle, and n4 leads shard 1.
const (
	n1 = iota
	n2
	n3
	n4
	n5
)

const (
	heartbeat = committest.HeartbeatTicks
	election  = committest.ElectionTicks
)

// A variant creates machines, and keeps the last replica of each node.
type variant struct {
	lease, skipLocks bool
	replicas         map[int]*shard
}

func (v *variant) machines(groups raftshard.Config) step.New {
	groups.Raft.Lease = v.lease
	v.replicas = make(map[int]*shard)
	return func(env step.Config) (step.Machine, error) {
		return raftshard.NewNode(groups, env, func(n *raftshard.Node) (raftshard.Protocol, error) {
			v.replicas[env.Self] = config{groups, v.skipLocks}.newShard(n)
			return v.replicas[env.Self], nil
		})
	}
}

type cluster struct {
	*committest.ShardCluster
	variant
}

// newCluster returns a cluster in which the keys of both shards have the value 1.
func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := new(cluster)
	c.ShardCluster = committest.NewShardCluster(t, c.machines)
	c.Execute(n1, writeBoth(1))
	c.Run(heartbeat, n1, n4)
	return c
}

func writeBoth(value uint64) bench.Op { return committest.Transaction(bench.Write, value, 0, 1) }

func readBoth() bench.Op { return committest.Transaction(bench.Read, 0, 0, 1) }

// requests selects the requests of one type between shards.
func requests[T payload](_, _ int, body any) bool {
	if m, ok := body.(*raftshard.ShardMessage); ok {
		if r, ok := m.Body.(*request); ok {
			_, is := r.body.(T)
			return is
		}
	}
	return false
}

func isolated(node int) func(from, to int, body any) bool {
	return func(from, to int, _ any) bool { return from == node || to == node }
}

func (c *cluster) wantLocks(node, want int) {
	c.T.Helper()
	if got := c.Status(node).Locks; got != want {
		c.T.Fatalf("n%d has %d locks, want %d", node+1, got, want)
	}
}

// wantRead checks the reply to readBoth.
func (c *cluster) wantRead(first, second uint64) {
	c.T.Helper()
	r := c.Reply()
	if r.Err != nil {
		c.T.Fatal(r.Err)
	}
	if found := r.Reply.Txn.Found; found[0].Value != first || found[1].Value != second {
		c.T.Errorf("read %v, want %d and %d", found, first, second)
	}
}

func (c *cluster) wantBoth(node int, want uint64) {
	c.T.Helper()
	c.Submit(node, readBoth())
	c.wantRead(want, want)
}

func (c *cluster) wantError(want error) {
	c.T.Helper()
	if err := c.Reply().Err; !errors.Is(err, want) {
		c.T.Fatalf("got the error %v, want %v", err, want)
	}
}

// overwrite writes the key of shard 0 for long enough that garbage is collected several times.
func (c *cluster) overwrite(value uint64, running ...int) {
	c.T.Helper()
	for range 4 {
		c.Run(election, running...)
		c.Execute(n1, committest.Write(0, value))
	}
}
