package metric

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// anyKind declares the metrics of the outages that a watch prints.
func anyKind() []Metric {
	const periods = "in which reads, writes or new connections were down"
	all := []Metric{
		{ID: "any_outages", Unit: Count, Group: flaws.OutageCount, Statistic: Number,
			Definition: "number of periods " + periods},
		{ID: "any_outage_total_ms", Unit: Milliseconds, Group: flaws.Downtime, Statistic: TotalLength,
			Definition: "total length of the periods " + periods},
		{ID: "any_outage_max_ms", Unit: Milliseconds, Group: flaws.Duration, Statistic: LongestLength,
			Definition: "the longest period " + periods},
	}
	for i := range all {
		m := &all[i]
		m.Better, m.Stream = results.Less, AnyKind
		m.Trial = func(s *analysis.Summary) Sample { return Highest(Streams(s), m.Statistic.ofAnyKind) }
	}
	return all
}

// ofAnyKind returns the statistic for one shard. The probes of each kind have their own floor and their own
// unobserved time, so the bounds are the widest that any of them gives.
func (st Statistic) ofAnyKind(s *analysis.Summary) Sample {
	joined := AnyKind.In(s)
	return Highest([]Stream{AllProbes, ReadProbes, WriteProbes}, func(kind Stream) Sample {
		o := *kind.In(s)
		if !o.Measured {
			return None()
		}
		o.List = joined.List
		if st == Number {
			return Of(joined.Count).AsCountOf(&analysis.Outages{Uncounted: Unobserved(&o)})
		}
		if st == TotalLength {
			return lengthIn(&o, joined.Total).AsTotalOf(&o, 0, math.Inf(1))
		}
		return lengthIn(&o, joined.Max).AsLongestOf(&o)
	})
}

// outagesOfAnyKind joins the outages of reads, writes and new connections where they overlap.
func outagesOfAnyKind(s *analysis.Summary) *analysis.Outages {
	parts := slices.Concat(s.Gaps.List, ReadProbes.In(s).List, WriteProbes.In(s).List, OutagesOfConnections(s).List)
	slices.SortFunc(parts, func(a, b analysis.Outage) int { return cmp.Compare(a.Start, b.Start) })
	all := s.Gaps
	all.List, all.Total, all.Max = nil, 0, 0
	for len(parts) > 0 {
		o := analysis.Outage{Start: parts[0].Start}
		var shorter, longer analysis.MS // the largest errors of its parts
		for first := true; len(parts) > 0 && (first || parts[0].Start < o.Start+o.Length); first = false {
			p := parts[0]
			less, more := downtime.ErrorIn(&analysis.Outages{List: parts[:1]}, 0, analysis.MS(math.Inf(1)))
			shorter, longer = max(shorter, less), max(longer, more)
			o.Length = max(o.Length, p.Start-o.Start+p.Length)
			o.Lower = max(o.Lower, p.Length-less)
			o.Censored = o.Censored || p.Censored
			o.PartlyUnobserved = o.PartlyUnobserved || p.PartlyUnobserved
			parts = parts[1:]
		}
		o.Lower, o.Upper = max(o.Lower, o.Length-shorter), o.Length+longer
		all.List = append(all.List, o)
		all.Total += o.Length
		all.Max = max(all.Max, o.Length)
	}
	all.Count = len(all.List)
	return &all
}

// OutagesOfConnections returns the periods in which no node of an existing service served a new connection.
func OutagesOfConnections(s *analysis.Summary) (all analysis.Outages) {
	for _, i := range s.Facts.Incidents {
		if i.Kind == results.NewConnectionsDown && i.Node == "" {
			length, within := analysis.MS(1000*i.Length().Seconds()), analysis.MS(1000*i.Within.Seconds())
			all.List = append(all.List, analysis.Outage{
				Start: analysis.MS(1000 * i.From.Seconds()), Length: length, Censored: i.Ongoing,
				Lower: max(0, length-within), Upper: length + within,
			})
			all.Resolution = max(all.Resolution, within)
		}
	}
	return all
}
