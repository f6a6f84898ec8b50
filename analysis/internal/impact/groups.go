package impact

import "slices"

// A MetricGroup is a set of metrics that react to a flawed measurement in the same way.
// docs/validity.md lists the groups.
type MetricGroup string

// The groups.
const (
	All         MetricGroup = "all"
	P50         MetricGroup = "latency_p50"
	P90         MetricGroup = "latency_p90"
	P99         MetricGroup = "latency_p99"
	Tail        MetricGroup = "latency_tail"
	Throughput  MetricGroup = "throughput"
	Errors      MetricGroup = "errors"
	SLO         MetricGroup = "slo"
	Recovery    MetricGroup = "recovery"
	Cost        MetricGroup = "cost"
	Downtime    MetricGroup = "downtime" // sums of outages
	Duration    MetricGroup = "duration" // length of one outage, or of one step of a failover
	OutageCount MetricGroup = "outage_count"
	Record      MetricGroup = "record" // counts that do not depend on timing
)

// LatencyGroups are the percentiles of latency, from the lowest up.
func LatencyGroups() []MetricGroup { return []MetricGroup{P50, P90, P99, Tail} }

// SpeedGroups describe how fast the system was.
func SpeedGroups() []MetricGroup { return append(LatencyGroups(), Throughput, Cost) }

// WorkloadGroups are computed from the workload's requests.
func WorkloadGroups() []MetricGroup {
	return append(SpeedGroups(), Errors, SLO, Recovery)
}

// OutageGroups are computed from the probes.
func OutageGroups() []MetricGroup {
	return []MetricGroup{Downtime, Duration, OutageCount}
}

// metricGroups has the groups of the metrics that the public API accepts by name. It does not grow, because a new
// metric states its group in its declaration. A metric without a group is affected by every check that has an
// impact in its period.
var metricGroups = []struct {
	group    MetricGroup
	metrics  []string
	baseline []string // measured before the first fault
}{
	{P50, []string{"latency_p50_ms", "response_p50_ms", "service_p50_ms", "end_to_end_p50_ms"}, []string{"baseline_latency_p50_ms"}},
	{P90, []string{"latency_p90_ms"}, nil},
	{P99, []string{"latency_p99_ms", "response_p99_ms", "service_p99_ms", "end_to_end_p99_ms"}, []string{"baseline_latency_p99_ms"}},
	{Tail, []string{"latency_p999_ms", "latency_max_ms", "response_p999_ms", "response_max_ms", "end_to_end_max_ms"}, []string{"baseline_latency_max_ms"}},
	{Throughput, []string{"ok", "throughput_ops_s", "goodput_ops_s"}, []string{"baseline_ops_s", "baseline_throughput_ops_s"}},
	{Errors, []string{"error_rate", "rejected", "unknown", "dropped"}, []string{"baseline_error_rate"}},
	{SLO, []string{
		"success_ratio", "success_lo", "success_hi", "interval_availability", "user_uptime", "equivalent_downtime_ms",
		"worst_100ms_ratio", "worst_1s_ratio", "worst_10s_ratio", "worst_60s_ratio",
		"worst_1s_user_uptime", "worst_10s_user_uptime", "worst_60s_user_uptime", "partial_outage_ms", "partial_outage_share",
	}, nil},
	{Recovery, []string{"back95_ms", "back95_heal_ms", "lost_ops", "lasting_share"}, nil},
	{Cost, []string{"cpu_us_per_op", "messages_per_op", "bytes_per_op", "syncs_per_op", "server_cpu_us_per_op", "server_memory_mb"}, nil},
	{Downtime, []string{
		"write_downtime_ms", "read_downtime_ms", "gap_total_ms", "slo_outage_total_ms", "app_gap_total_ms",
		"gap_total_upper_ms", "read_gap_total_upper_ms", "write_gap_total_upper_ms",
		"read_gap_total_ms", "read_slo_outage_total_ms", "write_gap_total_ms", "write_slo_outage_total_ms",
		"out_ms", "out_slo_ms", "out_reads_ms", "out_writes_ms", "out_application_ms", "out_hit_ms", "out_others_ms",
		"partial_ms", "partial_inject_ms", "partial_heal_ms",
		"connect_downtime_ms", "publish_downtime_ms", "delivery_downtime_ms",
	}, nil},
	{Duration, []string{
		"gap_max_ms", "gap_max_upper_ms", "slo_outage_max_ms", "app_gap_max_ms", "on_inject_ms", "on_heal_ms",
		"detect_ms", "noticed_ms", "first_write_ms", "all_serve_ms", "in_doubt_ms", "in_doubt_max_ms", "stale_p50_ms", "stale_max_ms",
		"backlog_time_ms",
	}, nil},
	{OutageCount, []string{"gaps"}, nil},
	{Record, []string{
		"requests", "gap_floor_ms", "lag_p50_ms", "lag_p99_ms", "lost_writes", "writes_lost", "writes_lost_upper", "writes_kept", "reads_missed", "missed_reads", "stale_reads",
		"lost_messages", "duplicated_messages", "reordered_messages", "unexpected_messages",
	}, []string{"baseline_requests"}},
}

// GroupOf returns a metric's group, or [All] if it has none, and whether the metric is measured
// before the first fault.
func GroupOf(metric string) (group MetricGroup, baseline bool) {
	for _, g := range metricGroups {
		if baseline = slices.Contains(g.baseline, metric); baseline || slices.Contains(g.metrics, metric) {
			return g.group, baseline
		}
	}
	return All, false
}
