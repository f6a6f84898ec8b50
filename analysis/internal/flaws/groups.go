package flaws

// A MetricGroup is a set of metrics that react to a flawed measurement in the same way.
type MetricGroup string

// The groups.
const (
	All         MetricGroup = "all"
	P50         MetricGroup = "latency_p50"
	P90         MetricGroup = "latency_p90"
	P99         MetricGroup = "latency_p99" // also the p95
	Tail        MetricGroup = "latency_tail"
	Throughput  MetricGroup = "throughput"
	Errors      MetricGroup = "errors"
	SLO         MetricGroup = "slo"      // good requests, user-uptime, worst windows and partial outages
	Recovery    MetricGroup = "recovery" // the time until goodput recovered, and its shortfall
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
