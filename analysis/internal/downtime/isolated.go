package downtime

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// isolations has, for each shard, the periods in which it served its own clients but most shards could not reach it.
// It is unavailable then, because transactions that span shards fail as if it had crashed.
type isolations [][]outage.Outage

// cover reports whether a shard was isolated for the whole of a probe.
func (all isolations) cover(shard int, s *bench.Sample) bool {
	return all != nil && slices.ContainsFunc(all[shard], func(o outage.Outage) bool { return o.From <= s.Due && s.Done < o.To })
}

// isolatedShards finds the isolations in the outages by node and shard. It returns nil unless each node is a shard,
// because only then does a probe go from one shard to another.
func (t *trial) isolatedShards(nodes [][]outages) isolations {
	if !t.Facts.Guarantees.Partitioned || record.HasShardGroups(&t.Facts) || len(nodes) == 0 {
		return nil
	}
	all := make(isolations, len(nodes))
	for shard := range all {
		var changes []number.MS
		for node, to := range nodes {
			for _, o := range slices.Concat(to[shard].gaps.List, to[node].gaps.List) {
				changes = append(changes, o.Start, o.Start+o.Length)
			}
		}
		slices.Sort(changes)
		for i := 1; i < len(changes); i++ {
			period := outage.Outage{From: number.Duration(changes[i-1]), To: number.Duration(changes[i])}
			if isIsolated(nodes, shard, period) {
				all[shard] = outage.Merge(all[shard], period)
			}
		}
	}
	return all
}

// isIsolated reports whether a shard was running in a period without changes, but was not reached by a majority of
// the running shards, including itself. A shard is running if it serves its own clients.
func isIsolated(nodes [][]outages, shard int, period outage.Outage) bool {
	reaches := func(from, to int) bool { return !nodes[from][to].gaps.covers(period.From + period.Length()/2) }
	var running, reaching int
	for node := range nodes {
		if !reaches(node, node) {
			continue
		}
		running++
		if reaches(node, shard) {
			reaching++
		}
	}
	return reaches(shard, shard) && 2*reaching <= running
}
