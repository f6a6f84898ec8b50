package downtime

import (
	"sort"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
)

// probedNodes says how each node served its probes. It has no nodes if a request does not go to the node that it names.
type probedNodes struct {
	nodes, shards int
	series        map[seriesKey]*probeSeries
}

type seriesKey struct {
	node, shard int
	write       bool
}

// A probeSeries has the probes of one kind from one node to one shard, in the order of their due times.
type probeSeries struct {
	due     []time.Duration
	latency []time.Duration // Never for a failure
	lowest  time.Duration
}

func (t *trial) probedNodes() probedNodes {
	if t.Facts.Routed || !t.Kind().LoadChoosesNodes() {
		return probedNodes{}
	}
	p := probedNodes{nodes: len(t.Facts.Nodes), shards: max(1, len(shard.Of(&t.Facts))), series: map[seriesKey]*probeSeries{}}
	for s := range t.Probes.All {
		owner, _ := t.ShardOf(s)
		key := seriesKey{node: int(s.Node), shard: owner, write: !record.ChangesNothing(s)}
		series := p.series[key]
		if series == nil {
			series = &probeSeries{lowest: bench.Never}
			p.series[key] = series
		}
		series.due = append(series.due, s.Due)
		series.latency = append(series.latency, s.Service())
		series.lowest = min(series.lowest, s.Service())
	}
	return p
}

// fellBehind reports whether a node failed or delayed its probes of one kind at some time, while another node did not.
// A request that it did not serve then says nothing about the system.
func (p probedNodes) fellBehind(node int, write bool, at time.Duration) bool {
	if node >= p.nodes {
		return false
	}
	own := p.delay(node, write, at)
	for other := 0; other < p.nodes && own > outage.ShortSilence; other++ {
		if p.delay(other, write, at) < own-outage.ShortSilence {
			return true
		}
	}
	return false
}

// delay returns by how much the slower of a node's probes before and after a time exceeded the lowest latency. It is
// Never if one of them failed. A node is as good as the shard that it reaches best.
func (p probedNodes) delay(node int, write bool, at time.Duration) time.Duration {
	least := bench.Never
	for owner := range p.shards {
		s := p.series[seriesKey{node: node, shard: owner, write: write}]
		if s == nil {
			continue
		}
		next := sort.Search(len(s.due), func(i int) bool { return s.due[i] > at })
		slower := max(s.latency[max(0, next-1)], s.latency[min(next, len(s.due)-1)])
		if slower != bench.Never {
			least = min(least, slower-s.lowest)
		}
	}
	return least
}
