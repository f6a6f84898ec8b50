// Package shard describes how a system divides its keys among groups of nodes, for the recording side and the
// analysis alike.
//
// Each shard is probed with keys of its own, and a probe's key says which shard it was sent to. If a key moves to
// another shard, the probes choose a new one. The nodes of a shard report the leader and the term of that shard.
//
// This package is an implementation detail of nines.
package shard

import (
	"slices"
	"strconv"

	"nines/results"
	"nines/results/measure/outage"
)

// A Map says which shard owns each key at one time. It is immutable.
type Map struct {
	// Shards has the same length and order in every map of a cluster. It is empty if the cluster is sharded,
	// but its shards are unknown.
	Shards []results.Shard
	// Owner returns the index of the shard that owns a key, or -1 if none of them does.
	Owner func(key uint64) int
	// Spared reports whether a key is still served although other keys of its shard are not. Probes avoid such a
	// key, because it would hide that outage. Spared may be nil.
	Spared func(key uint64) bool
	// Vacant lists shards that are known to own no keys. A futile search for one would delay the probes.
	Vacant []int
	// Routed means that requests take the same way to a shard whichever node a session was opened with, as with
	// the client of a Redis Cluster. Probes then say nothing about single nodes.
	Routed bool
	// SeparatePools means that each shard has its own connections, so one that hangs cannot take those of another.
	SeparatePools bool
	// PartialView says why the probes cannot cover every shard, or is "" if they can.
	PartialView string
}

// A Mapper is a cluster, a server or a client that may be sharded.
type Mapper interface {
	// ShardMap returns the latest known map without blocking, or nil if the system is not sharded. It returns
	// the same pointer until the map changes. A cluster that nines starts has a map once it has started, and an
	// existing one once a node has responded to a status request. Once a map has a partial view, so have all later ones.
	ShardMap() *Map
}

// MapOf returns the latest map of a cluster that is a [Mapper], and otherwise nil. For a client, use server.FuncsOf.
func MapOf(v any) *Map {
	if m, ok := v.(Mapper); ok {
		return m.ShardMap()
	}
	return nil
}

// Name returns the default name of the shard with the given index.
func Name(index int) string { return "s" + strconv.Itoa(index+1) }

// Record stores a map in a trial's facts. It does nothing if m is nil.
func Record(f *results.Facts, m *Map) {
	if m == nil {
		return
	}
	f.PartialView = m.PartialView
	f.Routed = m.Routed
	if len(m.Shards) == 0 {
		return
	}
	f.Shards = m.Shards
	f.Guarantees.Partitioned = true
	f.Guarantees.Replicated = false
}

// RecordLater is like [Record] for a map from after the probes began. Shards that were unknown then were not probed.
func RecordLater(f *results.Facts, m *Map) {
	switch {
	case m == nil:
	case m.PartialView != "":
		f.PartialView = m.PartialView
	case len(m.Shards) == 1: // every key belongs to it
		f.PartialView = ""
	case len(m.Shards) > len(f.Shards):
		f.PartialView = "the shards were found only after the probes had begun"
	}
}

// DowntimeInDoubt reports whether the downtime of a trial is only a lower bound, because of shards that were not probed.
func DowntimeInDoubt(f *results.Facts) bool { return f.PartialView != "" && !f.PartialViewAccepted }

// Of returns the shards of a trial, or nil if its system is not sharded. Unless the facts list them, each node of a
// sharded system is a shard.
func Of(f *results.Facts) []results.Shard {
	if len(f.Shards) > 0 || !f.Guarantees.Partitioned {
		return f.Shards
	}
	return OnePerNode(f.Nodes)
}

// OnePerNode returns the shards of a system in which each node is one.
func OnePerNode(nodes []string) []results.Shard {
	shards := make([]results.Shard, len(nodes))
	for i, node := range nodes {
		shards[i] = results.Shard{Name: node, Nodes: []string{node}}
	}
	return shards
}

// Consecutive divides the nodes, in their order, into shards of the given size.
func Consecutive(nodes []string, size int) (shards []results.Shard) {
	for group := range slices.Chunk(nodes, size) {
		shards = append(shards, results.Shard{Name: Name(len(shards)), Nodes: group})
	}
	return shards
}

// ReplicaSets returns the groups of nodes that share a log, and a leader unless the system is leaderless: the
// shards that have several nodes, or all nodes of a system that is not sharded.
func ReplicaSets(f *results.Facts) (sets [][]string) {
	if !f.Guarantees.Partitioned {
		return [][]string{f.Nodes}
	}
	for _, s := range f.Shards {
		if len(s.Nodes) > 1 {
			sets = append(sets, s.Nodes)
		}
	}
	return sets
}

// Replicates reports whether some nodes of a trial must end with the same data.
func Replicates(f *results.Facts) bool {
	return f.Guarantees.Replicated || f.Guarantees.Partitioned && len(ReplicaSets(f)) > 0
}

// OfNode returns the index of the shard that a node belongs to, or -1.
func OfNode(shards []results.Shard, node string) int {
	return slices.IndexFunc(shards, func(s results.Shard) bool { return slices.Contains(s.Nodes, node) })
}

// Schedule returns the schedule of a trial's probes.
func Schedule(f *results.Facts) outage.Schedule {
	return outage.Schedule{Period: f.Probe, Nodes: len(f.Nodes), Shards: len(Of(f)), Routed: f.Routed}
}

// ConsecutiveMap returns the map of the [Consecutive] shards, given the function that assigns a key to one of them.
func ConsecutiveMap(nodes []string, size int, owner func(key uint64, shards int) int) *Map {
	shards := Consecutive(nodes, size)
	return &Map{Shards: shards, Owner: func(key uint64) int { return owner(key, len(shards)) }}
}
