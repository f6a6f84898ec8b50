package results

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// A Row is one trial in summary.csv. A percentile is +Inf, written as inf, if it falls among the failed
// operations. A metric that was not measured is NaN, written as an empty cell.
type Row struct {
	Trial, System  string
	Repeat, Nodes  int
	Host           string
	Valid          bool
	InvalidReasons []string
	Verdict        string

	Due, OK, Rejected, Unknown, Dropped uint64
	Throughput, Goodput                 float64 // ops/s

	ResponseP50, ResponseP99, ResponseP999, ResponseMax float64 // ms
	ServiceP50, ServiceP99, LagP99                      float64 // ms

	SuccessRatio, IntervalAvailability, UserUptime float64

	Gaps                                   int     // -1 if there were no probes
	GapTotal, GapMax                       float64 // ms
	SLOTotal, SLOMax                       float64 // ms
	CPU, Messages, Bytes, Syncs            float64 // per operation; CPU in µs
	Resolution                             float64 // ms
	Adapter, Reads, Durability, WhyVerdict string

	InDoubtMax  float64 // ms; NaN without atomic commit
	InDoubtTxns int     // -1 without atomic commit

	SuccessLo, SuccessHi          float64 // 95% confidence interval of SuccessRatio within the trial
	Worst100ms, Worst1s, Worst10s float64 // the lowest success ratio of any window of that length
	Warnings                      []string

	Time string // real, or virtual (simulated, and not a measure of speed)

	// Outages as seen by read probes and by write probes, in ms. They are NaN without probes.
	ReadGapTotal, ReadSLOTotal, WriteGapTotal, WriteSLOTotal float64

	Worst60s                                float64 // the lowest success ratio of any 60 s window
	WorstUser1s, WorstUser10s, WorstUser60s float64 // the lowest user-uptime, up / (up + down), of any such window

	Baseline float64 // successful operations per second before the first fault
	// Weak lists the percentile columns that are based on too few independent operations.
	Weak []string

	LeaderChanges int // -1 for a system without a leader

	// Resource usage of all server processes. It is NaN if the nodes run inside nines.
	ServerCPU, ServerMemory float64 // µs per operation, and MB

	// Outages as seen by the workload, in ms. They are NaN unless its clients use a route such as a
	// proxy.
	AppGapTotal, AppGapMax float64

	// Counts from probes that write each key once. They are -1 without such probes.
	WritesKept, WritesLost, ReadsMissed int

	StaleReads         int     // workload reads; -1 if the system declares linearizable reads
	StaleP50, StaleMax float64 // ms since the value read had been overwritten; NaN without stale reads

	// InvalidMetrics are the columns that a failed validity check could have changed.
	InvalidMetrics []string

	// Upper bounds of the downtimes, in ms, and the length below which a pause is not an outage.
	GapTotalUpper, GapMaxUpper, ReadGapTotalUpper, WriteGapTotalUpper, GapFloor float64

	WritesLostUpper int // WritesLost plus the writes whose fate is unknown; -1 if WritesLost is
}

// columns are the columns of summary.csv that have a field in [Row], in order. The list does not grow: a metric is
// declared in analysis/internal/metric.
var columns = []csvColumn{
	textColumn("trial", "the trial's directory under trials/", func(r *Row) string { return r.Trial }),
	textColumn("system", "the system's label", func(r *Row) string { return r.System }),
	numberColumn("repeat", "the repeat number, from 1", func(r *Row) float64 { return float64(r.Repeat) }),
	numberColumn("nodes", "number of nodes", func(r *Row) float64 { return float64(r.Nodes) }),
	textColumn("host", "where the nodes ran", func(r *Row) string { return r.Host }),
	textColumn("valid", "whether every validity check passed; if not, invalid_metrics lists the columns that cannot be relied on", func(r *Row) string { return strconv.FormatBool(r.Valid) }),
	textColumn("invalid_reasons", "the validity checks that failed, separated by semicolons", func(r *Row) string { return strings.Join(r.InvalidReasons, "; ") }),
	textColumn("verdict", "ok, illegal (a consistency violation), unknown (inconclusive, not a pass), or n/a (no guarantee to check)", func(r *Row) string { return r.Verdict }),
	numberColumn("due", "workload operations scheduled in the measured period", func(r *Row) float64 { return float64(r.Due) }),
	metricColumn("ok", func(r *Row) float64 { return float64(r.OK) }),
	metricColumn("rejected", func(r *Row) float64 { return float64(r.Rejected) }),
	metricColumn("unknown", func(r *Row) float64 { return float64(r.Unknown) }),
	metricColumn("dropped", func(r *Row) float64 { return float64(r.Dropped) }),
	metricColumn("throughput_ops_s", func(r *Row) float64 { return r.Throughput }),
	metricColumn("goodput_ops_s", func(r *Row) float64 { return r.Goodput }),
	metricColumn("response_p50_ms", func(r *Row) float64 { return r.ResponseP50 }),
	metricColumn("response_p99_ms", func(r *Row) float64 { return r.ResponseP99 }),
	metricColumn("response_p999_ms", func(r *Row) float64 { return r.ResponseP999 }),
	metricColumn("response_max_ms", func(r *Row) float64 { return r.ResponseMax }),
	metricColumn("service_p50_ms", func(r *Row) float64 { return r.ServiceP50 }),
	metricColumn("service_p99_ms", func(r *Row) float64 { return r.ServiceP99 }),
	metricColumn("lag_p99_ms", func(r *Row) float64 { return r.LagP99 }),
	metricColumn("success_ratio", func(r *Row) float64 { return r.SuccessRatio }),
	metricColumn("interval_availability", func(r *Row) float64 { return r.IntervalAvailability }),
	metricColumn("user_uptime", func(r *Row) float64 { return r.UserUptime }),
	metricColumn("gaps", func(r *Row) float64 { return optional(r.Gaps) }),
	metricColumn("gap_total_ms", func(r *Row) float64 { return r.GapTotal }),
	metricColumn("gap_max_ms", func(r *Row) float64 { return r.GapMax }),
	metricColumn("slo_outage_total_ms", func(r *Row) float64 { return r.SLOTotal }),
	metricColumn("slo_outage_max_ms", func(r *Row) float64 { return r.SLOMax }),
	metricColumn("cpu_us_per_op", func(r *Row) float64 { return r.CPU }),
	metricColumn("messages_per_op", func(r *Row) float64 { return r.Messages }),
	metricColumn("bytes_per_op", func(r *Row) float64 { return r.Bytes }),
	metricColumn("syncs_per_op", func(r *Row) float64 { return r.Syncs }),
	numberColumn("resolution_ms", "resolution of outage lengths: one probe period, or without probes what the spacing of the requests allows", func(r *Row) float64 { return r.Resolution }),
	textColumn("adapter", "the kind of system", func(r *Row) string { return r.Adapter }),
	textColumn("reads", "the declared read guarantee: linearizable, lease, local or none", func(r *Row) string { return r.Reads }),
	textColumn("durability", "the declared durability: what an acknowledged write survives", func(r *Row) string { return r.Durability }),
	textColumn("why_verdict", "the consistency checks that were not ok", func(r *Row) string { return r.WhyVerdict }),
	metricColumn("in_doubt_max_ms", func(r *Row) float64 { return r.InDoubtMax }),
	metricColumn("in_doubt_txns", func(r *Row) float64 { return optional(r.InDoubtTxns) }),
	textColumn("time", "real, or virtual: a simulation in which CPU time is free and throughput equals the offered load, unless modeled_cpu_utilization has a value", func(r *Row) string { return r.Time }),
	numberColumn("success_lo", "lower end of the success ratio's 95% confidence interval within the trial; it excludes variation between trials", func(r *Row) float64 { return r.SuccessLo }),
	numberColumn("success_hi", "upper end of the success ratio's 95% confidence interval within the trial", func(r *Row) float64 { return r.SuccessHi }),
	metricColumn("worst_100ms_ratio", func(r *Row) float64 { return r.Worst100ms }),
	metricColumn("worst_1s_ratio", func(r *Row) float64 { return r.Worst1s }),
	metricColumn("worst_10s_ratio", func(r *Row) float64 { return r.Worst10s }),
	textColumn("warnings", "the validity checks that passed with a warning, separated by semicolons", func(r *Row) string { return strings.Join(r.Warnings, "; ") }),
	numberColumn("read_gap_total_ms", "total time in which no read probe, or no read of the workload, succeeded; the resolution is two probe periods", func(r *Row) float64 { return r.ReadGapTotal }),
	numberColumn("read_slo_outage_total_ms", "total time in which reads were down, or no read probe succeeded within the deadline", func(r *Row) float64 { return r.ReadSLOTotal }),
	numberColumn("write_gap_total_ms", "total time in which no write probe, or no write of the workload, succeeded; the resolution is two probe periods", func(r *Row) float64 { return r.WriteGapTotal }),
	numberColumn("write_slo_outage_total_ms", "total time in which writes were down, or no write probe succeeded within the deadline", func(r *Row) float64 { return r.WriteSLOTotal }),
	numberColumn("worst_60s_ratio", "the lowest success ratio of any 60 s window", func(r *Row) float64 { return r.Worst60s }),
	numberColumn("worst_1s_user_uptime", "the lowest user-uptime of any 1 s window", func(r *Row) float64 { return r.WorstUser1s }),
	numberColumn("worst_10s_user_uptime", "the lowest user-uptime of any 10 s window", func(r *Row) float64 { return r.WorstUser10s }),
	numberColumn("worst_60s_user_uptime", "the lowest user-uptime of any 60 s window", func(r *Row) float64 { return r.WorstUser60s }),
	numberColumn("baseline_ops_s", "successful operations per second in the steady state before the first fault", func(r *Row) float64 { return r.Baseline }),
	textColumn("weak_percentiles", "the percentile columns that have too few independent operations for a 95% confidence interval, separated by semicolons; only repeated trials show how much they vary", func(r *Row) string { return strings.Join(r.Weak, "; ") }),
	metricColumn("leader_changes", func(r *Row) float64 { return optional(r.LeaderChanges) }),
	metricColumn("server_cpu_us_per_op", func(r *Row) float64 { return r.ServerCPU }),
	metricColumn("server_memory_mb", func(r *Row) float64 { return r.ServerMemory }),
	metricColumn("app_gap_total_ms", func(r *Row) float64 { return r.AppGapTotal }),
	metricColumn("app_gap_max_ms", func(r *Row) float64 { return r.AppGapMax }),
	numberColumn("writes_kept", "acknowledged writes of the probes, or of an imported history, that were not lost; empty if writes_lost is", func(r *Row) float64 { return optional(r.WritesKept) }),
	metricColumn("writes_lost", func(r *Row) float64 { return optional(r.WritesLost) }),
	metricColumn("reads_missed", func(r *Row) float64 { return optional(r.ReadsMissed) }),
	metricColumn("stale_reads", func(r *Row) float64 { return optional(r.StaleReads) }),
	metricColumn("stale_p50_ms", func(r *Row) float64 { return r.StaleP50 }),
	metricColumn("stale_max_ms", func(r *Row) float64 { return r.StaleMax }),
	textColumn("invalid_metrics", "the columns that a failed validity check could have changed by more than 10%, separated by semicolons; empty if the trial is valid", func(r *Row) string { return strings.Join(r.InvalidMetrics, "; ") }),
	numberColumn("gap_total_upper_ms", "upper bound of gap_total_ms, which includes unobserved time and the pauses below the floor; inf if an outage is censored", func(r *Row) float64 { return r.GapTotalUpper }),
	numberColumn("gap_max_upper_ms", "upper bound of gap_max_ms", func(r *Row) float64 { return r.GapMaxUpper }),
	numberColumn("read_gap_total_upper_ms", "upper bound of read_gap_total_ms", func(r *Row) float64 { return r.ReadGapTotalUpper }),
	numberColumn("write_gap_total_upper_ms", "upper bound of write_gap_total_ms", func(r *Row) float64 { return r.WriteGapTotalUpper }),
	numberColumn("gap_floor_ms", "shorter pauses are not outages: the minimum length or, if that is longer, three times the service's ordinary pause", func(r *Row) float64 { return r.GapFloor }),
	numberColumn("writes_lost_upper", "upper bound of writes_lost, which includes the writes whose loss is neither proven nor ruled out", func(r *Row) float64 { return optional(r.WritesLostUpper) }),
}

// A csvColumn defines one column of summary.csv, whose cells come from either its text or its number
// function.
type csvColumn struct {
	name, doc string
	text      func(*Row) string
	number    func(*Row) float64
}

func textColumn(name, doc string, cell func(*Row) string) csvColumn {
	return csvColumn{name: name, doc: doc, text: cell}
}

func numberColumn(name, doc string, cell func(*Row) float64) csvColumn {
	return csvColumn{name: name, doc: doc, number: cell}
}

// metricColumn is a column that one of the [Figures] defines.
func metricColumn(name string, cell func(*Row) float64) csvColumn {
	c := csvColumn{name: name, number: cell}
	for _, f := range figures {
		if f.Name == name {
			c.doc = f.Doc
		}
	}
	return c
}

// optional converts a count to a float. A negative count means "not measured" and becomes NaN.
func optional(n int) float64 {
	if n < 0 {
		return math.NaN()
	}
	return float64(n)
}

// Column documents one column of summary.csv.
type Column struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
}

// A Figure is a metric in summary.csv by which runs can be compared. The other columns are
// settings, text, and breakdowns of these metrics.
type Figure struct {
	Name string
	Unit string // ms, op/s, µs, MB, B, [Share], [Whole], or empty
	Wish Wish
	Doc  string
	// Quantile is the quantile of a response time percentile, 1 for the maximum, and otherwise 0.
	Quantile float64
	Label    string // a short heading, without the unit
}

// Meaning is the definition, and which direction is better.
func (f Figure) Meaning() string {
	if f.Wish == More {
		return f.Doc + "; more is better"
	}
	return f.Doc + "; less is better"
}

// The units of dimensionless metrics.
const (
	Share = "share" // a fraction of 1
	Whole = "whole" // a count
)

// Wish is the direction in which a metric is better.
type Wish int

// The values of [Wish]: no preference, lower is better, and higher is better.
const (
	Neither Wish = iota
	Less
	More
)

// Figures lists the metrics that have a field in [Row], in the order of summary.csv.
func Figures() []Figure { return slices.Clone(figures) }

// Columns documents the columns of summary.csv that a [Row] has.
func Columns() []Column {
	var out []Column
	for _, c := range columns {
		out = append(out, Column{c.name, c.doc})
	}
	return out
}
