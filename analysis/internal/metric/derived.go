package metric

import (
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/bench"
	"nines/internal/measurement/trialkind"
	"nines/results"
)

// The metrics that are derived from a summary.
const (
	Requests           ID = "requests"
	ErrorRate          ID = "error_rate"
	BaselineRequests   ID = "baseline_requests"
	BaselineErrorRate  ID = "baseline_error_rate"
	BaselineThroughput ID = "baseline_throughput_ops_s"
	WriteDowntime      ID = "write_downtime_ms"
	ReadDowntime       ID = "read_downtime_ms"
	ConnectDowntime    ID = "connect_downtime_ms"
	PartialOutage      ID = "partial_outage_ms"
	PartialOutageShare ID = "partial_outage_share"
	LostWrites         ID = "lost_writes"
	EquivalentDowntime ID = "equivalent_downtime_ms"
	Worst60s           ID = "worst_60s_ratio"
	LagP50             ID = "lag_p50_ms"
	ModeledUtilization ID = "modeled_cpu_utilization"
	InDoubtTotal       ID = "in_doubt_total_ms"
	LockedKeys         ID = "locked_key_seconds"
)

const (
	beforeFaults = ", in the steady state before the first fault"
	whileActive  = "; for a fault, while it was active"
	untilNext    = "; for a fault, from its injection to the next fault or the end of the trial"
)

// derived declares the metrics that every workload has, other than latencies and the fields of released types.
func derived() []Metric {
	type summary = analysis.Summary
	return []Metric{
		{ID: Requests, Unit: Count, Label: "requests", Aggregate: Sum,
			Group:      flaws.Record,
			Definition: "workload requests scheduled in the measured period",
			Trial:      func(s *summary) Sample { return Of(s.Counts.Due) }},
		{ID: ErrorRate, Unit: Ratio, Better: results.Less, Label: "error rate", Aggregate: Pooled, Tables: SpeedTable,
			HasBoundColumn: true,
			Group:          flaws.Errors,
			GoBench:        GoUnits{NoFaults: "failed-%"},
			Definition:     "fraction of the scheduled requests that were rejected, timed out or could not be sent" + whileActive,
			Trial:          func(s *summary) Sample { return ifLogged(s, errorsOfService(s, &s.Counts)) },
			Episode:        errorsDuring},

		{ID: BaselineRequests, Unit: Count, Label: "requests", Aggregate: Sum,
			Group:      flaws.Record,
			Definition: "workload requests scheduled" + beforeFaults,
			Trial:      func(s *summary) Sample { return Of(s.Steady.Response.N) }},
		{ID: BaselineErrorRate, Unit: Ratio, Better: results.Less, Label: "error rate", Aggregate: Pooled,
			Group:      flaws.Errors,
			GoBench:    GoUnits{Faults: "baseline-failed-%"},
			Definition: "fraction of the scheduled requests that failed" + beforeFaults,
			Trial:      func(s *summary) Sample { return ifLogged(s, Failures(&s.Steady.Response)) }},
		{ID: BaselineThroughput, Unit: PerSecond, Better: results.More, Label: "throughput",
			Group:      flaws.Throughput,
			Details:    []string{"baseline_ops_s"},
			GoBench:    GoUnits{Faults: "baseline-ops/s"},
			Definition: "successful requests per second" + beforeFaults,
			Trial:      func(s *summary) Sample { return Of(s.Steady.Rate.Mean) }},

		writeDowntime(),
		readDowntime(),
		writeSLOOutage(),
		{ID: ConnectDowntime, Unit: Milliseconds, Better: results.Less, Label: "new connections down",
			Join:       Added,
			Requires:   ExistingCluster,
			Group:      flaws.Downtime,
			Definition: "total time in which no node of an existing service served a new connection, in the periods that began while established connections worked",
			Trial:      connectDowntime},
		{ID: PartialOutage, Unit: Milliseconds, Better: results.Less, Label: "partial outage",
			Join:        Added,
			Accumulates: true, HasBoundColumn: true,
			Group:      flaws.SLO,
			Definition: "time outside full, write and read outages in which at least 10% of the requests failed or missed the deadline; 0 if it totals less than 0.5 s" + untilNext,
			Trial: func(s *summary) Sample {
				return partialOutage(s, 0, math.Inf(1)).length().WithUnobserved(s, 0, math.Inf(1))
			},
			Episode: func(e *Episode) Sample {
				from, to := float64(e.Start), float64(e.Until)
				return partialOutage(e.Trial, from, to).length().WithUnobserved(e.Trial, from, to)
			}},
		{ID: PartialOutageShare, Unit: Ratio, Better: results.Less, Label: "requests affected", Aggregate: Pooled, Missing: NotApplicable,
			During:     PartialOutage,
			Group:      flaws.SLO,
			Definition: "fraction of the requests that failed or missed the deadline during a partial outage",
			Trial:      func(s *summary) Sample { return partialOutage(s, 0, math.Inf(1)).share() },
			Episode:    func(e *Episode) Sample { return partialOutage(e.Trial, float64(e.Start), float64(e.Until)).share() }},

		{ID: EquivalentDowntime, Unit: Milliseconds, Better: results.Less, Label: "equivalent downtime", Tables: WindowTable,
			Join:       Added,
			Group:      flaws.SLO,
			Definition: "(1 - success ratio) × the measured period: the full outage that would have cost as many requests",
			Trial:      func(s *summary) Sample { return Of(s.Downtime) }},
		{ID: Worst60s, Unit: Ratio, Better: results.More, Label: "worst 60 s", Missing: TooFewSamples,
			Window:     time.Minute,
			Group:      flaws.SLO,
			Definition: "the lowest success ratio of any 60 s window",
			Trial:      func(s *summary) Sample { return Of(analysis.Row(s).Worst60s) }},
		{ID: LagP50, Unit: Milliseconds, Better: results.Less, Label: "p50 send lag",
			Join:       Percentile,
			Requires:   RealTime,
			Group:      flaws.Record,
			Definition: "median of how late the load generator sent an operation",
			Trial: func(s *summary) Sample {
				if s.Facts.Virtual || !trialkind.Of(&s.Facts).HasScheduledTimes() {
					return None()
				}
				return Of(s.Lag.P50)
			}},
		{ID: ModeledUtilization, Unit: Ratio, Better: results.Less, Label: "busiest modeled CPU",
			Join:       MeanByTime,
			Requires:   CPUModel,
			Group:      flaws.Cost,
			Definition: "with the model of CPU time, the fraction of the measured period in which the busiest node had work",
			Trial: func(s *summary) Sample {
				if all := s.Facts.CPUModel.Utilization(); all != nil {
					return Of(slices.Max(all))
				}
				return None()
			}},
		{ID: "service_p999_ms", Unit: Milliseconds, Better: results.Less, Label: "p99.9 service time", Missing: TooFewSamples,
			IgnoresOmitted: true,
			Group:          flaws.Tail, Quantile: 0.999, Bench: "p999-service-ms",
			Definition: "99.9th percentile of the time " + serviceTime,
			Trial: func(s *summary) Sample {
				return Sample{Value: bounded.Exact(float64(s.Service.P999)), Weak: s.Weak("service", 0.999)}
			}},
		{ID: "unobserved_ms", Unit: Milliseconds, Better: results.Less, Label: "unobserved time",
			Join:     Added,
			Requires: Probes,
			Group:    flaws.Record, Bench: "unobserved-ms", Details: []string{"gap_floor_ms"},
			Definition: "further downtime that the time in which the service was not observed may hide",
			Trial:      func(s *summary) Sample { return likeDowntime(s, Of(downtime.UnobservedIn(&s.Gaps, 0, number.Inf()))) }},
		{ID: "unfinished_outages", Unit: Count, Better: results.Less, Label: "unfinished outages",
			Requires: Probes,
			Group:    flaws.Record, Bench: "unfinished-outages",
			Definition: "full outages that had not ended when the measurement did",
			Trial:      func(s *summary) Sample { return likeDowntime(s, unfinishedOutages(&s.Gaps)) }},
		{ID: InDoubtTotal, Unit: Milliseconds, Better: results.Less, Label: "total time in doubt", Missing: NotApplicable, Tables: InDoubtTable,
			Join:       Added,
			Requires:   AtomicCommit,
			Bench:      "in-doubt-total-ms",
			Definition: "time in doubt, summed over all participants and transactions",
			Trial:      func(s *summary) Sample { return Observed(s.InDoubt.Total, s.InDoubt.Censored) }},
		{ID: LockedKeys, Unit: KeySeconds, Better: results.Less, Label: "locks held in doubt", Missing: NotApplicable, Tables: InDoubtTable,
			Join:       Added,
			Requires:   AtomicCommit,
			Definition: "keys locked by transactions in doubt, multiplied by how long they stayed locked",
			Trial:      func(s *summary) Sample { return Observed(s.InDoubt.Locks/1000, s.InDoubt.Censored) },
			Episode:    func(e *Episode) Sample { return Observed(e.InDoubt.Locks/1000, e.InDoubt.Censored) }},
	}
}

func ifProbed(s *analysis.Summary, x Sample) Sample {
	if !s.Gaps.Measured {
		return None()
	}
	return x
}

// Failures returns the error rate of the requests from which the response time quantiles were computed.
func Failures(all *analysis.Quantiles) Sample {
	switch {
	case all.Successful != nil:
		return Errors(&analysis.Counts{Due: all.N, OK: all.Successful.N})
	case math.IsInf(float64(all.Max), 1):
		return None()
	}
	return Errors(&analysis.Counts{Due: all.N, OK: all.N})
}

// Errors returns the fraction of the scheduled requests that did not succeed.
func Errors(c *analysis.Counts) Sample {
	if c == nil || c.Due == 0 {
		return None()
	}
	return share(c.Due-c.OK, c.Due)
}

// errorsOfService is like [Errors], but leaves out the requests to an existing service that nines did not finish. The
// bounds cover what may have become of them.
func errorsOfService(s *analysis.Summary, c *analysis.Counts) Sample {
	if c == nil || c.Due == c.Unfinished.Excused {
		return None()
	}
	requests := c.Due - c.Unfinished.Excused
	failed := requests - c.OK
	x := share(failed, requests)
	x.Lower = float64(failed-c.Unfinished.Inferred) / float64(requests+c.Unfinished.Doubtful)
	x.Upper = float64(failed+c.Unfinished.Doubtful) / float64(requests+c.Unfinished.Doubtful)
	x.Doubt = doubtOf(c)
	return x
}

// Unfinished is the Doubt of errors whose bounds cover requests that nines did not finish.
const Unfinished = "unfinished"

func doubtOf(c *analysis.Counts) string {
	if c.Unfinished.Inferred+c.Unfinished.Doubtful > 0 {
		return Unfinished
	}
	return ""
}

// ifLogged adds the bounds of a request log to an error rate. If the log omits some failures, the rate is a lower
// bound, and unknown if the log has none. The upper bound takes failed checks for failures.
func ifLogged(s *analysis.Summary, x Sample) Sample {
	if s.Facts.OmitsFailures() {
		if !(x.Estimate > 0) {
			return None()
		}
		x.Value = x.CensoredIf(true)
		return x
	}
	if e := s.Facts.Elsewhere; e != nil && e.Log != nil && x.Base > 0 {
		failed := float64(e.Log.FailedChecks)
		x.Upper += (1 - x.Estimate) * failed / (x.Base + failed)
	}
	return x
}

func connectDowntime(s *analysis.Summary) Sample {
	if !trialkind.Of(&s.Facts).OnExistingCluster() {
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

// kindDowntime declares the downtime of reads or of writes. Their outages include the full outages, but not in a
// summary from an earlier release, so the full downtime is a lower bound.
func kindDowntime(id ID, kind bench.Kind, stream Stream, ofEpisode func(*Episode) analysis.Stretches) Metric {
	return Metric{ID: id, Unit: Milliseconds, Better: results.Less, Label: kind.String() + " downtime",
		Stream: stream, Statistic: TotalLength,
		Group:      flaws.Downtime,
		Details:    []string{kind.String() + "_gap_total_ms", kind.String() + "_gap_total_upper_ms"},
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

func lostWrites() Metric {
	return Metric{
		ID: LostWrites, Unit: Count, Better: results.Less, Label: "lost writes", Aggregate: Sum, Safety: true,
		Requires: UniqueWrites, HasBoundColumn: true,
		Group:      flaws.Record,
		GoBench:    GoUnits{Faults: "lost-writes/op"},
		Definition: "acknowledged writes that were missing at the end or on a new leader (data loss); counted only if probes write each key once, or an imported history has final reads",
		Trial:      func(s *analysis.Summary) Sample { return lost(s.Writes) },
		Episode:    func(e *Episode) Sample { return lostByFault(e.Writes) },
	}
}

// OfBaseline reports whether a metric covers only the time before the first fault.
func (id ID) OfBaseline() bool { return strings.HasPrefix(string(id), "baseline_") }
