package results

import (
	"regexp"
	"slices"
	"strings"
)

// renamedMetrics maps the names that earlier releases had for metrics and their columns to today's, without the unit.
func renamedMetrics() map[string]string {
	return map[string]string{
		"all_serve":              "all_nodes_available",
		"app_gap_max":            "longest_application_outage",
		"app_gap_total":          "application_downtime",
		"back95":                 "goodput_recovery",
		"back95_heal":            "goodput_recovery_after_healing",
		"baseline_ops_s":         "baseline_throughput_ops_s",
		"due":                    "requests",
		"in_doubt":               "in_doubt_max",
		"lasting_share":          "lasting_goodput_loss",
		"lost_ops":               "goodput_shortfall",
		"noticed":                "leader_loss_detected",
		"on_heal":                "outage_after_healing",
		"on_inject":              "outage_before_healing",
		"out":                    "full_downtime",
		"out_application":        "application_downtime",
		"out_hit":                "faulty_node_downtime",
		"out_others":             "other_node_downtime",
		"out_reads":              "read_downtime",
		"out_slo":                "slo_outage",
		"out_writes":             "write_downtime",
		"partial":                "some_nodes_down",
		"partial_heal":           "some_nodes_down_after_healing",
		"partial_inject":         "some_nodes_down_before_healing",
		"read_gap_total":         "read_downtime",
		"reads_missed":           "missed_reads",
		"slo_outage_max":         "longest_slo_outage",
		"slo_outage_total":       "slo_outage",
		"write_gap_total":        "write_downtime",
		"write_slo_outage_total": "write_slo_outage",
		"writes_lost":            "lost_writes",
	}
}

// MigrateMetric returns today's name for a metric of an earlier release. It keeps the unit, if the name has one.
func MigrateMetric(name string) string {
	short := strings.TrimSuffix(name, "_ms")
	if now, ok := renamedMetrics()[short]; ok {
		return now + name[len(short):]
	}
	return name
}

// termStart matches a word where a threshold can have a metric: at its start, after < or >, or after "of".
// In each place it may be within median().
var termStart = regexp.MustCompile(`(^|<=?|[^-]>=?|\sof\s)\s*(?:median\s*\(\s*)?([a-z0-9_]+)`)

// MigrateThresholds returns stored thresholds with today's names of metrics.
func MigrateThresholds(stored []string) (all []string) {
	for _, text := range stored {
		terms := termStart.FindAllStringSubmatchIndex(text, -1)
		if len(terms) > 0 && text[terms[0][4]:terms[0][5]] == "outcome" {
			terms = nil // it is compared with words, such as "out until healed"
		}
		for _, at := range slices.Backward(terms) {
			text = text[:at[4]] + MigrateMetric(text[at[4]:at[5]]) + text[at[5]:]
		}
		all = append(all, text)
	}
	return all
}
