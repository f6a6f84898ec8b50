package twopcraft

import (
	"testing"

	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
)

func TestWriteWaitsForAMajority(t *testing.T) {
	c := newCluster(t)
	c.held = cutFromShard
	c.submit(n1, write(0, 7))
	c.run(electionTicks, n1)
	c.wantNoReply()
	c.heal(n1)
	if err := c.reply().Err; err != nil {
		t.Fatal(err)
	}
	c.wantValue(n1, 0, 7)
}

func TestReadNeedsNoFsync(t *testing.T) {
	c := newCluster(t)
	c.execute(n1, write(0, 7))
	before := c.Cost().Syncs
	c.wantValue(n1, 0, 7)
	if fsyncs := c.Cost().Syncs - before; fsyncs != 0 {
		t.Errorf("the read took %d fsyncs", fsyncs)
	}
}

// replaceN1 makes n2 the leader of shard 0, without n1 learning of it.
func (c *cluster) replaceN1() {
	c.t.Helper()
	c.held = cutFromShard
	c.elect(n2)
	c.wantLeader(n1)
}

func TestDeposedLeaderServesNoStaleRead(t *testing.T) {
	c := newCluster(t)
	c.execute(n1, write(0, 7))
	c.wantValue(n1, 0, 7) // this confirmation must not serve a later read
	c.replaceN1()
	c.execute(n2, write(0, 8))

	c.submit(n1, read(0))
	c.run(electionTicks, n1)
	c.wantNoReply()
	c.heal(n2)
	if r := c.reply(); r.Err != nil || r.Reply.Value != 8 {
		t.Errorf("read %d with the error %v, want 8 from the new leader", r.Reply.Value, r.Err)
	}
}

func TestDeposedLeaderCommitsNoReadOnlyTransaction(t *testing.T) {
	c := newCluster(t)
	c.replaceN1()
	c.execute(n2, write(0, 8))
	c.submit(n1, transaction(bench.Read, 0, 0))
	c.wantNoReply()
}

// The participant misses the decision and queries all replicas. The deposed leader has never seen the transaction.
func TestDeposedLeaderDoesNotAbortItsSuccessorsTransaction(t *testing.T) {
	c := newCluster(t)
	c.replaceN1()
	c.held = func(from, to int, body any) bool {
		prepared := c.Status(n4).InDoubt > 0
		return cutFromShard(from, to, body) || from == n2 && to == n4 && prepared
	}
	c.execute(n2, transaction(bench.Write, 7, 0, 1))
	c.run(electionTicks, n1, n4)
	if c.Status(n4).InDoubt != 1 {
		t.Error("the participant decided without its coordinator")
	}
	c.heal(n2, n4)
	c.wantValue(n2, 0, 7)
	c.wantValue(n4, 1, 7)
}

// A new entry would leave the successor behind, and the other replicas would refuse it their votes.
func TestPrepareDoesNotDefeatALeadershipTransfer(t *testing.T) {
	c := newCluster(t)
	c.held = func(from, to int, _ any) bool { return from == n4 && to == n5 }
	c.Do(&sim.Action{Kind: sim.Deliver, Node: n4, Message: step.Message{Peer: n4, Body: transferRequest{To: n5}}})
	c.submit(n1, transaction(bench.Write, 7, 0, 1))
	c.heal()
	c.wantLeader(n5)
}
