package percolator

import (
	"slices"
	"testing"
	"time"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/bench"
	"nines/testbed/support/committest"
)

// holdVoted stops a transaction of n4 between its prewrites and its commit timestamp.
func (c *cluster) holdVoted(op bench.Op) {
	c.T.Helper()
	c.Held = func(from, to int, m any) bool { return c.Status(n1).Locks > 0 && requests[*getTimestamps](from, to, m) }
	c.Submit(n4, op)
	c.wantLocks(n1, 1)
}

func TestUnreadLocksOfAReplacedCoordinatorAreRolledBack(t *testing.T) {
	c := newCluster(t)
	c.holdVoted(writeBoth(2))
	c.Held = isolated(n4)
	c.Elect(n5)
	c.wantLocks(n1, 0)
	c.wantLocks(n5, 0)
	c.wantBoth(n1, 1)
}

func TestUnreadLockIsRolledForward(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*finish]
	c.Execute(n4, writeBoth(2))
	c.Held = isolated(n4)
	c.Elect(n5)
	c.wantLocks(n1, 0)
	c.wantBoth(n1, 2)
}

func TestPausedCoordinatorCannotCommitAfterARollback(t *testing.T) {
	c := newCluster(t)
	c.holdVoted(writeBoth(2))
	c.Run(election-heartbeat, n1)
	c.wantLocks(n1, 1)
	c.Run(2*heartbeat, n1)
	c.wantError(errRolledBack)
	c.wantBoth(n1, 1)
}

func TestSlowTransactionKeepsItsSnapshot(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*get]
	c.Submit(n4, readBoth())
	c.overwrite(2, n1, n4)
	c.Heal()
	c.wantRead(1, 1)
}

func TestSilentCoordinatorRetriesACollectedSnapshot(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*get]
	c.Submit(n4, readBoth())
	c.overwrite(2, n1)
	c.Heal(n4)
	c.wantRead(2, 1)
}

func TestSafePointStopsAPrewriteWhoseRollbackRecordIsGone(t *testing.T) {
	s := newStore()
	(&finish{5, outcome{status: aborted}}).apply(s, 0)
	(&collect{safePoint: 6}).apply(s, 0)
	if r, _ := (&prewrite{start: 5}).apply(s, 0); r.status != tooOld || len(s.records) > 0 {
		t.Errorf("got the status %d with %d records, want tooOld with none", r.status, len(s.records))
	}
}

func TestCommitRecordIsKeptForALockedSecondary(t *testing.T) {
	c := newCluster(t)
	c.Held = requests[*finish]
	c.Execute(n1, writeBoth(2))
	for range 4 { // the coordinator gives up, and both safe points pass the transaction
		c.overwrite(2, n1, n4)
		(&collect{c.replicas[n1].store.safePoint, []timestamp{0, 0}}).apply(c.replicas[n4].store, 0)
	}
	c.wantLocks(n4, 1)
	c.Held = func(from, to int, m any) bool { return from == n1 && requests[*finish](from, to, m) }
	c.Settle()
	c.WantValue(n4, 1, 2)
}

// items counts everything in a replica that could grow with the number of transactions.
func (s *shard) items() int {
	n := len(s.store.records) + len(s.store.overwritten)
	for _, versions := range s.store.versions {
		n += len(versions)
	}
	if l := s.leader; l != nil {
		n += len(l.client.inOrder) + len(l.client.bySeq) + len(l.coordinator.active) + len(l.cleaner.resolving)
		n += len(l.server.running) + len(l.server.latches) + len(l.server.blocked) + len(l.server.unapplied)
	}
	return n
}

// transfers adds to two keys.
type transfers struct {
	keys [2]uint64
	next uint64
}

func (s *transfers) Next(op *bench.Op) bool {
	s.next++
	*op = committest.Transaction(bench.Add, s.next, 0, 1)
	for i, key := range s.keys {
		op.Txn.Micros[i].Key = key
	}
	return true
}

// With one replica, the node that is down is a whole shard.
func TestStateIsBoundedWhileANodeIsDown(t *testing.T) {
	for replicas, down := range map[int]sim.Target{1: "n3", 3: "n2"} {
		var v variant
		w := committest.World(1, v.machines(raftshard.Config{Replicas: replicas}))
		w.Nodes = 3 * replicas
		w.Serves = raftshard.Serves
		w.Tick = 5 * time.Millisecond
		w.Batch.SnapshotEvery = 50
		w.Network = sim.Network{}
		w.Duration = 20 * time.Second
		w.Clients = 1
		w.Source = func(int) bench.Source { return &transfers{keys: [2]uint64{keyOf(0, 0), keyOf(1, 0)}} }
		w.Faults = []sim.Fault{{At: time.Second, Do: sim.Kill, Whom: down}}
		most := 0
		w.Watch = func(string, bench.Status) {
			for _, s := range v.replicas {
				most = max(most, s.items())
			}
		}
		h, err := sim.Run(w)
		if err != nil {
			t.Fatal(err)
		}
		if commits := h.Points["decided"]; commits < 1000 || most > 60 {
			t.Errorf("%d replicas: one had %d items during %d commits, want at most 60 during 1000 or more", replicas, most, commits)
		}
		installed := slices.ContainsFunc(h.Events, func(e bench.Event) bool { return e.Kind == bench.EventInstalled })
		if replicas > 1 && !installed {
			t.Error("the node caught up without a snapshot, so the log was not compacted")
		}
	}
}
