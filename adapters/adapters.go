// Package adapters is the registry of the systems that nines can run. Each system has its own
// subpackage. The code that in-process systems share is in package replica, and the environments that
// they run in are under host.
//
// This package is an implementation detail of nines. Its API remains compatible.
package adapters

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/omnipaxos"
	"nines/adapters/paxos"
	"nines/adapters/paxoscommit"
	"nines/adapters/raft"
	"nines/adapters/replica/sim"
	"nines/adapters/server"
	"nines/adapters/single"
	"nines/adapters/threepc"
	"nines/adapters/twopc"
	"nines/bench"
	"nines/chaos"
	"nines/internal/existing/footprint"
	"nines/internal/load/sitefault"
	"nines/results"
)

// A System describes one system under test.
type System struct {
	Name  string
	About string // one-line description of the system
	// Aliases are other names of the system.
	Aliases []string
	// Nodes is the system's fixed cluster size, or 0 if the size is configurable.
	Nodes int
	// Resizable means that Nodes only replaces the default size of a scenario.
	Resizable bool
	// Caps are the faults that the system supports, provided that the host does too.
	Caps chaos.Caps
	// Latest is the ratio of the longest to the shortest randomized election timeout: 2 for the Raft
	// libraries, and 1 if timeouts are fixed. It is 0 if the range is configurable or the system has no
	// election timeout.
	Latest int
	// Points are the protocol points (failpoints) at which faults can be injected.
	Points   []string
	Settings []Setting
	// Asked lists the settings that apply to an existing cluster. The others configure servers that
	// nines starts. It is nil if the system cannot connect to an existing cluster.
	Asked []string
	// Footprint is the storage that the writes of nines take in an existing cluster.
	Footprint footprint.Cost
	// Prepare parses a complete set of settings; see Effective.
	Prepare func(settings map[string]string) (Prepared, error)
	// Lacks returns an error that names a missing prerequisite other than Program, and how to install
	// it. It is nil if there are no other prerequisites.
	Lacks func(settings map[string]string) error
	// Program is the binary of a real server. It is nil for in-process systems.
	Program *server.Program

	driver driver // set only for real servers
}

// A Setting is a configuration option of a system.
type Setting struct {
	Name, Default, About string
}

// Prepared is a system with its settings, ready to start.
type Prepared struct {
	Guarantees results.Guarantees
	// OfPower reports that the data loss allowed by Guarantees.Forgets requires a power loss. Under
	// other faults, all acknowledged writes must survive.
	OfPower bool
	// Fits returns an error if the system cannot run on that many nodes. It is nil if any number works.
	Fits func(nodes int) error
	// Owner returns the node that owns a key, from 0 to nodes-1, or with Shards the shard. It is nil unless the
	// system is sharded and its keys have fixed owners.
	Owner func(key uint64, nodes int) int
	// Shards divides the nodes of a cluster that nines starts. It is nil unless the shards are groups of nodes.
	Shards func(nodes []string) []results.Shard
	// Expect returns the theoretical cost of a committed transaction with n participants, if all write
	// and one of them coordinates. It is nil if the cost is unknown.
	Expect func(n int) results.Expected
	// Tolerate returns the failures that a cluster of n nodes should survive. It is nil if that is
	// unknown.
	Tolerate func(n int) results.Tolerance
	// Notices is the system's failure detection timeout for its leader, if that is not the scenario's
	// election timeout.
	Notices time.Duration
	// OwnTiming reports that the scenario's timing does not apply, and the system's own is unknown.
	OwnTiming bool
	// Synchronous reports that the system is correct only if messages and disks are never slow.
	Synchronous bool
	// Queues reports that the nodes can run on a single event loop; see [host.World].
	Queues bool
	// Start starts a cluster.
	Start func(inproc.Config) (bench.Cluster, error)
	// Simulate runs a negative control in the simulator, with its own load and faults. It is nil for
	// other systems.
	Simulate func() (results.Facts, sim.History, error)
}

// majorityDurability is the durability guarantee of systems that acknowledge a write once a majority has
// fsynced it.
const majorityDurability = "the kill of every node at once: answered when a majority has it on disk"

// strictSerializable is the isolation level of systems that apply transactions serially or use strict
// two-phase locking.
const strictSerializable = "strict-serializable"

// inProcessCaps are the faults that the in-process host supports.
const inProcessCaps = inproc.Caps | chaos.CanHostDown

// staticClusterCaps are the faults supported by systems without leadership transfer and membership
// changes.
const staticClusterCaps = inProcessCaps &^ (chaos.CanTransfer | chaos.CanMember)

// leaderlessCaps are the faults supported by systems without a leader.
const leaderlessCaps = staticClusterCaps &^ chaos.CanLead

// shardedCaps are the faults supported by sharded systems, which have no shared log.
const shardedCaps = leaderlessCaps &^ chaos.CanAppend

// serverCaps returns the faults of every real server that nines starts, if its host supports them.
func serverCaps() chaos.Caps { return server.Caps | server.OfMachines | sitefault.All() }

// Systems returns the in-process systems. See [Broken] for the negative controls, and [Servers] for the
// real servers.
func Systems() []System {
	return []System{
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
			Prepare: func(map[string]string) (Prepared, error) {
				p := inProcessWithout(clockCaps, single.Open, nil, results.Guarantees{
					Reads: "linearizable", Durability: "the kill of the node: answered when its disk has it", Replicated: true, Txns: strictSerializable,
				})
				p.Tolerate, p.Queues = unreplicatedTolerance, true
				return p, nil
			},
		},
		{
			Name:     "etcdraft",
			About:    "etcd's Raft library (go.etcd.io/raft/v3)",
			Caps:     inProcessCaps &^ chaos.CanPoint,
			Latest:   2,
			Settings: etcdSettings(),
			Prepare:  prepareEtcd,
		},
		{
			Name:     "hashiraft",
			About:    "HashiCorp's Raft library (github.com/hashicorp/raft)",
			Caps:     inProcessCaps &^ chaos.CanPoint &^ clockCaps,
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
			Prepare:  func(s map[string]string) (Prepared, error) { return preparePaxos(s, false) },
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
			Prepare:  func(s map[string]string) (Prepared, error) { return preparePaxos(s, true) },
		},
		{
			Name:     "raft",
			About:    "Raft as in the paper, for experiments on elections. The later additions of Raft libraries are off or absent",
			Caps:     inProcessCaps &^ chaos.CanMember,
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
	}
}

// Lookup finds a system by its name.
func Lookup(name string) (System, error) {
	var names []string
	for _, list := range []func() []System{Systems, Servers, ClientsOnly, Broken} {
		for _, s := range list() {
			if s.Name == name || slices.Contains(s.Aliases, name) {
				return s, nil
			}
			names = append(names, s.Name)
		}
	}
	return System{}, bench.UnknownName("system", name, names)
}

// Effective returns the given settings, with defaults filled in for the missing ones.
func (s System) Effective(given map[string]string) map[string]string {
	if len(s.Settings) == 0 {
		return nil
	}
	all := make(map[string]string)
	for _, set := range s.Settings {
		all[set.Name] = set.Default
	}
	for name, value := range given {
		all[name] = value
	}
	return all
}

// OfAsked returns the non-empty effective settings that apply to an existing cluster.
func (s System) OfAsked(effective map[string]string) map[string]string {
	all := make(map[string]string)
	for _, name := range s.Asked {
		if effective[name] != "" {
			all[name] = effective[name]
		}
	}
	return all
}

// Check validates settings for a cluster with the given number of nodes.
func (s System) Check(settings map[string]string, nodes int) error {
	var names []string
	for _, set := range s.Settings {
		names = append(names, set.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		switch {
		case len(names) == 0:
			return fmt.Errorf("setting %q: %s has no settings", name, s.Name)
		case !slices.Contains(names, name):
			return bench.UnknownName("setting", name, names)
		case settings["endpoints"] != "" && !slices.Contains(s.Asked, name):
			return fmt.Errorf("setting %q: cannot be changed on an existing cluster", name)
		case Lodged(settings) && !slices.Contains(s.Asked, name):
			return fmt.Errorf("setting %q: cannot be changed on existing pods", name)
		}
	}
	p, err := s.Prepare(s.Effective(settings))
	if err == nil && p.Fits != nil {
		err = p.Fits(nodes)
	}
	return err
}

// parseSetting parses the named setting and stores its value through the given pointer.
func parseSetting[T any](settings map[string]string, name string, into *T, parse func(string) (T, error)) error {
	v, err := parse(settings[name])
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	*into = v
	return nil
}

func parseBool(s string) (bool, error) {
	switch strings.ToLower(s) {
	case "true", "on", "yes":
		return true, nil
	case "false", "off", "no":
		return false, nil
	}
	return false, fmt.Errorf("%q: want true or false", s)
}
