package listing

import (
	"nines/analysis/compare"
	"nines/analysis/report"
	"nines/analysis/threshold"
	"nines/results"
)

const useOfMetrics = "Use a metric in a threshold, as in `--threshold 'write_downtime < 5s'`, or in the `--metric` flag of `nines compare`. " +
	"The unit suffix is optional."

const (
	// ColumnsTitle is the title of the group of [Metrics] whose items are not metrics.
	ColumnsTitle = "Other columns of summary.csv"
	// LessIsBetter ends the description of such a metric.
	LessIsBetter = ". Less is better"
)

// Metrics returns every metric, and the other columns of summary.csv.
func Metrics() Topic {
	const both, trial, injection = "Per trial and per fault injection", "Per trial", "Per fault injection"
	t := Topic{Name: "metrics", Groups: []Group{{Title: both}, {Title: trial}, {Title: injection}}, Note: useOfMetrics, Whole: true}
	for _, m := range threshold.Metrics() {
		item := Item{Name: m.ID, Description: m.Definition}
		switch compared, _ := compare.FindMetric(m.ID); compared.Wish {
		case results.Less:
			item.Description += LessIsBetter
		case results.More:
			item.Description += ". More is better"
		}
		switch {
		case m.PerTrial && m.PerInjection:
			t.add(both, item)
		case m.PerTrial:
			t.add(trial, item)
		default:
			t.add(injection, item)
		}
	}
	t.add("Text values", Item{Name: "verdict", Description: "the consistency verdict of a trial: ok, or illegal for a violation"})
	t.add("Text values", Item{Name: "outcome", Description: "how an injection ended: unharmed, degraded, recovered, out on healing, on and off, " +
		"out until healed, out after healing too, or livelock"})
	for _, c := range report.SummaryColumns() {
		if c.Name != "verdict" && c.Kind != report.MetricColumn {
			t.add(ColumnsTitle, Item{Name: c.Name, Description: c.Doc})
		}
	}
	return t
}

// CommonMetrics returns the metrics that most users need, by the question that they answer.
func CommonMetrics() Topic {
	all := Metrics()
	t := Topic{Name: "metrics", Note: useOfMetrics + " For the other metrics, add `--all`.", Whole: true}
	for _, question := range [][]string{
		{"How long was the service down?", "write_downtime", "read_downtime", "gap_total", "partial_outage", "application_downtime", "connect_downtime"},
		{"How many requests failed or were late?", "error_time", "error_rate", "success_ratio"},
		{"Was data lost or wrong?", "lost_writes", "lost_messages", "stale_reads", "verdict"},
		{"How did the system recover?", "outcome", "failovers", "full_redundancy"},
		{"How fast was it?", "throughput_ops_s", "latency_p50", "latency_p99", "fault_latency_p99"},
	} {
		for _, name := range question[1:] {
			item := *all.find(name)
			item.Name = name
			t.add(question[0], item)
		}
	}
	return t
}
