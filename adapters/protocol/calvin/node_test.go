package calvin

import (
	"errors"
	"slices"
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/testbed/support/committest"
)

// The first three nodes are shard 0.
const (
	n1 = iota
	n2
	n3
	n4
	n5
	n6
)

const (
	epochTicks    = committest.HeartbeatTicks
	snapshotEvery = 20
)

type cluster struct{ *committest.ShardCluster }

// newCluster returns two shards, which n1 and n4 lead.
func newCluster(t *testing.T) cluster {
	c := cluster{committest.NewShardCluster(t, func(groups raftshard.Config) step.New {
		return func(env step.Config) (step.Machine, error) {
			env.Batch.SnapshotEvery = snapshotEvery
			return newNode(config{Config: groups, epoch: epochTicks * env.Tick}, env)
		}
	})}
	c.epochs(2)
	return c
}

func (c cluster) epochs(count int) { c.Run(count*epochTicks, n1, n2, n3, n4, n5, n6) }

func (c cluster) node(member int) *node { return c.Machine(member).(*node) }

func (c cluster) restart(members ...int) {
	c.T.Helper()
	for _, member := range members {
		if err := c.Restart(member); err != nil {
			c.T.Fatal(err)
		}
	}
}

func (c cluster) execute(member int, op bench.Op) step.Reply {
	c.T.Helper()
	c.Submit(member, op)
	c.epochs(1)
	return c.Reply()
}

// deposit adds 1 to the key of each shard.
func deposit() bench.Op { return committest.Transaction(bench.Add, 1, 0, 1) }

// deposits submits one deposit per epoch to n1, and returns the replies.
func (c cluster) deposits(count int) []step.Reply {
	for range count {
		c.Submit(n1, deposit())
		c.epochs(1)
	}
	return c.Replies()
}

func (c cluster) wantBalances(member int, want uint64) {
	c.T.Helper()
	for shard := range 2 {
		if r := c.execute(member, committest.Read(shard)); r.Err != nil || r.Reply.Value != want {
			c.T.Errorf("shard %d has %d, %v, want %d", shard, r.Reply.Value, r.Err, want)
		}
	}
}

// retained counts all that a node keeps about single transactions.
func (n *node) retained() int {
	s := n.scheduler
	count := len(s.window) + len(s.aborts) + len(s.waiting) + len(n.sequencer.open)
	for shard := range n.shards {
		count += len(n.sequencer.streams[shard].txns) + len(s.inputs[shard].txns) + len(s.verdicts[shard]) + len(s.results[shard])
	}
	return count
}

// Otherwise a later request could still enter the same epoch through the other sequencer, and be ordered first.
func TestReplyWaitsForAllSequencers(t *testing.T) {
	c := newCluster(t)
	c.Held = committest.CutFromShard
	c.Submit(n4, committest.Write(1, 7))
	c.epochs(3)
	c.WantNoReply()
	c.Heal(n1, n4)
	if err := c.Reply().Err; err != nil {
		t.Error(err)
	}
}

func TestAbortOnOneShardStopsTheOther(t *testing.T) {
	c := newCluster(t)
	op := deposit()
	op.Txn.Micros[1] = overdraft(committest.KeyOf(1))
	if err := c.execute(n1, op).Err; !errors.Is(err, bench.ErrAborted) {
		t.Errorf("got %v, want an abort", err)
	}
	c.wantBalances(n1, 0)
}

func TestInvalidOperationsAreRejected(t *testing.T) {
	c := newCluster(t)
	for _, op := range []bench.Op{committest.Transaction(bench.Scan, 1, 0), {Kind: bench.Write, Arg: 1}, {Kind: bench.Pop}} {
		if err := c.execute(n1, op).Err; !errors.Is(err, bench.ErrRejected) {
			t.Errorf("%+v: got %v, want a rejection", op, err)
		}
	}
}

func TestHealthyReplicasExchangeNoFeeds(t *testing.T) {
	c := newCluster(t)
	c.epochs(20) // the subscriptions from before the elections expire
	c.Held = func(from, to int, body any) bool {
		if _, ok := body.(*feed); ok && from%3 != to%3 {
			t.Fatalf("n%d feeds n%d", from+1, to+1)
		}
		return false
	}
	c.deposits(50)
	c.wantBalances(n2, 50)
}

// In the end, n3 and n5 have missed more than the others keep, and are needed for their majorities.
func TestMinorityOfEachShardStaysDown(t *testing.T) {
	c := newCluster(t)
	c.Crash(n3)
	c.Crash(n5)
	c.deposits(300)
	for _, member := range []int{n1, n2, n4, n6} {
		if got := c.node(member).retained(); got > 5*snapshotEvery {
			t.Errorf("n%d keeps %d items", member+1, got)
		}
		if got := c.Status(member).Applied; got != 300 {
			t.Errorf("n%d has executed %d transactions, want 300", member+1, got)
		}
	}
	c.Crash(n1)
	c.Crash(n4)
	c.restart(n3, n5)
	c.epochs(100)
	c.wantBalances(n3, 300)
	if c.Status(n3) != c.Status(n2) || c.Status(n5) != c.Status(n6) {
		t.Errorf("the restarted nodes have not caught up: %+v, %+v", c.Status(n3), c.Status(n5))
	}
}

func TestWholeShardStaysDown(t *testing.T) {
	c := newCluster(t)
	replies := c.deposits(25)
	for _, member := range []int{n4, n5, n6} {
		c.Crash(member)
	}
	replies = append(replies, c.deposits(250)...)
	before := c.node(n1).retained()
	replies = append(replies, c.deposits(100)...)
	if after := c.node(n1).retained(); after > before {
		t.Errorf("the backlog has grown from %d to %d items", before, after)
	}

	// The backlog must now come from snapshots, because the log has been truncated many times.
	for _, member := range []int{n1, n2, n3} {
		c.Crash(member)
	}
	c.restart(n2, n3, n4, n5)
	c.epochs(100)
	sequenced := slices.DeleteFunc(replies, func(r step.Reply) bool { return errors.Is(r.Err, bench.ErrRejected) })
	c.wantBalances(n2, uint64(len(sequenced)))
}

// Shard 1 sequences nothing, so its own log would rarely call for a snapshot.
func TestExecutionCausesCheckpoints(t *testing.T) {
	c := newCluster(t)
	for range 5 {
		before := c.node(n5).peers.self().saved
		for range snapshotEvery {
			c.Submit(n1, deposit())
		}
		c.epochs(2)
		if c.node(n5).peers.self().saved == before {
			t.Fatal("there is no new checkpoint")
		}
	}
}

// The only node with a checkpoint may be lost for good.
func TestInputIsKeptUntilAMajorityHasSaved(t *testing.T) {
	c := newCluster(t)
	for _, member := range []int{n5, n6} {
		c.node(member).env.Batch.SnapshotEvery = 0 // leaves only the snapshots that the length of the log causes
	}
	for range 2 * snapshotEvery {
		for range snapshotEvery {
			c.Submit(n1, committest.Write(1, 7))
		}
		c.epochs(1)
		saved := max(c.node(n5).peers.self().saved, c.node(n6).peers.self().saved)
		if stable := c.node(n1).peers.horizons[1].Stable; stable > saved {
			t.Fatalf("epoch %d counts as stable, but n5 and n6 have saved only epoch %d", stable, saved)
		}
	}
}
