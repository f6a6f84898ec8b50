package metric

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/bench"
	"nines/results"
)

// The metrics of outages that code refers to.
const (
	WriteDowntime      ID = "write_downtime_ms"
	ReadDowntime       ID = "read_downtime_ms"
	Downtime           ID = "full_downtime_ms"
	Outages            ID = "gaps"
	TotalDowntime      ID = "gap_total_ms"
	LongestOutage      ID = "gap_max_ms"
	SLOOutage          ID = "slo_outage_ms"
	WriteSLOOutage     ID = "write_slo_outage_ms"
	ConnectDowntime    ID = "connect_downtime_ms"
	PartialOutage      ID = "partial_outage_ms"
	PartialOutageShare ID = "partial_outage_share"
)

// outages declares the time in which a stream of requests failed.
func outages() []Metric {
	const (
		full = "no probe, or no request of the workload, succeeded"
		late = "the system was down, or no probe succeeded within the deadline"
	)
	return []Metric{
		writeDowntime(),
		readDowntime(),
		// A threshold on full_downtime applies to each injection, and one on gap_total to the sum over a trial.
		{ID: Downtime, Unit: Milliseconds, Better: results.Less, Group: flaws.Downtime, Stream: AllProbes, Statistic: TotalLength,
			Definition: "total time in which " + full + ", from the injection of a fault to the next fault or the end of the trial",
			Episode:    AllProbes.sinceInjection(func(e *Episode) Sample { return totalOf(e.Out) })},
		AllProbes.declare(TotalLength, Metric{ID: TotalDowntime, Label: "total downtime", Bench: "gap-total-ms",
			Definition: "total time in a whole trial in which " + full}),
		AllProbes.declare(LongestLength, Metric{ID: LongestOutage, Label: "longest outage", Bench: "gap-max-ms",
			Definition: "the longest period in which " + full}),
		AllProbes.declare(Number, Metric{ID: Outages, Label: "full outages",
			Definition: "number of full outages: periods in which " + full}),
		AllProbesInSLO.declare(TotalLength, Metric{ID: SLOOutage, Bench: "slo-outage-total-ms",
			Definition: "total time in which " + late + untilNext,
			Episode:    AllProbesInSLO.sinceInjection(func(e *Episode) Sample { return totalOf(e.OutSLO) })}),
		AllProbesInSLO.declare(LongestLength, Metric{ID: "longest_slo_outage_ms", Bench: "slo-outage-max-ms",
			Definition: "the longest period in which " + late}),
		writeSLOOutage(),
		{ID: ConnectDowntime, Unit: Milliseconds, Better: results.Less, Group: flaws.Downtime,
			Join:       Added,
			Requires:   ExistingCluster,
			Definition: "total time in which no node of an existing service served a new connection, in the periods that began while established connections worked",
			Trial:      connectDowntime},
		{ID: PartialOutage, Unit: Milliseconds, Better: results.Less, Group: flaws.SLO,
			Join:        Added,
			Accumulates: true, HasBoundColumn: true,
			Definition: "time outside full, write and read outages in which at least 10% of the requests failed or missed the deadline; 0 if it totals less than 0.5 s" + untilNext,
			Trial: func(s *summary) Sample {
				return partialOutage(s, 0, math.Inf(1)).length().WithUnobserved(s, 0, math.Inf(1))
			},
			Episode: func(e *Episode) Sample {
				from, to := float64(e.Start), float64(e.Until)
				return partialOutage(e.Trial, from, to).length().WithUnobserved(e.Trial, from, to)
			}},
		{ID: PartialOutageShare, Unit: Ratio, Better: results.Less, Group: flaws.SLO, Aggregate: Pooled, Missing: NotApplicable,
			During:     PartialOutage,
			Definition: "fraction of the requests that failed or missed the deadline during a partial outage",
			Trial:      func(s *summary) Sample { return partialOutage(s, 0, math.Inf(1)).share() },
			Episode:    func(e *Episode) Sample { return partialOutage(e.Trial, float64(e.Start), float64(e.Until)).share() }},
		{ID: "unobserved_ms", Unit: Milliseconds, Better: results.Less, Group: flaws.Record,
			Join:     Added,
			Requires: Probes, Bench: "unobserved-ms",
			Definition: "further downtime that the time in which the service was not observed may hide",
			Trial:      func(s *summary) Sample { return likeDowntime(s, Of(downtime.UnobservedIn(&s.Gaps, 0, number.Inf()))) }},
		{ID: "unfinished_outages", Unit: Count, Better: results.Less, Group: flaws.Record,
			Requires: Probes, Bench: "unfinished-outages",
			Definition: "full outages that had not ended when the measurement did",
			Trial:      func(s *summary) Sample { return likeDowntime(s, unfinishedOutages(&s.Gaps)) }},
	}
}

// declare completes a metric whose value in a trial is a statistic of the stream's outages.
func (st Stream) declare(statistic Statistic, m Metric) Metric {
	m.Stream, m.Statistic, m.Better = st, statistic, results.Less
	var read func(*analysis.Outages) Sample
	switch statistic {
	case TotalLength:
		m.Unit, m.Group = Milliseconds, flaws.Downtime
		read = func(o *analysis.Outages) Sample { return lengthIn(o, o.Total).AsTotalOf(o, 0, math.Inf(1)) }
	case LongestLength:
		m.Unit, m.Group = Milliseconds, flaws.Duration
		read = func(o *analysis.Outages) Sample { return lengthIn(o, o.Max).AsLongestOf(o) }
	case Number:
		m.Unit, m.Group = Count, flaws.OutageCount
		read = func(o *analysis.Outages) Sample { return Of(o.Count).AsCountOf(o) }
	}
	m.Trial = func(s *summary) Sample {
		if o := st.In(s); o.Measured {
			return read(o)
		}
		return None()
	}
	return m
}

// lengthIn returns the sample of a time that was taken from some outages. It is a lower bound if one of them was still
// going on when the trial ended.
func lengthIn(all *analysis.Outages, length analysis.MS) Sample {
	x := Observed(length, slices.ContainsFunc(all.List, func(o analysis.Outage) bool { return o.Censored }))
	x.Resolution, x.Floor = float64(all.Resolution), floorOf(all)
	return x
}

// OutageTime is the total length of outages.
func OutageTime(o *analysis.Outages) Sample {
	if !o.Measured {
		return None()
	}
	x := lengthIn(o, o.Total)
	if o.Shorter > 0 && o.NoiseFloor == 0 {
		x.Floor = 0 // outages below the detection threshold may add up to more than that threshold
	}
	return x.AsTotalOf(o, 0, math.Inf(1))
}

func totalOf(s analysis.Stretches) Sample { return Observed(s.Total, s.Censored) }

// sinceInjection gives the total length of the stream's outages in an episode its bounds and its floor.
func (st Stream) sinceInjection(read func(*Episode) Sample) func(*Episode) Sample {
	return func(e *Episode) Sample {
		x := read(e)
		x.Floor = floorOf(st.In(e.Trial))
		return st.measuredIn(e, x, e.Until)
	}
}

// measuredIn gives a time the measurement error of the stream's outages from the injection until a later instant.
func (st Stream) measuredIn(e *Episode, x Sample, until analysis.MS) Sample {
	switch {
	case st == RoutedRequests:
		x.Resolution = float64(st.In(e.Trial).Resolution)
	case st.HasOneKind():
		x.Resolution = 2 * e.probePeriod() // reads and writes alternate
	default:
		x.Resolution = e.probePeriod()
	}
	all := st.In(e.worstShard())
	x = x.AsTotalOf(all, float64(e.Start), float64(until))
	// An outage that starts just before the next fault counts for that one, but this one may have caused it.
	if until == e.Until && !x.Censored {
		x.Upper += float64(downtime.ElapsedAt(all, until))
	}
	return x
}

// probePeriod is the resolution of the trial's outages, or 0 without probes.
func (e *Episode) probePeriod() float64 {
	if !e.Trial.Gaps.Measured {
		return 0
	}
	return float64(e.Trial.Gaps.Resolution)
}

func connectDowntime(s *analysis.Summary) Sample {
	if !results.KindOf(&s.Facts).OnExistingCluster() {
		return None()
	}
	var x Sample
	var outages []bounded.Value
	for _, i := range s.Facts.Incidents {
		if i.Kind == results.NewConnectionsDown && i.Node == "" {
			within := 1000 * i.Within.Seconds()
			outages = append(outages, bounded.Observed(1000*i.Length().Seconds(), i.Ongoing).Widened(within, within))
			x.Resolution = max(x.Resolution, within)
		}
	}
	x.Value = bounded.Sum(outages)
	return x.WithUnobserved(s, 0, math.Inf(1))
}

// kindDowntime declares the downtime of reads or of writes. Both are down in a full outage, which all probes
// together resolve more finely, so the full downtime is a lower bound.
func kindDowntime(id ID, kind bench.Kind, stream Stream, ofEpisode func(*Episode) analysis.Stretches) Metric {
	return Metric{ID: id, Unit: Milliseconds, Better: results.Less,
		Stream: stream, Statistic: TotalLength,
		Group:      flaws.Downtime,
		Definition: "total time in which no " + kind.String() + " succeeded on any node" + untilNext,
		Trial: func(s *analysis.Summary) Sample {
			if !stream.includesFullOutages(s) {
				return OutageTime(stream.In(s))
			}
			return OutageTime(stream.In(s)).AtLeast(OutageTime(&s.Gaps))
		},
		Episode: func(e *Episode) Sample {
			gaps, from, to := stream.In(e.Trial), float64(e.Start), float64(e.Until)
			x, out := OutageTime(gaps), ofEpisode(e)
			if !x.Present() {
				return x
			}
			x.Value = bounded.Observed(float64(out.Total), out.Censored)
			if !stream.includesFullOutages(e.Trial) {
				return x.AsTotalOf(gaps, from, to)
			}
			return x.AsTotalOf(gaps, from, to).AtLeast(Observed(e.Out.Total, e.Out.Censored).AsTotalOf(&e.Trial.Gaps, from, to))
		}}
}

func writeDowntime() Metric {
	m := kindDowntime(WriteDowntime, bench.Write, WriteProbes, func(e *Episode) analysis.Stretches { return e.OutWrites })
	m.GoBench.Faults = "write-downtime-sec"
	return m
}

func readDowntime() Metric {
	return kindDowntime(ReadDowntime, bench.Read, ReadProbes, func(e *Episode) analysis.Stretches { return e.OutReads })
}

func writeSLOOutage() Metric {
	down := writeDowntime()
	// The write downtime includes the full outages, which sparse write probes can miss.
	including := func(x, downtime Sample) Sample {
		if x.Estimate == 0 && downtime.Estimate > 0 {
			return x.AtLeast(downtime)
		}
		return x
	}
	return Metric{
		ID:         WriteSLOOutage,
		Stream:     WriteProbesInSLO,
		Statistic:  TotalLength,
		Unit:       Milliseconds,
		Better:     results.Less,
		Group:      flaws.Downtime,
		Definition: "total time in which no write succeeded within the deadline on any node, which includes the write downtime" + untilNext,
		Trial:      func(s *analysis.Summary) Sample { return including(OutageTime(writeSLOOutages(s)), down.Trial(s)) },
		Episode: func(e *Episode) Sample {
			all := writeSLOOutages(e.Trial)
			for _, k := range e.ByKind {
				if k.Kind == bench.Write.String() && all.Measured {
					x := OutageTime(all)
					x.Value = bounded.Observed(float64(k.OutSLO.Total), k.OutSLO.Censored)
					return including(x.AsTotalOf(all, float64(e.Start), float64(e.Until)), down.Episode(e))
				}
			}
			return None()
		},
	}
}

func writeSLOOutages(s *analysis.Summary) *analysis.Outages { return SLOOutagesOfKind(s, bench.Write) }
