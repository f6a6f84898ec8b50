package metric

import (
	"math"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/bench"
	"nines/internal/trialkind"
	"nines/results"
)

// The metrics that are derived from a summary.
const (
	Requests           ID = "requests"
	ErrorRate          ID = "error_rate"
	LatencyP50         ID = "latency_p50_ms"
	LatencyP90         ID = "latency_p90_ms"
	LatencyP99         ID = "latency_p99_ms"
	LatencyP999        ID = "latency_p999_ms"
	LatencyMax         ID = "latency_max_ms"
	BaselineRequests   ID = "baseline_requests"
	BaselineErrorRate  ID = "baseline_error_rate"
	BaselineThroughput ID = "baseline_throughput_ops_s"
	BaselineP50        ID = "baseline_latency_p50_ms"
	BaselineP99        ID = "baseline_latency_p99_ms"
	BaselineMax        ID = "baseline_latency_max_ms"
	WriteDowntime      ID = "write_downtime_ms"
	ReadDowntime       ID = "read_downtime_ms"
	ConnectDowntime    ID = "connect_downtime_ms"
	PartialOutage      ID = "partial_outage_ms"
	PartialOutageShare ID = "partial_outage_share"
	LostWrites         ID = "lost_writes"
	EquivalentDowntime ID = "equivalent_downtime_ms"
	Worst60s           ID = "worst_60s_ratio"
	LagP50             ID = "lag_p50_ms"
	InDoubtTotal       ID = "in_doubt_total_ms"
	LockedKeys         ID = "locked_key_seconds"
)

const (
	ofSuccessful = " of the successful requests, measured from the scheduled send time so that queueing counts"
	beforeFaults = ", in the steady state before the first fault"
	whileActive  = "; for a fault, while it was active"
	untilNext    = "; for a fault, from its injection to the next fault or the end of the trial"
)

// derived declares the metrics that every workload has, other than those of stored.go.
func derived() []Metric {
	type summary = analysis.Summary
	whole := func(s *summary) *analysis.Quantiles { return &s.Response }
	baseline := func(s *summary) *analysis.Quantiles { return &s.Steady.Response }
	latency := func(id ID, label string, q float64, period func(*summary) *analysis.Quantiles, definition string) Metric {
		omits := ErrorRate
		if id.OfBaseline() {
			omits = BaselineErrorRate
		}
		m := Metric{ID: id, Unit: Milliseconds, Better: results.Less, Label: label, Definition: definition, Missing: TooFewSamples,
			Omits: omits, Tail: 1 - q,
			Trial: func(s *summary) Sample {
				x := Latency(period(s), q)
				x.Weak = period(s) == &s.Response && s.Response.Successful == nil && s.Weak("response", q)
				return x
			}}
		if id.OfBaseline() {
			return m
		}
		return m.alsoDuringFaults(func(e *Episode) Sample { return latencyDuring(e, q) })
	}
	return []Metric{
		{ID: Requests, Unit: Count, Label: "requests", Aggregate: Sum,
			Definition: "workload requests scheduled in the measured period",
			Trial:      func(s *summary) Sample { return Of(s.Counts.Due) }},
		{ID: ErrorRate, Unit: Ratio, Better: results.Less, Label: "error rate", Aggregate: Pooled, Tables: SpeedTable,
			Definition: "fraction of the scheduled requests that were rejected, timed out or could not be sent" + whileActive,
			Trial:      func(s *summary) Sample { return ifLogged(s, errorsOfService(s, &s.Counts)) },
			Episode:    func(e *Episode) Sample { return ifLogged(e.Trial, errorsOfService(e.Trial, e.Requests)) }},
		latency(LatencyP50, "p50 latency", 0.5, whole, "median latency"+ofSuccessful).in(SpeedTable),
		latency(LatencyP90, "p90 latency", 0.9, whole, "90th percentile latency"+ofSuccessful),
		latency(LatencyP99, "p99 latency", 0.99, whole, "99th percentile latency"+ofSuccessful).in(SpeedTable),
		latency(LatencyP999, "p99.9 latency", 0.999, whole, "99.9th percentile latency"+ofSuccessful).in(SpeedTable),
		latency(LatencyMax, "max latency", 1, whole, "highest latency"+ofSuccessful).in(SpeedTable),

		{ID: BaselineRequests, Unit: Count, Label: "requests", Aggregate: Sum,
			Definition: "workload requests scheduled" + beforeFaults,
			Trial:      func(s *summary) Sample { return Of(s.Steady.Response.N) }},
		{ID: BaselineErrorRate, Unit: Ratio, Better: results.Less, Label: "error rate", Aggregate: Pooled,
			Definition: "fraction of the scheduled requests that failed" + beforeFaults,
			Trial:      func(s *summary) Sample { return ifLogged(s, Failures(&s.Steady.Response)) }},
		{ID: BaselineThroughput, Unit: PerSecond, Better: results.More, Label: "throughput",
			Definition: "successful requests per second" + beforeFaults,
			Trial:      func(s *summary) Sample { return Of(s.Steady.Rate.Mean) }},
		latency(BaselineP50, "p50 latency", 0.5, baseline, "median latency"+ofSuccessful+beforeFaults),
		latency(BaselineP99, "p99 latency", 0.99, baseline, "99th percentile latency"+ofSuccessful+beforeFaults),
		latency(BaselineMax, "max latency", 1, baseline, "highest latency"+ofSuccessful+beforeFaults),

		writeDowntime(),
		readDowntime(),
		{ID: ConnectDowntime, Unit: Milliseconds, Better: results.Less, Label: "new connections down",
			Definition: "total time in which no node of an existing service served a new connection, in the periods that began while established connections worked",
			Trial:      connectDowntime},
		{ID: PartialOutage, Unit: Milliseconds, Better: results.Less, Label: "partial outage",
			Definition: "time outside full, write and read outages in which at least 10% of the requests failed or missed the deadline; 0 if it totals less than 0.5 s" + untilNext,
			Trial: func(s *summary) Sample {
				return partialOutage(s, 0, math.Inf(1)).length().WithUnobserved(s, 0, math.Inf(1))
			},
			Episode: func(e *Episode) Sample {
				from, to := float64(e.Start), float64(e.Until)
				return partialOutage(e.Trial, from, to).length().WithUnobserved(e.Trial, from, to)
			}},
		{ID: PartialOutageShare, Unit: Ratio, Better: results.Less, Label: "requests affected", Aggregate: Pooled, Missing: NotApplicable,
			Definition: "fraction of the requests that failed or missed the deadline during a partial outage",
			Trial:      func(s *summary) Sample { return partialOutage(s, 0, math.Inf(1)).share() },
			Episode:    func(e *Episode) Sample { return partialOutage(e.Trial, float64(e.Start), float64(e.Until)).share() }},
		lostWrites(),

		{ID: EquivalentDowntime, Unit: Milliseconds, Better: results.Less, Label: "equivalent downtime", Tables: WindowTable,
			Definition: "(1 - success ratio) × the measured period: the full outage that would have cost as many requests",
			Trial:      func(s *summary) Sample { return Of(s.Downtime) }},
		{ID: Worst60s, Unit: Ratio, Better: results.More, Label: "worst 60 s", Missing: TooFewSamples,
			Definition: "the lowest success ratio of any 60 s window",
			Trial:      func(s *summary) Sample { return Of(analysis.Row(s).Worst60s) }},
		{ID: LagP50, Unit: Milliseconds, Better: results.Less, Label: "p50 send lag",
			Definition: "median of how late the load generator sent an operation",
			Trial: func(s *summary) Sample {
				if s.Facts.Virtual || !trialkind.Of(&s.Facts).HasScheduledTimes() {
					return None()
				}
				return Of(s.Lag.P50)
			}},
		{ID: InDoubtTotal, Unit: Milliseconds, Better: results.Less, Label: "total time in doubt", Missing: NotApplicable, Tables: InDoubtTable,
			Definition: "time in doubt, summed over all participants and transactions",
			Trial:      func(s *summary) Sample { return Observed(s.InDoubt.Total, s.InDoubt.Censored) }},
		{ID: LockedKeys, Unit: KeySeconds, Better: results.Less, Label: "locks held in doubt", Missing: NotApplicable, Tables: InDoubtTable,
			Definition: "keys locked by transactions in doubt, multiplied by how long they stayed locked",
			Trial:      func(s *summary) Sample { return Observed(s.InDoubt.Locks/1000, s.InDoubt.Censored) },
			Episode:    func(e *Episode) Sample { return Observed(e.InDoubt.Locks/1000, e.InDoubt.Censored) }},
	}
}

// Latency is a percentile of the successful requests: q is 0.5, 0.9, 0.99, 0.999 or 1.
func Latency(all *analysis.Quantiles, q float64) Sample {
	if all.Successful != nil {
		all = all.Successful
	}
	value, ok := map[float64]analysis.MS{0.5: all.P50, 0.9: all.P90, 0.99: all.P99, 0.999: all.P999, 1: all.Max}[q]
	if !ok || all.N == 0 || math.IsInf(float64(value), 1) { // infinite only in a summary.json that predates Successful
		return None()
	}
	return Of(value)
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

// errorsOfService is like [Errors], but leaves out the probes of an existing service for which nines had no
// connection.
func errorsOfService(s *analysis.Summary, c *analysis.Counts) Sample {
	if c != nil && trialkind.Of(&s.Facts).OnlyProbesService() {
		c = &analysis.Counts{Due: c.Due - c.Dropped, OK: c.OK}
	}
	return Errors(c)
}

// ifLogged adds the bounds of a request log to an error rate. If the log omits some failures, the rate is a lower
// bound, and unknown if the log has none. The upper bound takes the missing requests for failures.
func ifLogged(s *analysis.Summary, x Sample) Sample {
	if s.Facts.OmitsFailures() {
		if !(x.Estimate > 0) {
			return None()
		}
		x.Value = x.CensoredIf(true)
		return x
	}
	if e := s.Facts.Elsewhere; e != nil && e.Log != nil && x.Base > 0 {
		missing := float64(e.Log.Missing + e.Log.FailedChecks)
		x.Upper += (1 - x.Estimate) * missing / (x.Base + missing)
	}
	return x
}

// lost returns the number of lost writes, which is a lower bound if the fate of some writes is unknown.
func lost(w *analysis.Writes) Sample {
	if w == nil {
		return None()
	}
	count := bounded.Observed(float64(w.Lost), w.Unread > 0)
	count.Upper = float64(w.Lost + w.Unread)
	return Sample{Value: count, Base: float64(w.Acknowledged)}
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
func kindDowntime(id ID, kind bench.Kind, ofEpisode func(*Episode) analysis.Stretches) Metric {
	return Metric{ID: id, Unit: Milliseconds, Better: results.Less, Label: kind.String() + " downtime",
		Definition: "total time in which no " + kind.String() + " succeeded on any node" + untilNext,
		Trial: func(s *analysis.Summary) Sample {
			return OutageTime(OutagesOfKind(s, kind)).AtLeast(OutageTime(&s.Gaps))
		},
		Episode: func(e *Episode) Sample {
			gaps, from, to := OutagesOfKind(e.Trial, kind), float64(e.Start), float64(e.Until)
			x, out := OutageTime(gaps), ofEpisode(e)
			if !x.Present() {
				return x
			}
			x.Value = bounded.Observed(float64(out.Total), out.Censored)
			return x.AsTotalOf(gaps, from, to).AtLeast(Observed(e.Out.Total, e.Out.Censored).AsTotalOf(&e.Trial.Gaps, from, to))
		}}
}

func writeDowntime() Metric {
	return kindDowntime(WriteDowntime, bench.Write, func(e *Episode) analysis.Stretches { return e.OutWrites })
}

func readDowntime() Metric {
	return kindDowntime(ReadDowntime, bench.Read, func(e *Episode) analysis.Stretches { return e.OutReads })
}

func lostWrites() Metric {
	return Metric{
		ID: LostWrites, Unit: Count, Better: results.Less, Label: "lost writes", Aggregate: Sum,
		Definition: "acknowledged writes that were missing at the end or on a new leader (data loss); counted only if probes write each key once",
		Trial:      func(s *analysis.Summary) Sample { return lost(s.Writes) },
		Episode:    func(e *Episode) Sample { return lost(e.Writes) },
	}
}

// OfBaseline reports whether a metric covers only the time before the first fault.
func (id ID) OfBaseline() bool { return strings.HasPrefix(string(id), "baseline_") }
