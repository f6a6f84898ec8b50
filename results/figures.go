package results

import (
	"strconv"
	"strings"
)

// Column documents one column of summary.csv.
type Column struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
}

const (
	responseTime = "from due to success, over all due operations; what never succeeded counts as inf"
	serviceTime  = "from sent to success, over all sent operations; what never succeeded counts as inf"
)

// columns is summary.csv, in order, and the one list of a trial's figures: manifest, comparisons,
// limits, nines list figures and the glossary of a page are made from it. So each definition
// stands by itself. New columns are added at the end.
var columns = []struct {
	name string
	measure
	doc  string
	cell func(*Row) string
}{
	{"trial", measure{}, "folder of the trial under trials/", func(r *Row) string { return r.Trial }},
	{"system", measure{}, "label of the system", func(r *Row) string { return r.System }},
	{"repeat", measure{}, "from 1", func(r *Row) string { return strconv.Itoa(r.Repeat) }},
	{"nodes", measure{}, "number of nodes", func(r *Row) string { return strconv.Itoa(r.Nodes) }},
	{"host", measure{}, "where the nodes ran", func(r *Row) string { return r.Host }},
	{"valid", measure{}, "whether all gates passed; the figures of a trial that is not valid must not be believed", func(r *Row) string { return strconv.FormatBool(r.Valid) }},
	{"invalid_reasons", measure{}, "the gates that failed, separated by semicolons", func(r *Row) string { return strings.Join(r.InvalidReasons, "; ") }},
	{"verdict", measure{}, "ok, illegal, unknown (not a pass), or n/a (the system promises nothing)", func(r *Row) string { return r.Verdict }},
	{"due", measure{}, "operations of the workload due in the measured period", func(r *Row) string { return count(r.Due) }},
	{"ok", more(Whole), "operations due that were answered", func(r *Row) string { return count(r.OK) }},
	{"rejected", less(Whole), "operations due that certainly had no effect", func(r *Row) string { return count(r.Rejected) }},
	{"unknown", less(Whole), "operations due that may have had an effect", func(r *Row) string { return count(r.Unknown) }},
	{"dropped", less(Whole), "operations due that were never sent: no session was free", func(r *Row) string { return count(r.Dropped) }},
	{"throughput_ops_s", more("op/s"), "successful completions a second in the measured period", func(r *Row) string { return figure(r.Throughput) }},
	{"goodput_ops_s", more("op/s"), "successful completions a second within the deadline of their due time", func(r *Row) string { return figure(r.Goodput) }},
	{"response_p50_ms", response(0.5), "median time " + responseTime, func(r *Row) string { return figure(r.ResponseP50) }},
	{"response_p99_ms", response(0.99), "99th percentile of the time " + responseTime, func(r *Row) string { return figure(r.ResponseP99) }},
	{"response_p999_ms", response(0.999), "99.9th percentile of the time " + responseTime, func(r *Row) string { return figure(r.ResponseP999) }},
	{"response_max_ms", response(1), "longest time " + responseTime, func(r *Row) string { return figure(r.ResponseMax) }},
	{"service_p50_ms", less("ms"), "median time " + serviceTime, func(r *Row) string { return figure(r.ServiceP50) }},
	{"service_p99_ms", less("ms"), "99th percentile of the time " + serviceTime, func(r *Row) string { return figure(r.ServiceP99) }},
	{"lag_p99_ms", less("ms"), "99th percentile of the time from due to sent: how late the load generator was", func(r *Row) string { return figure(r.LagP99) }},
	{"success_ratio", more(Share), "good / due: the share of operations that succeeded within the deadline", func(r *Row) string { return figure(r.SuccessRatio) }},
	{"interval_availability", more(Share), "share of the bins with demand whose good ratio reached the target", func(r *Row) string { return figure(r.IntervalAvailability) }},
	{"user_uptime", more(Share), "user-uptime of Hauer et al., NSDI 2020", func(r *Row) string { return figure(r.UserUptime) }},
	{"gaps", less(Whole), "service gaps: stretches in which no probe was answered", func(r *Row) string { return gaps(r.Gaps) }},
	{"gap_total_ms", less("ms"), "total length of the stretches in which no probe was answered", func(r *Row) string { return figure(r.GapTotal) }},
	{"gap_max_ms", less("ms"), "the longest stretch in which no probe was answered", func(r *Row) string { return figure(r.GapMax) }},
	{"slo_outage_total_ms", less("ms"), "total length of the stretches in which no probe was answered within the deadline", func(r *Row) string { return figure(r.SLOTotal) }},
	{"slo_outage_max_ms", less("ms"), "the longest stretch in which no probe was answered within the deadline", func(r *Row) string { return figure(r.SLOMax) }},
	{"cpu_us_per_op", less("µs"), "CPU of the whole process for each successful operation", func(r *Row) string { return figure(r.CPU) }},
	{"messages_per_op", less(""), "messages between nodes for each successful operation", func(r *Row) string { return figure(r.Messages) }},
	{"bytes_per_op", less("B"), "bytes sent between nodes for each successful operation", func(r *Row) string { return figure(r.Bytes) }},
	{"syncs_per_op", less(""), "forced writes for each successful operation", func(r *Row) string { return figure(r.Syncs) }},
	{"resolution_ms", measure{}, "of gaps and outages: one probe period", func(r *Row) string { return figure(r.Resolution) }},
	{"adapter", measure{}, "kind of the system", func(r *Row) string { return r.Adapter }},
	{"reads", measure{}, "declared: linearizable, lease, local or none", func(r *Row) string { return r.Reads }},
	{"durability", measure{}, "declared: what an acknowledged write survives", func(r *Row) string { return r.Durability }},
	{"why_verdict", measure{}, "the checks that were not ok", func(r *Row) string { return r.WhyVerdict }},
	{"in_doubt_max_ms", less("ms"), "the longest that a participant of atomic commit did not know the fate of a transaction that it had prepared", func(r *Row) string { return figure(r.InDoubtMax) }},
	{"in_doubt_txns", less(Whole), "transactions that some participant was in doubt about, for a heartbeat or longer", func(r *Row) string { return gaps(r.InDoubtTxns) }},
	{"time", measure{}, "real, or virtual: times, messages and forced writes are modelled, no processor is charged for, and throughput is the load that was offered", func(r *Row) string { return r.Time }},
	{"success_lo", measure{}, "lower bound at 95 % of the success ratio within the trial: what differs from trial to trial is not in it", func(r *Row) string { return figure(r.SuccessLo) }},
	{"success_hi", measure{}, "upper bound at 95 % of the success ratio within the trial", func(r *Row) string { return figure(r.SuccessHi) }},
	{"worst_100ms_ratio", more(Share), "the least good / due of all windows of 100 ms within the measured period that had demand", func(r *Row) string { return figure(r.Worst100ms) }},
	{"worst_1s_ratio", more(Share), "the least good / due of all windows of 1 s", func(r *Row) string { return figure(r.Worst1s) }},
	{"worst_10s_ratio", more(Share), "the least good / due of all windows of 10 s", func(r *Row) string { return figure(r.Worst10s) }},
	{"warnings", measure{}, "the gates that passed and warn, separated by semicolons", func(r *Row) string { return strings.Join(r.Warnings, "; ") }},
	{"read_gap_total_ms", measure{}, "total length of the service gaps of reads: by the probes that read, to two probe periods", func(r *Row) string { return figure(r.ReadGapTotal) }},
	{"read_slo_outage_total_ms", measure{}, "total length of the SLO outages of reads, to two probe periods", func(r *Row) string { return figure(r.ReadSLOTotal) }},
	{"write_gap_total_ms", measure{}, "total length of the service gaps of writes, to two probe periods", func(r *Row) string { return figure(r.WriteGapTotal) }},
	{"write_slo_outage_total_ms", measure{}, "total length of the SLO outages of writes, to two probe periods", func(r *Row) string { return figure(r.WriteSLOTotal) }},
	{"worst_60s_ratio", measure{}, "the least good / due of all windows of 60 s", func(r *Row) string { return figure(r.Worst60s) }},
	{"worst_1s_user_uptime", measure{}, "the least user-uptime of all windows of 1 s", func(r *Row) string { return figure(r.WorstUser1s) }},
	{"worst_10s_user_uptime", measure{}, "the least user-uptime of all windows of 10 s", func(r *Row) string { return figure(r.WorstUser10s) }},
	{"worst_60s_user_uptime", measure{}, "the least user-uptime of all windows of 60 s", func(r *Row) string { return figure(r.WorstUser60s) }},
	{"baseline_ops_s", measure{}, "successful completions a second in the steady state before the first fault", func(r *Row) string { return figure(r.Baseline) }},
	{"weak_percentiles", measure{}, "the columns of percentiles that rest on too few independent operations for an interval of 95 %, separated by semicolons: they describe this trial, and only repeats show how they vary", func(r *Row) string { return strings.Join(r.Weak, "; ") }},
	{"leader_changes", less(Whole), "how often a node began to lead in the measured period, in a higher term than any before, called for or not; empty where nobody leads", func(r *Row) string { return gaps(r.LeaderChanges) }},
	{"server_cpu_us_per_op", less("µs"), "of cpu_us_per_op, what the processes of the nodes took; empty where they are a part of nines", func(r *Row) string { return figure(r.ServerCPU) }},
	{"server_memory_mb", less("MB"), "memory of the processes of all nodes at the end of the measured period", func(r *Row) string { return figure(r.ServerMemory) }},
	{"app_gap_total_ms", less("ms"), "total length of the stretches in which no operation of the load was answered, where its clients have a route of their own to the service", func(r *Row) string { return figure(r.AppGapTotal) }},
	{"app_gap_max_ms", less("ms"), "the longest stretch in which no operation of the load was answered, where its clients have a route of their own", func(r *Row) string { return figure(r.AppGapMax) }},
	{"writes_kept", measure{}, "of the writes of a key each that probes made and that were acknowledged: those that were there at the end; empty where probes write keys again and again", func(r *Row) string { return gaps(r.WritesKept) }},
	{"writes_lost", less(Whole), "acknowledged writes that were gone at the end, where probes write each key once", func(r *Row) string { return gaps(r.WritesLost) }},
	{"reads_missed", less(Whole), "reads that did not find a write acknowledged before they were sent, where probes write each key once", func(r *Row) string { return gaps(r.ReadsMissed) }},
	{"stale_reads", less(Whole), "reads of the load that returned a value which had been overwritten when they were sent, by a write that was acknowledged; empty where the system declares its reads linearizable", func(r *Row) string { return gaps(r.StaleReads) }},
	{"stale_p50_ms", less("ms"), "for how long the value of a stale read had been overwritten when it was sent: the median", func(r *Row) string { return figure(r.StaleP50) }},
	{"stale_max_ms", less("ms"), "the longest that the value of a stale read had been overwritten when it was sent", func(r *Row) string { return figure(r.StaleMax) }},
}

// A Figure is a column of summary.csv that runs can be compared by. The others are settings,
// words, and figures that say more of these, such as those of reads and of writes.
type Figure struct {
	Name string
	Unit string // ms, op/s, µs, MB or B, Share or Whole, or none
	Wish Wish
	Doc  string
	// Quantile is that of a percentile of the response time, 1 for the longest; else 0.
	Quantile float64
}

// Meaning is the definition, and which way is better.
func (f Figure) Meaning() string {
	if f.Wish == More {
		return f.Doc + "; more is better"
	}
	return f.Doc + "; less is better"
}

// What a figure without a unit may be.
const (
	Share = "share" // of 1
	Whole = "whole" // a count
)

// Wish is where one wants a figure to go.
type Wish int

// The wishes.
const (
	Neither Wish = iota
	Less
	More
)

// measure is what makes a column a figure.
type measure struct {
	unit     string
	wish     Wish
	quantile float64
}

func less(unit string) measure   { return measure{unit: unit, wish: Less} }
func more(unit string) measure   { return measure{unit: unit, wish: More} }
func response(q float64) measure { return measure{"ms", Less, q} }

// Figures are those of summary.csv, in its order.
func Figures() []Figure {
	var out []Figure
	for _, c := range columns {
		if c.wish != Neither {
			out = append(out, Figure{c.name, c.unit, c.wish, c.doc, c.quantile})
		}
	}
	return out
}

// Columns documents summary.csv.
func Columns() []Column {
	var out []Column
	for _, c := range columns {
		out = append(out, Column{c.name, c.doc})
	}
	return out
}
