package metric

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/flaws"
	"nines/bench"
	"nines/results/measure/shard"
)

// ofEachShard reports whether each shard has a value of the metric. The system's value is the highest of them.
func (m Metric) ofEachShard() bool { return m.Statistic != Indirect && m.Needs(Probes) }

// NeedsEveryShard reports whether the metric describes downtime, which may be longer on a shard that was not probed.
// The other metrics describe the requests that were sent, or the endpoints.
func (m Metric) NeedsEveryShard() bool {
	describesEndpoints := m.Needs(ExistingCluster)
	return slices.Contains(flaws.OutageGroups(), m.Group) && !m.Safety && !describesEndpoints
}

// Shards returns a summary for each shard of a trial, in which the outages are those of that shard alone. A system
// that is not sharded is its only shard.
func Shards(s *analysis.Summary) (all []*analysis.Summary) {
	if len(s.ByShard) == 0 {
		return []*analysis.Summary{s}
	}
	for i := range s.ByShard {
		all = append(all, trialOfShard(s, i))
	}
	return all
}

// Streams is like [Shards], but adds the system as a whole if its workload was down for longer than any shard. The
// system's downtime is that of the worst of them.
func Streams(s *analysis.Summary) []*analysis.Summary {
	all := Shards(s)
	for _, st := range []Stream{AllProbes, ReadProbes, WriteProbes} {
		own := st.In(s)
		asLong := func(shard *analysis.Summary) bool { return !(st.In(shard).Total < own.Total) }
		if !slices.ContainsFunc(all, asLong) {
			return append(all, withoutShards(s))
		}
	}
	return all
}

func withoutShards(s *analysis.Summary) *analysis.Summary {
	whole := *s
	whole.ByShard = nil
	return &whole
}

func trialOfShard(s *analysis.Summary, i int) *analysis.Summary {
	shard := &s.ByShard[i]
	own := *s
	own.ByShard = nil
	own.Facts.PartialView = "" // this shard was probed
	own.Gaps = shard.Gaps
	own.SLO = shard.SLO
	own.ByKind = slices.Clone(s.ByKind)
	for k := range own.ByKind {
		switch kind := &own.ByKind[k]; kind.Kind {
		case bench.Read.String():
			kind.Gaps = shard.Reads
		case bench.Write.String():
			kind.Gaps = shard.Writes
			kind.SLO = shard.WritesSLO
		}
	}
	return &own
}

// Shards is like the function [Shards], for an episode.
func (e *Episode) Shards() (all []*Episode) {
	if !e.hasShards() {
		return []*Episode{e}
	}
	for i := range e.ByShard {
		all = append(all, e.ofShard(i))
	}
	return all
}

// Streams is like the function [Streams], for an episode.
func (e *Episode) Streams() []*Episode {
	all := e.Shards()
	totals := func(x *Episode) []analysis.MS { return []analysis.MS{x.Out.Total, x.OutReads.Total, x.OutWrites.Total} }
	for i, own := range totals(e) {
		asLong := func(shard *Episode) bool { return !(totals(shard)[i] < own) }
		if !slices.ContainsFunc(all, asLong) {
			return append(all, &Episode{Episode: e.Episode, Trial: withoutShards(e.Trial)})
		}
	}
	return all
}

func (e *Episode) hasShards() bool {
	return len(e.ByShard) > 0 && len(e.ByShard) == len(e.Trial.ByShard)
}

func (e *Episode) ofShard(i int) *Episode {
	shard := &e.ByShard[i]
	episode := *e.Episode
	episode.ByShard = nil
	episode.Out = shard.Out
	episode.OutSLO = shard.OutSLO
	episode.OutReads = shard.OutReads
	episode.OutWrites = shard.OutWrites
	episode.ByKind = slices.Clone(e.ByKind)
	for k := range episode.ByKind {
		if kind := &episode.ByKind[k]; kind.Kind == bench.Write.String() {
			kind.OutSLO = shard.OutWritesSLO
		}
	}
	return &Episode{Episode: &episode, Trial: trialOfShard(e.Trial, i)}
}

// worstShard returns the outages of the trial for the shard that the episode cost most.
func (e *Episode) worstShard() *analysis.Summary {
	return slices.MaxFunc(e.Streams(), func(a, b *Episode) int { return cmp.Compare(a.AtWorst(), b.AtWorst()) }).Trial
}

// overShards returns a copy of the metric whose bounds hold for every shard. If the probes did not cover all shards,
// it has no upper bound.
func (m Metric) overShards() Metric {
	open := m.NeedsEveryShard()
	if read := m.Trial; read != nil {
		m.Trial = func(s *analysis.Summary) Sample {
			x := read(s)
			if len(s.ByShard) > 0 && m.ofEachShard() {
				x = x.withBoundsOf(Highest(Streams(s), read))
			}
			return x.unprobedIf(open && shard.DowntimeInDoubt(&s.Facts))
		}
	}
	if read := m.Episode; read != nil {
		m.Episode = func(e *Episode) Sample {
			x := read(e)
			if e.hasShards() && m.ofEachShard() {
				x = x.withBoundsOf(Highest(e.Streams(), read))
			}
			return x.unprobedIf(open && shard.DowntimeInDoubt(&e.Trial.Facts))
		}
	}
	return m
}

// unprobedIf removes the upper bound if partial is set.
func (x Sample) unprobedIf(partial bool) Sample {
	if partial && x.Present() {
		x.Value = x.CensoredIf(true)
		x.Unprobed = true
	}
	return x
}

// Highest returns the highest of the samples of some shards, with bounds that hold for all of them.
func Highest[T any](shards []T, read func(T) Sample) Sample {
	highest := None()
	for _, shard := range shards {
		x := read(shard)
		if !highest.Present() {
			highest = x
		}
		highest = highest.AtLeast(x)
		highest.Floor = max(highest.Floor, x.Floor)
	}
	return highest
}

// withBoundsOf returns another sample of the same value, but with this estimate.
func (x Sample) withBoundsOf(other Sample) Sample {
	if !x.Present() || !other.Present() {
		return x
	}
	other.Value = bounded.Value{
		Estimate: x.Estimate,
		Lower:    min(other.Lower, x.Estimate),
		Upper:    max(other.Upper, x.Estimate),
		Censored: other.Censored,
	}
	return other
}

// OfShard returns a copy of a metric that each shard has, which covers only the shard with the given name.
func (m Metric) OfShard(name string) Metric {
	index := func(s *analysis.Summary) int {
		return slices.IndexFunc(s.ByShard, func(shard analysis.ShardOut) bool { return shard.Name == name })
	}
	if read := m.Trial; read != nil {
		m.Trial = func(s *analysis.Summary) Sample {
			if i := index(s); i >= 0 {
				return read(trialOfShard(s, i))
			}
			return None()
		}
	}
	if read := m.Episode; read != nil {
		m.Episode = func(e *Episode) Sample {
			if i := index(e.Trial); i >= 0 && e.hasShards() {
				return read(e.ofShard(i))
			}
			return None()
		}
	}
	return m
}

// OfOtherShards returns a copy of a metric that each shard has, whose value in an episode is that of the second
// worst shard.
func (m Metric) OfOtherShards() Metric {
	read := m.Episode
	m.Trial = nil
	m.Missing = NotApplicable
	m.Episode = func(e *Episode) Sample {
		byValue := func(a, b *Episode) int { return cmp.Compare(read(b).Estimate, read(a).Estimate) }
		others := slices.SortedStableFunc(slices.Values(e.Shards()), byValue)[1:]
		return Highest(others, read).unprobedIf(shard.DowntimeInDoubt(&e.Trial.Facts))
	}
	return m
}
