package record

import (
	"slices"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// HasShardGroups reports whether a system's shards are groups of nodes, as opposed to one node each or none.
func HasShardGroups(f *results.Facts) bool { return len(f.Shards) > 0 }

// ReportsDoubt reports whether a trial's nodes take part in atomic commit, and report their time in doubt.
func ReportsDoubt(f *results.Facts) bool {
	if !HasShardGroups(f) {
		return f.Guarantees.Partitioned
	}
	return f.Txns && slices.ContainsFunc(f.Shards, func(s results.Shard) bool { return len(s.Nodes) > 0 })
}

// AddressedNodes returns the nodes that samples say something about. A routed request names a node, but does not
// go to it.
func (t *Trial) AddressedNodes() []string {
	if t.Facts.Routed {
		return nil
	}
	return t.Facts.Nodes
}

// SentTo reports whether an operation was addressed to the node with an index, which may be [bench.NoNode].
func (t *Trial) SentTo(s *bench.Sample, node int) bool {
	return int(t.Kind().NodeOf(s)) == node
}

// SentToAny reports whether an operation was addressed to one of the named nodes.
func (t *Trial) SentToAny(s *bench.Sample, names []string) bool {
	return slices.Contains(names, t.NodeName(t.Kind().NodeOf(s)))
}

// routed stands for the node of a routed request.
const routed = "routed"

// NodeNames returns the [Trial.NodeName] of each node.
func (t *Trial) NodeNames() []string {
	if t.Facts.Routed {
		return slices.Repeat([]string{routed}, len(t.Facts.Nodes))
	}
	return t.Facts.Nodes
}

// ShardOf returns the index of the shard that an operation went to, which is 0 if the system is not sharded. In a
// sharded system, only probes tell it.
func (t *Trial) ShardOf(s *bench.Sample) (index int, known bool) {
	if !t.Facts.Guarantees.Partitioned {
		return 0, true
	}
	return shard.OfProbe(s.Key), t.IsProbe(s)
}

// leaderships returns the value of [Trial].Leaders.
func (t *Trial) leaderships() (all []*Leadership) {
	if !t.Facts.Guarantees.Partitioned {
		return []*Leadership{t.newLeadership(t.Facts.Nodes, t.Events)}
	}
	for _, s := range t.Facts.Shards {
		others := func(e bench.Event) bool { return !slices.Contains(s.Nodes, e.Node) }
		all = append(all, t.newLeadership(s.Nodes, slices.DeleteFunc(slices.Clone(t.Events), others)))
	}
	return all
}

// LeadersOf returns the leaders of the shard that an operation went to. There are none if that shard is unknown.
func (t *Trial) LeadersOf(s *bench.Sample) *Leadership {
	if i, known := t.ShardOf(s); known && i < len(t.Leaders) {
		return t.Leaders[i]
	}
	return new(Leadership)
}

// MayHit reports whether a fault on some nodes can have disturbed a shard: one of them is in the shard, or none is in
// any shard, as for the annotation of a watch.
func (t *Trial) MayHit(nodes []string, index int) bool {
	elsewhere := false
	for _, node := range nodes {
		of := shard.OfNode(t.Facts.Shards, node)
		if of == index {
			return true
		}
		elsewhere = elsewhere || of >= 0
	}
	return !elsewhere
}
