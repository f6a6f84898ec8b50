package downtime

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// NodeOut holds the outages that the clients of one node saw.
type NodeOut struct {
	Node string  `json:"node"`
	Gaps Outages `json:"gaps"`
	SLO  Outages `json:"slo"`
}

// nodeOutages returns the streams of each node. It returns nil if one client routes the probes to their shards: only
// the status polls can then show that a node is down.
//
// If each node is a shard, a node has a stream for each. If the shards are groups, a failed probe usually means that
// its shard is down, so a node is down only while its probes to all shards fail and another node serves.
func (t *trial) nodeOutages(schedule outage.Schedule) [][]outages {
	if schedule.Routed {
		return nil
	}
	set := streamSet{
		cadence: schedule.Node(), groups: schedule.Nodes, shards: max(1, schedule.Shards), alternates: t.probesAlternate(),
		groupOf: func(s *bench.Sample) int { return int(s.Node) },
	}
	if !record.HasShardGroups(&t.Facts) {
		return t.measure(set)
	}
	set.shards = 1
	set.cadence.Step = schedule.Period // the period stays, because only one shard may be up
	nodes := t.measure(set)
	set.groups = 1
	set.groupOf = func(*bench.Sample) int { return 0 }
	whole := t.measure(set)[0][0]
	for _, streams := range nodes {
		o := &streams[0]
		o.gaps = o.gaps.beyond(whole.gaps, o.gaps.Threshold)
		o.slo = o.slo.beyond(whole.slo, o.gaps.Threshold)
	}
	return nodes
}

// beyond shortens each outage by those of the whole system with which it starts or ends, to within margin. It
// keeps those that are still longer than margin.
func (o Outages) beyond(whole Outages, margin number.MS) Outages {
	if !o.Measured {
		return o
	}
	var kept []Outage
	for _, x := range o.List {
		from, to := x.Start, x.Start+x.Length
		for _, w := range whole.List {
			if w.Start <= from+margin {
				from = max(from, w.Start+w.Length)
			}
		}
		for _, w := range slices.Backward(whole.List) {
			if w.Start+w.Length >= to-margin {
				to = min(to, w.Start)
			}
		}
		if to-from > margin {
			x.Lower = max(0, x.Lower-(x.Length-(to-from)))
			x.Start = from
			x.Length = to - from
			kept = append(kept, x)
		}
	}
	o.setList(kept)
	return o
}

func (p Probes) byNode(names []string) []NodeOut {
	var out []NodeOut
	for i, list := range p.nodes {
		o := worstOf(list)
		out = append(out, NodeOut{Node: names[i], Gaps: o.gaps, SLO: o.slo})
	}
	return out
}
