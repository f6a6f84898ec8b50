package twopcraft

import (
	"slices"
	"testing"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
)

// The nodes of a cluster. The first three are shard 0.
const (
	n1 = iota
	n2
	n3
	n4
	n5
	n6
)

const (
	heartbeatTicks = 10
	electionTicks  = 100
)

// A cluster is two simulated shards, in which the test decides whose clock advances and which messages arrive.
type cluster struct {
	*sim.Cluster
	t *testing.T
	// held selects the messages that stay in flight. Those of a node to itself always arrive.
	held func(from, to int, body any) bool
}

// newCluster returns a cluster that n1 and n4 lead. CheckQuorum is off, so a deposed leader stays unaware of it.
func newCluster(t *testing.T) *cluster {
	t.Helper()
	simulated, err := sim.New(sim.ClusterConfig{
		Nodes: 6, New: New(Config{Replicas: 3}), Serves: Serves, HeartbeatTicks: heartbeatTicks, ElectionTicks: electionTicks,
	})
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{Cluster: simulated, t: t}
	c.elect(n1)
	c.elect(n4)
	return c
}

func (c *cluster) elect(node int) {
	c.t.Helper()
	c.run(2*electionTicks, node)
	c.wantLeader(node)
}

func (c *cluster) wantLeader(node int) {
	c.t.Helper()
	if got, want := c.Status(node).Leader, c.Names()[node]; got != want {
		c.t.Fatalf("the leader is %q, want %s", got, want)
	}
}

// run advances the clocks of some nodes.
func (c *cluster) run(ticks int, nodes ...int) {
	for range ticks / heartbeatTicks {
		for _, node := range nodes {
			c.Tick(node, heartbeatTicks)
		}
		c.settle()
	}
}

// settle completes all fsyncs and delivers all messages that are not held, without advancing a clock.
func (c *cluster) settle() {
	c.t.Helper()
	for done := 0; done < 1000; {
		due := slices.DeleteFunc(c.Pending(), func(a *sim.Action) bool {
			return a.Kind == sim.Deliver && a.Message.Peer != a.Node && c.held != nil && c.held(a.Message.Peer, a.Node, a.Message.Body)
		})
		if len(due) == 0 {
			return
		}
		for _, a := range due {
			c.Do(a)
		}
		done += len(due)
	}
	c.t.Fatal("the cluster did not quiesce")
}

// heal delivers the held messages, and lets the given leaders announce themselves.
func (c *cluster) heal(leaders ...int) {
	c.held = nil
	c.settle()
	c.run(2*heartbeatTicks, leaders...)
}

// cutFromShard holds the messages between n1 and the other replicas of its shard.
func cutFromShard(from, to int, _ any) bool { return min(from, to) == n1 && max(from, to) <= n3 }

func (c *cluster) submit(node int, op bench.Op) {
	c.t.Helper()
	if err := c.Call(node, replica.Call{Op: op}); err != nil {
		c.t.Fatal(err)
	}
	c.settle()
}

// reply returns the only reply since the last call.
func (c *cluster) reply() step.Reply {
	c.t.Helper()
	replies := c.Replies()
	if len(replies) != 1 {
		c.t.Fatalf("got the replies %+v, want one", replies)
	}
	return replies[0]
}

func (c *cluster) wantNoReply() {
	c.t.Helper()
	if replies := c.Replies(); len(replies) > 0 {
		c.t.Fatalf("got the replies %+v, want none yet", replies)
	}
}

// execute submits an operation that must succeed without any clock advancing.
func (c *cluster) execute(node int, op bench.Op) bench.Reply {
	c.t.Helper()
	c.submit(node, op)
	r := c.reply()
	if r.Err != nil {
		c.t.Fatal(r.Err)
	}
	return r.Reply
}

func (c *cluster) wantValue(node, shard int, want uint64) {
	c.t.Helper()
	if got := c.execute(node, read(shard)).Value; got != want {
		c.t.Errorf("shard %d has the value %d, want %d", shard, got, want)
	}
}

// keyOf returns the one key that the tests use in a shard.
func keyOf(shard int) (key uint64) {
	for commit.Owner(key, 2) != shard {
		key++
	}
	return key
}

const valueSize = 16

func read(shard int) bench.Op { return bench.Op{Kind: bench.Read, Key: keyOf(shard)} }

func write(shard int, value uint64) bench.Op {
	return bench.Op{Kind: bench.Write, Key: keyOf(shard), Arg: value, Size: valueSize}
}

// transaction reads, or writes a value to, the key of each given shard.
func transaction(kind bench.Kind, value uint64, shards ...int) bench.Op {
	txn := new(bench.Txn)
	for _, shard := range shards {
		txn.Micros = append(txn.Micros, bench.Micro{Kind: kind, Key: keyOf(shard), Arg: value})
	}
	return bench.Op{Kind: bench.Transact, Arg: value, Size: valueSize, Txn: txn}
}
