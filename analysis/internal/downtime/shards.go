package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/results"
	"nines/results/measure/shard"
)

// In a sharded system a key is available as long as its shard is, whatever the other shards do. All
// probes together would hide a dead shard behind the others. Each shard's probes are therefore a
// separate stream, and the cluster's metrics come from the worst shard.

// ShardOut holds the outages of one shard.
type ShardOut struct {
	Name   string   `json:"name"`
	Nodes  []string `json:"nodes,omitempty"`
	Gaps   Outages  `json:"gaps"` // no probe to the shard succeeded
	SLO    Outages  `json:"slo"`
	Reads  Outages  `json:"reads"`
	Writes Outages  `json:"writes"`

	WritesSLO Outages `json:"writes_slo"`
}

// EpShard is the downtime of one shard in an episode.
type EpShard struct {
	Name      string    `json:"name"`
	Out       Stretches `json:"out"`
	OutSLO    Stretches `json:"out_slo"`
	OutReads  Stretches `json:"out_reads"`
	OutWrites Stretches `json:"out_writes"`

	OutWritesSLO Stretches `json:"out_writes_slo"`
}

// ofShards returns the outages for results that tell the shards apart. Those of the workload belong to no single shard.
func (p Probes) ofShards() Probes {
	if p.alone != nil {
		return *p.alone
	}
	return p
}

// inEpisode returns the outages for the results of a fault. A shard's outage can have several of the workload in it,
// so those count only if they add to the downtime of the worst shard.
func (p Probes) inEpisode(f record.Span) Probes {
	alone := p.alone
	if alone == nil {
		return p
	}
	longer := func(own, withWorkload []outages) []outages {
		without, _, _ := downtimeOf(own, f)
		if with, _, _ := downtimeOf(withWorkload, f); nearestDuration(with.Total) > nearestDuration(without.Total) {
			return withWorkload
		}
		return own
	}
	p.cluster = longer(alone.cluster, p.cluster)
	p.reads = longer(alone.reads, p.reads)
	p.writes = longer(alone.writes, p.writes)
	return p
}

// shards returns the shards that have streams of their own.
func (p Probes) shards() []results.Shard {
	if record.UsesTraffic(&p.trial.Facts) {
		return nil
	}
	return shard.Of(&p.trial.Facts)
}

func (p Probes) byShard() (all []ShardOut) {
	for i, s := range p.shards() {
		all = append(all, ShardOut{
			Name:      s.Name,
			Nodes:     s.Nodes,
			Gaps:      p.cluster[i].gaps,
			SLO:       p.cluster[i].slo,
			Reads:     p.reads[i].gaps,
			Writes:    p.writes[i].gaps,
			WritesSLO: p.writes[i].slo,
		})
	}
	return all
}

func (p Probes) byShardDuring(f record.Span) (all []EpShard) {
	for i, s := range p.shards() {
		e := EpShard{Name: s.Name}
		e.Out, e.OutSLO, _ = downtimeOf(p.cluster[i:i+1], f)
		e.OutReads, _, _ = downtimeOf(p.reads[i:i+1], f)
		e.OutWrites, e.OutWritesSLO, _ = downtimeOf(p.writes[i:i+1], f)
		all = append(all, e)
	}
	return all
}

// ofSystem returns the outages of the shard with the most downtime. If the shards are groups of nodes, each of
// the totals is the highest of any shard.
func (p Probes) ofSystem(shards []outages) Stream {
	worst := worstOf(shards)
	s := Stream{Gaps: worst.gaps, SLO: worst.slo}
	if !record.HasShardGroups(&p.trial.Facts) {
		return s
	}
	for _, o := range shards {
		s.Gaps = worse(s.Gaps, o.gaps)
		s.SLO = worse(s.SLO, o.slo)
	}
	return s
}

// worse returns the outages with the higher total, but with the higher count and the longer maximum of both.
func worse(a, b Outages) Outages {
	if b.Total > a.Total {
		a, b = b, a
	}
	if b.Measured {
		a.Count = max(a.Count, b.Count)
		a.Max = max(a.Max, b.Max)
	}
	return a
}

// worstOf returns the stream with the most downtime.
func worstOf(list []outages) outages {
	return slices.MaxFunc(list, func(a, b outages) int {
		if a.gaps.Total != b.gaps.Total {
			return cmp.Compare(a.gaps.Total, b.gaps.Total)
		}
		return cmp.Compare(a.slo.Total, b.slo.Total)
	})
}

// window returns the longest outages of any shard.
func window(list []outages, from, to time.Duration) Window {
	worst := noWindow
	for i, o := range list {
		w := o.window(from, to)
		if i == 0 || w.Gap.Length > worst.Gap.Length {
			worst.Gap = w.Gap
		}
		if i == 0 || w.SLO.Length > worst.SLO.Length {
			worst.SLO = w.SLO
		}
	}
	return worst
}
