package adaptertest

import (
	"cmp"
	"testing"

	"nines/adapters/commit"
	"nines/adapters/system"
	"nines/analysis/txn"
	"nines/chaos"
)

// Of returns what the suite needs to know about a declared system with its default settings. For other settings, pass
// the result of [system.System.With]. Unless the declaration has a size, a cluster has three nodes or three shards.
func Of(t testing.TB, declaration system.System) System {
	t.Helper()
	d, err := declaration.With(nil)
	if err != nil {
		t.Fatalf("the declaration of system %q: %v", declaration.Name, err)
	}
	g := d.Guarantees
	isolation := txn.Level(g.Isolation)
	losesUpdates := isolation == txn.ReadCommitted // the transaction tests count them
	s := System{
		Open:        d.Open,
		Nodes:       cmp.Or(d.Nodes, 3*max(d.Replicas, 1)),
		Stale:       g.Reads == system.LocalReads || g.Reads == system.StaleLeaseReads,
		Partitioned: d.Sharded,
		Txns:        g.Isolation != system.NoTransactions && !losesUpdates,
		Leaderless:  d.Leaderless,
		Synchronous: g.Synchronous,
		Queues:      d.EventLoop,

		unsupported: d.Unsupported,
		isolation:   isolation,
		ownFiles:    d.OwnFiles,
		replicas:    d.Replicas,
		owner:       d.Owner,
	}
	s.majorityQuorum = d.Quorum.Elect == system.Majority && d.Quorum.Serve == system.Majority
	resizable := d.Nodes == 0 || d.Resizable
	s.fitsFive = resizable && (d.CheckNodes == nil || d.CheckNodes(5) == nil)
	if d.OwnFiles {
		s.unsupported |= chaos.OwnFilesLack
	}
	if s.owner == nil {
		s.owner = commit.Owner
	}
	if needsAccurateClocks := g.Synchronous || g.Reads == system.LeaseReads; !needsAccurateClocks {
		s.Clock = chaos.CanSkew | chaos.CanDrift
	}
	return s
}
