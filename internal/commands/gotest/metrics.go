package gotest

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/internal/base/humanize"
)

// A benchMetric is a metric of nines as a benchmark reports it.
type benchMetric struct {
	id     string  // the metric's name in docs/reference/metrics.md
	unit   string  // the unit in the benchmark's output
	scale  float64 // factor that converts a value to the benchmark's unit
	better string  // which values are better: "lower" or "higher"
	summed bool    // nines sums the metric over trials, so the benchmark divides it by the number of iterations
}

// metrics returns what the sub-benchmark reports. A metric that its trials lack is left out later.
func (c *benchCase) metrics() []benchMetric {
	const milliseconds, fraction = 1e-3, 100
	failed := benchMetric{id: "error_rate", unit: "failed-%", scale: fraction, better: "lower"}
	good := benchMetric{id: goodRequests, unit: "good-%", scale: fraction, better: "higher"}
	p99 := benchMetric{id: "latency_p99_ms", unit: "p99-sec", scale: milliseconds, better: "lower"}
	if len(c.first.Scenario.Faults) == 0 {
		return []benchMetric{
			failed,
			good,
			{id: "throughput_ops_s", unit: "ops/s", scale: 1, better: "higher"},
			{id: "latency_p50_ms", unit: "p50-sec", scale: milliseconds, better: "lower"},
			{id: "latency_p90_ms", unit: "p90-sec", scale: milliseconds, better: "lower"},
			p99,
		}
	}
	all := []benchMetric{
		failed,
		good,
		{id: "lost_writes", unit: "lost-writes/op", scale: 1, better: "lower", summed: true},
		p99,
		{id: writeDowntime, unit: "write-downtime-sec", scale: milliseconds, better: "lower"},
	}
	if c.sharded {
		all = append(all, benchMetric{id: "in_doubt_ms", unit: "in-doubt-sec", scale: milliseconds, better: "lower"})
	}
	return all
}

// unitMetadata returns the lines that tell benchstat which direction is better for each unit.
func unitMetadata(cases []*benchCase) string {
	var lines []string
	for _, c := range cases {
		for _, m := range c.metrics() {
			lines = append(lines, fmt.Sprintf("Unit %s better=%s\n", m.unit, m.better))
		}
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "")
}

// A reporter is the part of a *testing.B that takes results.
type reporter interface {
	ReportMetric(value float64, unit string)
	Logf(format string, args ...any)
}

// report reports the metrics of the trials in place of ns/op, which would be the speed of the simulation.
func report(b reporter, metrics []benchMetric, trials []analysis.Summary) {
	b.ReportMetric(0, "ns/op")
	for _, e := range trials[0].Episodes {
		if e.NA != "" {
			b.Logf("%s was not injected: %s", e.Fault, e.NA)
		}
	}
	hidden := hiddenWriteDowntime(trials)
	for _, m := range metrics {
		value, censored := measure(m.id, trials)
		if math.IsNaN(value) {
			continue
		}
		if m.summed {
			value /= float64(len(trials))
		}
		if censored {
			b.Logf("%s is reported as +Inf: it was %.4g when the measurement ended, and has no upper bound", m.unit, value*m.scale)
			value = math.Inf(1) // benchstat would take a lower bound for an exact value
		}
		if m.id == writeDowntime && value == 0 && hidden > 0 {
			b.Logf("%s is 0, but pauses that are not counted may hide up to %s", m.unit, humanize.Millis(hidden))
		}
		b.ReportMetric(value*m.scale, m.unit)
	}
}

const (
	writeDowntime = "write_downtime_ms"
	goodRequests  = "success_ratio"
)

// measure is like [threshold.Measure], but the good requests cover the same time as the failed ones: that in which a
// fault was active, if there was one.
func measure(id string, trials []analysis.Summary) (value float64, censored bool) {
	if id != goodRequests {
		return threshold.Measure(id, trials)
	}
	var good, due uint64
	for i := range trials {
		for _, e := range trials[i].Episodes {
			if e.Requests != nil && e.Error == "" && e.Evidence != "" {
				good += e.Requests.Good
				due += e.Requests.Due
			}
		}
	}
	if due == 0 {
		return threshold.Measure(id, trials)
	}
	return float64(good) / float64(due), false
}

// hiddenWriteDowntime returns the highest upper bound on the write downtime of the trials that have none, in ms.
func hiddenWriteDowntime(trials []analysis.Summary) (hidden float64) {
	for i := range trials {
		if row := analysis.Row(&trials[i]); row.WriteGapTotal == 0 {
			hidden = max(hidden, row.WriteGapTotalUpper)
		}
	}
	return hidden
}
