package percolator

import (
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/bench"
	"nines/testbed/support/committest"
)

func TestReadWaitsForTheLockOfACommittedTransaction(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*finish]
	c.Execute(n1, writeBoth(2))
	c.Submit(n4, readBoth())
	c.WantNoReply()
	c.Heal()
	c.wantRead(2, 2)
}

func TestReadIgnoresALockThatIsNewerThanItsSnapshot(t *testing.T) {
	c := newCluster(t)
	c.Held = func(from, to int, m any) bool { return requests[*get](from, to, m) || requests[*finish](from, to, m) }
	c.Submit(n1, readBoth())
	c.Execute(n1, writeBoth(2))
	c.Held = requests[*finish]
	c.Settle()
	c.wantRead(1, 1)
}

func TestConflictIsRetriedOnANewSnapshot(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*prewrite]
	c.Submit(n1, committest.Transaction(bench.Add, 10, 0, 1))
	c.Execute(n4, committest.Write(1, 5))
	c.Heal(n1, n4)
	c.wantRead(1, 5)
	c.WantValue(n1, 0, 11)
	c.WantValue(n1, 1, 15)
}

func TestOneOfTwoTransactionsThatLockEachOtherOutCommits(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*prewrite]
	c.Submit(n1, writeBoth(2))
	c.Submit(n4, writeBoth(3))
	c.Heal() // no clock advances, so nothing is retried
	c.wantError(nil)
	c.wantBoth(n1, 3)
}

func TestRequestsBehindAStuckLockAreForgotten(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*finish]
	c.Execute(n1, writeBoth(2))
	c.Submit(n4, committest.Read(1))
	c.Run((raftshard.CallTimeout+1)*election, n4)
	c.wantError(bench.ErrRejected)
	if running := c.replicas[n4].leader.server.running; len(running) > 0 {
		t.Errorf("the shard still has the requests %v", running)
	}
}

func TestClientSeesOneAbortAfterAnElectionTimeoutOfRetries(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*finish]
	c.Execute(n1, writeBoth(2))
	fsyncs := c.Cost().Syncs
	c.Submit(n4, writeBoth(3))
	c.Run(election-heartbeat, n1, n4)
	c.WantNoReply()
	c.Run(heartbeat, n1, n4)
	c.wantError(bench.ErrAborted)
	if more := c.Cost().Syncs - fsyncs; more != 0 {
		t.Errorf("the refused prewrites took %d fsyncs", more)
	}
}

func TestRollbackRecordStopsALatePrewrite(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*prewrite]
	c.Submit(n1, writeBoth(2))
	c.Run(election, n1, n4)
	c.wantError(errPrewriteTimeout)
	c.Heal()
	c.wantLocks(n4, 0)
	c.wantBoth(n1, 1)
}

// A timestamp from n1 would be below the write, and shard 1 would serve the old version.
func TestDeposedOracleIssuesNoTimestamp(t *testing.T) {
	c := newCluster(t)
	c.Held = committest.CutFromShard
	c.Elect(n2)
	c.Execute(n4, committest.Write(1, 2))
	c.WantLeader(n1)
	oracle := c.replicas[n1].leader.server
	before := oracle.next
	c.Submit(n1, readBoth())
	c.Run(election, n1)
	c.WantNoReply()
	if oracle.next != before {
		t.Error("the deposed oracle issued a timestamp")
	}
	c.wantLocks(n4, 0)
	c.Submit(n4, readBoth())
	c.wantRead(1, 2)
}

func TestTransactionWaitsForTheOraclesFailover(t *testing.T) {
	c := newCluster(t)
	c.Crash(n1)
	c.WantValue(n4, 1, 1) // a point read needs no timestamp
	c.Submit(n4, writeBoth(2))
	c.Run(2*election, n4)
	c.Elect(n2)
	c.wantError(nil)
	c.wantBoth(n2, 2)
}

func TestInvalidOperationIsRejected(t *testing.T) {
	c := newCluster(t)
	for _, op := range []bench.Op{committest.Transaction(bench.Scan, 1, 0), committest.Write(0, bench.IdleValue), {Kind: bench.Pop}} {
		c.Submit(n1, op)
		c.wantError(bench.ErrRejected)
	}
}
