package committest

import (
	"slices"
	"testing"

	"nines/adapters/commit"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
)

// Shard 0 is n1 to n3, and shard 1 begins at n4.
const (
	n1 = 0
	n3 = 2
	n4 = 3
)

// The timeouts of a [ShardCluster].
const (
	HeartbeatTicks = 10
	ElectionTicks  = 100
)

// A ShardCluster is two simulated shards, in which the test decides whose clock advances and which messages arrive.
type ShardCluster struct {
	*sim.Cluster
	T *testing.T
	// Held selects the messages that stay in flight. Those of a node to itself always arrive.
	Held func(from, to int, body any) bool
}

// NewShardCluster returns a cluster that n1 and n4 lead. CheckQuorum is off, so a deposed leader stays unaware of it.
func NewShardCluster(t *testing.T, machines func(raftshard.Config) step.New) *ShardCluster {
	t.Helper()
	simulated, err := sim.New(sim.ClusterConfig{
		Nodes: 6, New: machines(raftshard.Config{Replicas: 3}), Serves: raftshard.Serves,
		HeartbeatTicks: HeartbeatTicks, ElectionTicks: ElectionTicks,
	})
	if err != nil {
		t.Fatal(err)
	}
	c := &ShardCluster{Cluster: simulated, T: t}
	c.Elect(n1)
	c.Elect(n4)
	return c
}

// Elect advances the clock of a node until it leads its shard.
func (c *ShardCluster) Elect(node int) {
	c.T.Helper()
	c.Run(2*ElectionTicks, node)
	c.WantLeader(node)
}

// WantLeader fails the test unless a node believes that it leads.
func (c *ShardCluster) WantLeader(node int) {
	c.T.Helper()
	if got, want := c.Status(node).Leader, c.Names()[node]; got != want {
		c.T.Fatalf("the leader is %q, want %s", got, want)
	}
}

// Run advances the clocks of some nodes.
func (c *ShardCluster) Run(ticks int, nodes ...int) {
	for range ticks / HeartbeatTicks {
		for _, node := range nodes {
			c.Tick(node, HeartbeatTicks)
		}
		c.Settle()
	}
}

// Settle completes all fsyncs and delivers all messages that are not held, without advancing a clock.
func (c *ShardCluster) Settle() {
	c.T.Helper()
	for done := 0; done < 100_000; {
		due := slices.DeleteFunc(c.Pending(), func(a *sim.Action) bool {
			return a.Kind == sim.Deliver && a.Message.Peer != a.Node && c.Held != nil && c.Held(a.Message.Peer, a.Node, a.Message.Body)
		})
		if len(due) == 0 {
			return
		}
		for _, a := range due {
			c.Do(a)
		}
		done += len(due)
	}
	c.T.Fatal("the cluster did not quiesce")
}

// Heal delivers the held messages, and lets the given leaders announce themselves.
func (c *ShardCluster) Heal(leaders ...int) {
	c.Held = nil
	c.Settle()
	c.Run(2*HeartbeatTicks, leaders...)
}

// CutFromShard holds the messages between n1 and the other replicas of its shard.
func CutFromShard(from, to int, _ any) bool { return min(from, to) == n1 && max(from, to) <= n3 }

// Submit starts an operation at a node.
func (c *ShardCluster) Submit(node int, op bench.Op) {
	c.T.Helper()
	if err := c.Call(node, replica.Call{Op: op}); err != nil {
		c.T.Fatal(err)
	}
	c.Settle()
}

// Reply returns the only reply since the last call.
func (c *ShardCluster) Reply() step.Reply {
	c.T.Helper()
	replies := c.Replies()
	if len(replies) != 1 {
		c.T.Fatalf("got the replies %+v, want one", replies)
	}
	return replies[0]
}

// WantNoReply fails the test if an operation has completed.
func (c *ShardCluster) WantNoReply() {
	c.T.Helper()
	if replies := c.Replies(); len(replies) > 0 {
		c.T.Fatalf("got the replies %+v, want none yet", replies)
	}
}

// Execute submits an operation that must succeed without any clock advancing.
func (c *ShardCluster) Execute(node int, op bench.Op) bench.Reply {
	c.T.Helper()
	c.Submit(node, op)
	r := c.Reply()
	if r.Err != nil {
		c.T.Fatal(r.Err)
	}
	return r.Reply
}

// WantValue reads the key of a shard through a node.
func (c *ShardCluster) WantValue(node, shard int, want uint64) {
	c.T.Helper()
	if got := c.Execute(node, Read(shard)).Value; got != want {
		c.T.Errorf("shard %d has the value %d, want %d", shard, got, want)
	}
}

// KeyOf returns the one key that the tests use in a shard.
func KeyOf(shard int) (key uint64) {
	for commit.Owner(key, 2) != shard {
		key++
	}
	return key
}

// ValueSize is the size of the written values.
const ValueSize = 16

// Read reads the key of a shard.
func Read(shard int) bench.Op { return bench.Op{Kind: bench.Read, Key: KeyOf(shard)} }

// Write writes the key of a shard.
func Write(shard int, value uint64) bench.Op {
	return bench.Op{Kind: bench.Write, Key: KeyOf(shard), Arg: value, Size: ValueSize}
}

// Transaction reads, or writes a value to, the key of each given shard.
func Transaction(kind bench.Kind, value uint64, shards ...int) bench.Op {
	txn := new(bench.Txn)
	for _, shard := range shards {
		txn.Micros = append(txn.Micros, bench.Micro{Kind: kind, Key: KeyOf(shard), Arg: value})
	}
	return bench.Op{Kind: bench.Transact, Arg: value, Size: ValueSize, Txn: txn}
}
