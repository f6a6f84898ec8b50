// Package protocols lists the built-in systems that run inside the trial's process. Unlike the registry in package
// adapters, it imports no real server and none of their clients.
package protocols

import (
	"nines/adapters/omnipaxos"
	"nines/adapters/paxos"
	"nines/adapters/paxoscommit"
	"nines/adapters/raft"
	"nines/adapters/single"
	"nines/adapters/threepc"
	"nines/adapters/twopc"
	"nines/chaos"
	"nines/internal/run/setup"
	"nines/results"
)

// majorityDurability is the durability guarantee of systems that acknowledge a write once a majority has
// fsynced it.
const majorityDurability = "the kill of every node at once: answered when a majority has it on disk"

// StrictSerializable is the isolation level of systems that apply transactions serially or use strict
// two-phase locking.
const StrictSerializable = "strict-serializable"

// staticClusterCaps are the faults supported by systems without leadership transfer and membership
// changes.
const staticClusterCaps = setup.HostCaps &^ (chaos.CanTransfer | chaos.CanMember)

// leaderlessCaps are the faults supported by systems without a leader.
const leaderlessCaps = staticClusterCaps &^ chaos.CanLead

// shardedCaps are the faults supported by sharded systems, which have no shared log.
const shardedCaps = leaderlessCaps &^ chaos.CanAppend

// All returns the correct systems and the negative controls.
func All() setup.Systems { return append(Correct(), Broken()...) }

// Correct returns the systems that have no planted bug.
func Correct() []setup.System {
	return []setup.System{
		{
			Name:     "null",
			About:    "A stub with configurable latency, for calibration",
			Settings: nullSettings(),
			Prepare:  prepareNull,
		},
		{
			Name:  "single",
			About: "One unreplicated node, as a baseline. It uses the same disk and state machine as the other in-process systems",
			Nodes: 1,
			Caps:  chaos.CanKill | chaos.CanDisk | chaos.CanCrash | chaos.CanStop | chaos.CanHostDown,
			Prepare: func(map[string]string) (setup.Prepared, error) {
				p := inProcessWithout(clockCaps, single.Open, nil, results.Guarantees{
					Reads: "linearizable", Durability: "the kill of the node: answered when its disk has it", Replicated: true, Txns: StrictSerializable,
				})
				p.Tolerate, p.Queues = unreplicatedTolerance, true
				return p, nil
			},
		},
		{
			Name:     "etcdraft",
			About:    "etcd's Raft library (go.etcd.io/raft/v3)",
			Caps:     setup.HostCaps &^ chaos.CanPoint,
			Latest:   2,
			Settings: etcdSettings(),
			Prepare:  prepareEtcd,

			LibraryDefaults: []string{"async=false"}, // as in the etcd server
		},
		{
			Name:     "hashiraft",
			About:    "HashiCorp's Raft library (github.com/hashicorp/raft)",
			Caps:     setup.HostCaps &^ chaos.CanPoint &^ clockCaps,
			Latest:   2,
			Settings: hashiSettings(),
			Prepare:  prepareHashi,
		},
		{
			Name:     "paxos",
			About:    "Multi-Paxos with a stable leader, batching and pipelining",
			Caps:     staticClusterCaps,
			Points:   paxos.Points(),
			Settings: paxosSettings(),
			Prepare:  func(s map[string]string) (setup.Prepared, error) { return preparePaxos(s, false) },
		},
		{
			Name:     "omnipaxos",
			About:    "Omni-Paxos, which tolerates partial network partitions. It stays available as long as one node reaches a majority (Ng, Haridi and Carbone, 2023)",
			Caps:     staticClusterCaps,
			Latest:   1,
			Points:   omnipaxos.Points(),
			Settings: omnipaxosSettings(),
			Prepare:  prepareOmnipaxos,
		},
		{
			Name:     "paxos-classic",
			About:    "Leaderless Paxos: every proposal runs both phases",
			Caps:     leaderlessCaps,
			Latest:   1,
			Points:   paxos.Points(),
			Settings: paxosSettings(),
			Prepare:  func(s map[string]string) (setup.Prepared, error) { return preparePaxos(s, true) },
		},
		{
			Name:     "raft",
			About:    "Raft as in the paper, for experiments on elections. The later additions of Raft libraries are off or absent",
			Caps:     setup.HostCaps &^ chaos.CanMember,
			Points:   raft.Points(),
			Settings: raftSettings(),
			Prepare:  prepareRaft,
		},
		{
			Name:     "2pc",
			About:    "Two-phase commit over sharded keys, with strict two-phase locking",
			Caps:     shardedCaps,
			Latest:   1,
			Points:   twopc.Points(),
			Settings: twopcSettings(),
			Prepare:  prepareTwopc,
		},
		{
			Name:    "3pc",
			About:   "Three-phase commit over sharded keys (Skeen, 1981). A crash does not block it, but a network partition can violate atomicity",
			Caps:    shardedCaps,
			Latest:  1,
			Points:  threepc.Points(),
			Prepare: prepareThreepc,
		},
		{
			Name:     "paxoscommit",
			About:    "Paxos Commit over sharded keys (Gray and Lamport, 2006). Each vote is replicated to 2f+1 acceptors",
			Caps:     shardedCaps,
			Latest:   1,
			Points:   paxoscommit.Points(),
			Settings: paxosCommitSettings(),
			Prepare:  preparePaxosCommit,
		},
		twopcRaft(),
	}
}
