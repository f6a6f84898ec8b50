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
	// Shards is the number of shards, or 0. A node's probes visit them in turn, and each shard has its own streams.
	Shards int
	// Routed means that it does not matter to which node a probe is sent. One sender then sends the probes of
	// all nodes.
	Routed bool
}

// Senders returns the number of sequences of probes, and the time between two probes of one. Sender i sends to
// node i, and the senders are evenly staggered.
func (s Schedule) Senders() (count int, period time.Duration) {
	if s.Routed {
		return 1, s.Period / time.Duration(max(1, s.Nodes))
	}
	return s.Nodes, s.Period
}

// Node is the cadence of one sender's probes to one shard.
func (s Schedule) Node() Cadence {
	_, period := s.Senders()
	period *= time.Duration(max(1, s.Shards))
	return Cadence{Period: period, Step: period}
}

// Cluster is the cadence of all probes to one shard.
func (s Schedule) Cluster() Cadence {
	senders, _ := s.Senders()
	period := s.Node().Period
	return Cadence{Period: period, Step: period / time.Duration(max(1, senders))}
}

// Kind is the cadence of the reads, or of the writes, to one shard. They are not evenly
// spaced, because all senders may send one kind before any sends the other.
func (s Schedule) Kind() Cadence {
	senders, each := s.Senders()
	period := s.Node().Period
	step := each + each/time.Duration(max(1, senders))
	if s.Shards > 1 {
		step += period
	}
	if s.Routed {
		step = 2 * period
	}
	return Cadence{Period: 2 * period, Step: step}
}
