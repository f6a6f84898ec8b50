package gotest

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	pages "nines/analysis/report"
	"nines/results"
)

// metrics returns what the sub-benchmark reports. A metric that its trials lack is left out later.
func (c *benchCase) metrics() []pages.GoMetric {
	return pages.GoMetrics(len(c.first.Scenario.Faults) > 0)
}

// unitMetadata returns the lines that tell benchstat which direction is better for each unit.
func unitMetadata(cases []*benchCase) string {
	better := map[results.Wish]string{results.Less: "lower", results.More: "higher"}
	var lines []string
	for _, c := range cases {
		for _, m := range c.metrics() {
			lines = append(lines, fmt.Sprintf("Unit %s better=%s\n", m.Unit, better[m.Better]))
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
func report(b reporter, metrics []pages.GoMetric, trials []analysis.Summary) {
	b.ReportMetric(0, "ns/op")
	for _, e := range trials[0].Episodes {
		if e.NA != "" {
			b.Logf("%s was not injected: %s", e.Fault, e.NA)
		}
	}
	for _, m := range metrics {
		value, worst, censored := m.Of(trials)
		switch {
		case math.IsNaN(value):
			continue
		case censored: // benchstat would take the bound for an exact value
			if m.Better == results.Less {
				worst = math.Inf(1)
			}
			b.Logf("%s is reported as %v: it was %.4g when the measurement ended, and may be worse", m.Unit, worst, value)
			value = worst
		case value == 0 && worst > 0:
			b.Logf("%s is 0, but what was not counted may hide up to %.3g", m.Unit, worst)
		}
		b.ReportMetric(value, m.Unit)
	}
}
