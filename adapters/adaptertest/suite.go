// Package adaptertest is the conformance suite that every system must pass before its measurements are
// meaningful. It tests what an adapter declares about its system. Everything runs on the in-process host
// with in-memory disks, and in virtual time unless the system holds a mutex while it waits.
//
// There are two kinds of system. In a replicated system, every node stores all keys, one node is the
// leader, and all nodes eventually apply the same commands. In a sharded system ([System.Partitioned]),
// each node stores some of the keys and coordinates the requests it receives. There is no leader and no
// log to catch up with, and a node's keys are unavailable while it is down. At the end, no node may hold
// a lock or be in doubt about a transaction. An operation may be rejected temporarily, and is then
// retried.
//
// A test of something that the system lacks is skipped, with the reason. That applies to transactions ([System.Txns]),
// snapshots, leadership transfer, membership changes and unsupported faults. A test that mixes network faults with
// others runs without them, and is then reported as skipped unless it has failed.
//
// Pass your declaration to [Of], and the result to [Run]. [LinkFaults] adds partial partitions.
package adaptertest

import (
	"runtime"
	"testing"

	"nines/adapters/replica"
	"nines/analysis/txn"
	"nines/chaos"
	"nines/internal/testenv"
)

// System describes the system under test. [Of] derives it from a declaration.
type System struct {
	Open replica.Open
	// Nodes is the cluster size, which is 1 for an unreplicated system.
	Nodes int
	// Stale is true if reads are local and may be stale. Histories are then not checked for
	// linearizability.
	Stale bool
	// Partitioned is true if the keys are sharded across the nodes.
	Partitioned bool
	// Txns is true if the system has transactions. They must be strictly serializable, unless the declaration that was
	// passed to [Of] has another level.
	Txns bool
	// Leaderless is true if every node of a replicated system proposes the requests it receives.
	Leaderless bool
	// Clock is the set of clock faults that the system tolerates. They may slow it down, but must not
	// cause consistency violations.
	Clock chaos.Caps
	// Synchronous is true if the system is correct only while messages arrive in time. Storms then kill
	// nodes, but inject no network or disk faults.
	Synchronous bool
	// Queues is true if the nodes can also run on a single event loop. The suite then runs a second time
	// in that mode, without the faults that the mode does not support.
	Queues bool

	// RealTime runs the suite in real time from the start, for a system that cannot run in virtual time.
	RealTime bool

	// Only [Of] sets these.
	unsupported chaos.Caps
	isolation   txn.Level
	ownFiles    bool
	replicas    int
	owner       func(key uint64, shards int) int

	majorityQuorum bool // a majority is both necessary and sufficient
	fitsFive       bool // the system runs on five nodes, whatever Nodes says

	queued bool
	clock  *clock
	effort testenv.Effort
}

// test is one test of the suite.
type test struct {
	name string
	need need
	run  func(*testing.T, *cluster)
}

// need selects the systems that a test applies to.
type need int

const (
	anySystem   need = iota
	peers            // replicated, with at least three nodes
	withLeader       // replicated, with at least three nodes and a leader
	replicated       // replicated, of any size
	peerDisks        // like peers, on Env.Disk
	shardDisks       // sharded, with at least three nodes, on Env.Disk
	peerCuts         // like peers, and a network partition can be injected
	shardCuts        // sharded, with at least three nodes, and a network partition can be injected
	peerLinks        // like peers, and must recover from a network partition
	leaderLinks      // like withLeader, and must recover from a network partition
)

// skipReason returns why a test does not apply to s, or "" if it does.
func (n need) skipReason(s System) string {
	mustRecover := n == peerLinks || n == leaderLinks
	cutsLinks := mustRecover || n == peerCuts || n == shardCuts
	switch {
	case n == anySystem:
	case s.ownFiles && (n == peerDisks || n == shardDisks):
		return "no disk fault can be injected into the system's own files"
	case s.Partitioned != (n == shardCuts || n == shardDisks):
		if s.Partitioned {
			return "applies only to replicated systems"
		}
		return "applies only to sharded systems"
	case n != replicated && s.Nodes < 3:
		return "needs at least three nodes"
	case (n == withLeader || n == leaderLinks) && s.Leaderless:
		return "applies only to systems with a leader"
	case mustRecover && s.Synchronous:
		return "the system assumes a synchronous network, so it need not recover from a partition"
	case cutsLinks && s.lacksLinkFaults():
		return noLinkFaults
	}
	return ""
}

const noLinkFaults = "the system does not support network faults"

// lacksLinkFaults reports whether the nodes have a network into which no fault can be injected.
func (s System) lacksLinkFaults() bool { return s.Nodes > 1 && s.unsupported&chaos.CanLink != 0 }

// skipIfIncomplete ends a test that has left out its network faults. The test still fails if another fault has shown a
// bug, but it does not pass.
func (s System) skipIfIncomplete(t *testing.T) {
	t.Helper()
	if s.lacksLinkFaults() {
		t.Skip(noLinkFaults + ", so only the other parts of this test ran")
	}
}

// TakeTurns sets GOMAXPROCS to 1. Goroutines in virtual time mostly hand off to each other, which takes
// about a third longer on several CPUs.
func TakeTurns() { runtime.GOMAXPROCS(1) }

// Run runs the suite on a system.
func Run(t *testing.T, s System) {
	s = s.withClock()
	runOn(t, s)
	if s.Queues && !s.clock.real.Load() && !testing.Short() { // the race detector has nothing to find on a single event loop
		s.queued = true
		t.Run("queued", func(queued *testing.T) {
			testenv.InheritEffort(queued, t)
			runOn(queued, s)
		})
	}
}

func runOn(t *testing.T, s System) {
	s.effort = testenv.EffortOf(t)
	runAll(t, s, []test{
		{"every node serves every operation", anySystem, everyNode},
		{"a history under faults is linearizable", anySystem, linearizable},
		{"acknowledged writes survive the " + s.killName() + " of every node", anySystem, durable},
		{"a retried command is applied once", replicated, once},
		{"a client that times out returns immediately", peerCuts, abandon},
		{"a client that times out leaves no locks behind", shardCuts, abandonSharded},
		{"a node that missed compacted entries comes back", peers, catchUp},
		{"an isolated node that missed compacted entries comes back", peerLinks, catchUpIsolated},
		{"operations wait for a leader", peers, waitsForLeader},
		{"nodes that may not forward reject with a hint", withLeader, reject},
		{"a failing disk stops its node only", peerDisks, brokenDisk},
		{"a node with a failing disk comes back", shardDisks, replacedDisk},
		{"leadership is transferred", withLeader, transferLeadership},
		{"membership changes under load", withLeader, changeMembers},
		{"members survive the " + s.killName() + " of every node", withLeader, membersSurvive},
	})
	larger := s
	if s.Nodes == 3 && s.fitsFive && s.majorityQuorum {
		larger.Nodes = 5
	}
	runAll(t, larger, []test{{"nodes restart after their logs were truncated", leaderLinks, restartAfterTruncation}})
	runStorms(t, "storms", s, registers)
	t.Run("node faults", func(t *testing.T) { testNodeFaults(t, s) })
	t.Run("transactions", func(t *testing.T) {
		if !s.Txns {
			t.Skip("the system declares no transactions, or only read-committed ones")
		}
		transactions(t, s)
	})
}

// killName names the fault of [cluster.kill].
func (s System) killName() string {
	if s.ownFiles {
		return "crash"
	}
	return "kill"
}

func runAll(t *testing.T, s System, tests []test) {
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if why := test.need.skipReason(s); why != "" {
				t.Skip(why)
			}
			skipped := false // package synctest does not pass a skip on
			s.clock.run(t, func(t *testing.T) {
				defer func() { skipped = t.Skipped() }()
				c := start(t, s, nil)
				defer c.stop()
				test.run(t, c)
			})
			if skipped {
				t.SkipNow()
			}
		})
	}
}
