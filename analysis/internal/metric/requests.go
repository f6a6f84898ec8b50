package metric

import (
	"math"
	"time"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics of the workload's requests that code refers to.
const (
	Requests             ID = "requests"
	Dropped              ID = "dropped"
	Throughput           ID = "throughput_ops_s"
	Goodput              ID = "goodput_ops_s"
	ErrorRate            ID = "error_rate"
	BaselineRequests     ID = "baseline_requests"
	BaselineErrorRate    ID = "baseline_error_rate"
	BaselineThroughput   ID = "baseline_throughput_ops_s"
	ResponseP50          ID = "response_p50_ms"
	ResponseP99          ID = "response_p99_ms"
	ServiceP50           ID = "service_p50_ms"
	ServiceP99           ID = "service_p99_ms"
	LagP50               ID = "lag_p50_ms"
	LagP99               ID = "lag_p99_ms"
	SuccessRatio         ID = "success_ratio"
	IntervalAvailability ID = "interval_availability"
	UserUptime           ID = "user_uptime"
	EquivalentDowntime   ID = "equivalent_downtime_ms"
	Worst100ms           ID = "worst_100ms_ratio"
	Worst1s              ID = "worst_1s_ratio"
	Worst10s             ID = "worst_10s_ratio"
	Worst60s             ID = "worst_60s_ratio"
)

// requests declares how many requests there were, and how they ended.
func requests() []Metric {
	return []Metric{
		{ID: Requests, Unit: Count, Aggregate: Sum, Group: flaws.Record,
			Definition: "workload requests scheduled in the measured period",
			Trial:      func(s *summary) Sample { return Of(s.Counts.Due) }},
		{ID: "ok", Unit: Count, Better: results.More, Group: flaws.Throughput,
			Definition: "scheduled operations that succeeded",
			Trial:      func(s *summary) Sample { return Of(s.Counts.OK) }},
		{ID: "rejected", Unit: Count, Better: results.Less, Group: flaws.Errors,
			Definition: "scheduled operations that failed and certainly had no effect",
			Trial:      func(s *summary) Sample { return Of(s.Counts.Rejected) }},
		{ID: "unknown", Unit: Count, Better: results.Less, Group: flaws.Errors,
			Definition: "scheduled operations that failed or timed out and may have had an effect",
			Trial:      func(s *summary) Sample { return Of(s.Counts.Unknown) }},
		{ID: Dropped, Unit: Count, Better: results.Less, Group: flaws.Errors,
			Definition: "scheduled operations that were never sent, because no client session or connection was free",
			Trial:      func(s *summary) Sample { return Of(s.Counts.Dropped) }},
		{ID: Throughput, Unit: PerSecond, Better: results.More, Group: flaws.Throughput,
			Bench: "ops/s", GoBench: GoUnits{NoFaults: "ops/s"},
			Definition: "successful operations per second in the measured period",
			Trial:      func(s *summary) Sample { return Of(s.Throughput) }},
		{ID: Goodput, Unit: PerSecond, Better: results.More, Group: flaws.Throughput,
			Bench:      "good-ops/s",
			Definition: "operations per second that succeeded within the deadline (the latency SLO)",
			Trial:      func(s *summary) Sample { return Of(s.Goodput) }},
		{ID: ErrorRate, Unit: Ratio, Better: results.Less, Aggregate: Pooled, Group: flaws.Errors, Tables: SpeedTable,
			HasBoundColumn: true,
			GoBench:        GoUnits{NoFaults: "failed-%"},
			Definition:     "fraction of the scheduled requests that were rejected, timed out or could not be sent" + whileActive,
			Trial:          func(s *summary) Sample { return ifLogged(s, errorsOfService(s, &s.Counts)) },
			Episode:        errorsDuring},

		{ID: BaselineRequests, Unit: Count, Aggregate: Sum, Group: flaws.Record,
			Definition: "workload requests scheduled" + beforeFaults,
			Trial:      func(s *summary) Sample { return Of(s.Steady.Response.N) }},
		{ID: BaselineErrorRate, Unit: Ratio, Better: results.Less, Aggregate: Pooled, Group: flaws.Errors,
			GoBench:    GoUnits{Faults: "baseline-failed-%"},
			Definition: "fraction of the scheduled requests that failed" + beforeFaults,
			Trial:      func(s *summary) Sample { return ifLogged(s, Failures(&s.Steady.Response)) }},
		{ID: BaselineThroughput, Unit: PerSecond, Better: results.More, Group: flaws.Throughput,
			GoBench:    GoUnits{Faults: "baseline-ops/s"},
			Definition: "successful requests per second" + beforeFaults,
			Trial:      func(s *summary) Sample { return Of(s.Steady.Rate.Mean) }},
	}
}

// timesOfAllRequests declares the percentiles that, unlike the [latencies], cover the failed requests too.
func timesOfAllRequests() []Metric {
	response := func(p percentile, bench string) Metric {
		return p.ofAll("response", bench, "from the scheduled send time to success, over all scheduled operations")
	}
	service := func(p percentile, bench string) Metric {
		m := p.ofAll("service", bench, "from sending to success, over all sent operations")
		m.IgnoresOmitted = true
		return m
	}
	lag := func(p percentile) Metric {
		return Metric{ID: p.id("lag_"), Unit: Milliseconds, Better: results.Less, Group: flaws.Record,
			Join:       Percentile,
			Requires:   RealTime,
			Definition: p.words + " delay with which the load generator sent an operation",
			Trial: func(s *summary) Sample {
				if s.Facts.Virtual || !results.KindOf(&s.Facts).HasScheduledTimes() {
					return None()
				}
				return Of(quantile(&s.Lag, p.q))
			}}
	}
	p50, p99, p999 := percentileAt(0.5), percentileAt(0.99), percentileAt(0.999)
	return []Metric{
		response(p50, "p50-response-ms"), response(p99, "p99-response-ms"), response(p999, "p999-response-ms"), response(percentileAt(1), ""),
		service(p50, "p50-service-ms"), service(p99, "p99-service-ms"), service(p999, "p999-service-ms"),
		lag(p50), lag(p99),
	}
}

// ofAll declares a percentile of the response time or the service time.
func (p percentile) ofAll(kind, bench, period string) Metric {
	m := Metric{ID: p.id(kind + "_"), Unit: Milliseconds, Better: results.Less, Group: groupOfQuantile(p.q),
		Missing: TooFewSamples, Quantile: p.q, Bench: bench,
		Definition: p.words + " time " + period + "; a failed operation counts as inf"}
	m.Trial = func(s *summary) Sample {
		x := Of(quantile(m.quantilesIn(s), p.q))
		x.Weak = s.Weak(kind, p.q)
		return x
	}
	return m
}

// serviceLevels declares the metrics of the requests that met the deadline.
func serviceLevels() []Metric {
	worst := func(id ID, length time.Duration, window string) Metric {
		return Metric{ID: id, Unit: Ratio, Better: results.More, Group: flaws.SLO, Window: length, Missing: TooFewSamples,
			Definition: "the lowest success ratio of any " + window,
			Trial:      func(s *summary) Sample { return Of(WorstOver(s.Windows.Ops, length)) }}
	}
	good := Metric{ID: SuccessRatio, Unit: Ratio, Better: results.More, Group: flaws.SLO,
		Bench: "success-ratio", GoBench: GoUnits{NoFaults: "good-%", Faults: "overall-good-%"},
		Aggregate: Pooled, NeedsOpenLoop: true,
		Definition: "fraction of the scheduled operations that succeeded within the deadline (the latency SLO)",
		Trial: func(s *summary) Sample {
			x := Of(s.SuccessRatio)
			x.Base = float64(max(1, s.Counts.Due))
			return x
		}}
	return []Metric{
		good.alsoDuringFaults(goodDuring),
		{ID: IntervalAvailability, Unit: Ratio, Better: results.More, Group: flaws.SLO,
			Join:           MeanByTime,
			IgnoresOmitted: true,
			Definition:     "fraction of the time buckets with load in which the success ratio reached the SLO target",
			Trial:          func(s *summary) Sample { return Of(s.IntervalAvailability) }},
		{ID: UserUptime, Unit: Ratio, Better: results.More, Group: flaws.SLO,
			Join:           MeanByTime,
			IgnoresOmitted: true,
			Bench:          "user-uptime",
			Definition:     "fraction of users' active time that followed an operation within the deadline (Hauer et al., NSDI 2020)",
			Trial:          func(s *summary) Sample { return Of(s.UserUptime) }},
		{ID: EquivalentDowntime, Unit: Milliseconds, Better: results.Less, Group: flaws.SLO, Tables: WindowTable,
			Join:       Added,
			Definition: "(1 - success ratio) × the measured period: the full outage that would have cost as many requests",
			Trial:      func(s *summary) Sample { return Of(s.Downtime) }},
		worst(Worst100ms, 100*time.Millisecond, "100 ms window with load"),
		worst(Worst1s, time.Second, "1 s window"),
		worst(Worst10s, 10*time.Second, "10 s window"),
		worst(Worst60s, time.Minute, "60 s window"),
	}
}

// WorstOver returns the ratio of the worst window of a length, or NaN if there is none.
func WorstOver(list []availability.Worst, length time.Duration) float64 {
	w, ok := availability.WorstAt(list, length)
	if !ok {
		return math.NaN()
	}
	return w.Ratio
}
