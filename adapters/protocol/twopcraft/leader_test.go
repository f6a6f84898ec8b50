package twopcraft

import (
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/testbed/support/committest"
)

func TestWriteWaitsForAMajority(t *testing.T) {
	c := newCluster(t)
	c.Held = committest.CutFromShard
	c.Submit(n1, committest.Write(0, 7))
	c.Run(committest.ElectionTicks, n1)
	c.WantNoReply()
	c.Heal(n1)
	if err := c.Reply().Err; err != nil {
		t.Fatal(err)
	}
	c.WantValue(n1, 0, 7)
}

func TestReadNeedsNoFsync(t *testing.T) {
	c := newCluster(t)
	c.Execute(n1, committest.Write(0, 7))
	before := c.Cost().Syncs
	c.WantValue(n1, 0, 7)
	if fsyncs := c.Cost().Syncs - before; fsyncs != 0 {
		t.Errorf("the read took %d fsyncs", fsyncs)
	}
}

// replaceN1 makes n2 the leader of shard 0, without n1 learning of it.
func (c *cluster) replaceN1() {
	c.T.Helper()
	c.Held = committest.CutFromShard
	c.Elect(n2)
	c.WantLeader(n1)
}

func TestDeposedLeaderServesNoStaleRead(t *testing.T) {
	c := newCluster(t)
	c.Execute(n1, committest.Write(0, 7))
	c.WantValue(n1, 0, 7) // this confirmation must not serve a later read
	c.replaceN1()
	c.Execute(n2, committest.Write(0, 8))

	c.Submit(n1, committest.Read(0))
	c.Run(committest.ElectionTicks, n1)
	c.WantNoReply()
	c.Heal(n2)
	if r := c.Reply(); r.Err != nil || r.Reply.Value != 8 {
		t.Errorf("read %d with the error %v, want 8 from the new leader", r.Reply.Value, r.Err)
	}
}

func TestDeposedLeaderCommitsNoReadOnlyTransaction(t *testing.T) {
	c := newCluster(t)
	c.replaceN1()
	c.Execute(n2, committest.Write(0, 8))
	c.Submit(n1, committest.Transaction(bench.Read, 0, 0))
	c.WantNoReply()
}

// The participant misses the decision and queries all replicas. The deposed leader has never seen the transaction.
func TestDeposedLeaderDoesNotAbortItsSuccessorsTransaction(t *testing.T) {
	c := newCluster(t)
	c.replaceN1()
	c.Held = func(from, to int, body any) bool {
		prepared := c.Status(n4).InDoubt > 0
		return committest.CutFromShard(from, to, body) || from == n2 && to == n4 && prepared
	}
	c.Execute(n2, committest.Transaction(bench.Write, 7, 0, 1))
	c.Run(committest.ElectionTicks, n1, n4)
	if c.Status(n4).InDoubt != 1 {
		t.Error("the participant decided without its coordinator")
	}
	c.Heal(n2, n4)
	c.WantValue(n2, 0, 7)
	c.WantValue(n4, 1, 7)
}

// A new entry would leave the successor behind, and the other replicas would refuse it their votes.
func TestPrepareDoesNotDefeatALeadershipTransfer(t *testing.T) {
	c := newCluster(t)
	c.Held = func(from, to int, _ any) bool { return from == n4 && to == n5 }
	c.Do(&sim.Action{Kind: sim.Deliver, Node: n4, Message: step.Message{Peer: n4, Body: raftshard.TransferRequest{To: n5}}})
	c.Submit(n1, committest.Transaction(bench.Write, 7, 0, 1))
	c.Heal()
	c.WantLeader(n5)
}
