package outage

import "time"

// A Cadence describes how often the probes of a stream are sent.
type Cadence struct {
	// Period is the time between two probes to the same node. While only one node is serving,
	// only one probe per period can succeed, so this is the resolution of the stream.
	Period time.Duration
	// Step is the longest time between two consecutive probes to any nodes.
	Step time.Duration
}

// A Schedule describes the probes of a cluster. Each node is probed once per period, and the
// nodes are evenly staggered. A node's probes alternate between writes and reads.
type Schedule struct {
	Period time.Duration
	Nodes  int
	// Sharded means that each node owns a shard. A node's probes then visit the shards in turn,
	// and each shard has its own streams.
	Sharded bool
}

// Shards is the number of shards: 1 for a replicated system.
func (s Schedule) Shards() int {
	if s.Sharded {
		return max(1, s.Nodes)
	}
	return 1
}

// Node is the cadence of the probes to one node.
func (s Schedule) Node() Cadence {
	period := s.Period * time.Duration(s.Shards())
	return Cadence{Period: period, Step: period}
}

// Cluster is the cadence of the probes to all nodes together.
func (s Schedule) Cluster() Cadence {
	period := s.Node().Period
	return Cadence{Period: period, Step: period / time.Duration(max(1, s.Nodes))}
}

// Kind is the cadence of the reads, or of the writes, to all nodes together. They are not evenly
// spaced, because all nodes may send one kind before any sends the other.
func (s Schedule) Kind() Cadence {
	period := s.Node().Period
	step := s.Period + s.Period/time.Duration(max(1, s.Nodes))
	if s.Shards() > 1 {
		step += period
	}
	return Cadence{Period: 2 * period, Step: step}
}
