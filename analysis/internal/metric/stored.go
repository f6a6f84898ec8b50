package metric

import (
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/internal/bounded"
	"nines/results"
)

// The columns of summary.csv that code refers to.
const (
	Dropped              ID = "dropped"
	Throughput           ID = "throughput_ops_s"
	Goodput              ID = "goodput_ops_s"
	ResponseP50          ID = "response_p50_ms"
	ResponseP99          ID = "response_p99_ms"
	ServiceP50           ID = "service_p50_ms"
	ServiceP99           ID = "service_p99_ms"
	LagP99               ID = "lag_p99_ms"
	SuccessRatio         ID = "success_ratio"
	IntervalAvailability ID = "interval_availability"
	UserUptime           ID = "user_uptime"
	Outages              ID = "gaps"
	TotalDowntime        ID = "gap_total_ms"
	LongestOutage        ID = "gap_max_ms"
	TotalSLOOutage       ID = "slo_outage_total_ms"
	TotalAppDowntime     ID = "app_gap_total_ms"
	CPUPerOp             ID = "cpu_us_per_op"
	MessagesPerOp        ID = "messages_per_op"
	BytesPerOp           ID = "bytes_per_op"
	SyncsPerOp           ID = "syncs_per_op"
	ServerCPUPerOp       ID = "server_cpu_us_per_op"
	ServerMemory         ID = "server_memory_mb"
	InDoubtMax           ID = "in_doubt_max_ms"
	InDoubtTxns          ID = "in_doubt_txns"
	writesLost           ID = "writes_lost"
	Worst100ms           ID = "worst_100ms_ratio"
	Worst1s              ID = "worst_1s_ratio"
	Worst10s             ID = "worst_10s_ratio"
)

// The fields of episodes.json that code refers to.
const (
	NewLeader           ID = "detect_ms"
	Downtime            ID = "out_ms"
	SLOOutage           ID = "out_slo_ms"
	ApplicationDowntime ID = "out_application_ms"
	FaultyNodeDowntime  ID = "out_hit_ms"
	OtherNodesDowntime  ID = "out_others_ms"
	OutageBeforeHealing ID = "on_inject_ms"
	OutageAfterHealing  ID = "on_heal_ms"
	NodesDownBefore     ID = "partial_inject_ms"
	NodesDownAfter      ID = "partial_heal_ms"
	Recovery            ID = "back95_ms"
	RecoveryAfterHeal   ID = "back95_heal_ms"
	GoodputShortfall    ID = "lost_ops"
	LastingLoss         ID = "lasting_share"
	InDoubt             ID = "in_doubt_ms"
	LeaderLossDetected  ID = "noticed_ms"
	FirstWrite          ID = "first_write_ms"
	AllNodesAvailable   ID = "all_serve_ms"
	MissedReads         ID = "missed_reads"
)

// columns are the [rowFields], with the functions that read them.
func columns() (all []Metric) {
	for _, m := range rowFields() {
		if m.ID == SuccessRatio {
			m = m.alsoDuringFaults(goodDuring)
		}
		if m.Trial == nil {
			m.Trial = m.readColumn
		}
		all = append(all, m)
	}
	return all
}

func (m Metric) readColumn(s *analysis.Summary) Sample {
	name := string(m.ID)
	row := analysis.Row(s)
	x := Sample{Value: bounded.Exact(row.Value(name)), Weak: slices.Contains(row.Weak, name)}
	if m.Aggregate == Pooled {
		x.Base = float64(max(1, s.Counts.Due))
	}
	x.Value = x.CensoredIf(m.Needs(AtomicCommit) && s.InDoubt.Censored)
	return m.withOutageBounds(x, s)
}

// unfinished reports whether an outage was still going on when the trial ended.
func unfinished(all *analysis.Outages) bool {
	return slices.ContainsFunc(all.List, func(o analysis.Outage) bool { return o.Censored })
}

// OutageTime is the total length of outages.
func OutageTime(o *analysis.Outages) Sample {
	if !o.Measured {
		return None()
	}
	x := Sample{Value: bounded.Observed(float64(o.Total), unfinished(o)), Resolution: float64(o.Resolution), Floor: floorOf(o)}
	if o.Shorter > 0 && o.NoiseFloor == 0 {
		x.Floor = 0 // outages below the detection threshold may add up to more than that threshold
	}
	return x.AsTotalOf(o, 0, math.Inf(1))
}

// measures are the [episodeFields], with the functions that read them.
func measures() (all []Metric) {
	for _, m := range episodeFields() {
		if m.Episode != nil {
			all = append(all, m)
			continue
		}
		m.Better = results.Less
		e, _ := episodes.FindMeasure(string(m.ID))
		m.Episode = func(x *Episode) Sample {
			b := e.Of(x.Observed)
			s := Observed(b.Value, b.Censored)
			s.Resolution, s.Floor = m.precision(x)
			if m.Stream == NoStream {
				return s
			}
			until := float64(x.Until)
			if m.ID == FirstWrite && s.Estimate > 0 { // later outages cannot change it
				until = float64(x.Start) + s.Estimate
			}
			return s.AsTotalOf(m.Stream.In(x.worstShard()), float64(x.Start), until)
		}
		all = append(all, m)
	}
	return all
}

// precision returns the resolution and the floor of an episode metric.
func (m Metric) precision(e *Episode) (resolution, floor float64) {
	outages := m.Stream.In(e.Trial)
	if m.Statistic == TotalLength {
		floor = floorOf(outages)
	}
	period := float64(e.Observed.Resolution)
	switch {
	case m.Needs(Leader):
		return float64(e.Observed.Asked), 0
	case m.Stream == RoutedRequests:
		return float64(outages.Resolution), floor
	case math.IsNaN(period), !m.Needs(Probes):
		return 0, 0
	case m.Stream.HasOneKind():
		return 2 * period, floor // reads and writes alternate
	}
	return period, floor
}

// ResponseQuantile is the quantile of a response time, whose histograms can be merged over trials, and otherwise 0.
func (m Metric) ResponseQuantile() float64 {
	if strings.HasPrefix(string(m.ID), "response_") {
		return m.Quantile
	}
	return 0
}
