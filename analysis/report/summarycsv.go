package report

import (
	"io"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/base/table"
	"nines/results"
)

// beforeSettings is the metric that the column changed_settings follows, so that it keeps its place when others are added.
const beforeSettings metric.ID = "write_latency_p99_ms"

// SummaryColumns documents summary.csv: the columns of [results.Columns], followed by the metrics that have no
// field in [results.Row].
func SummaryColumns() []results.Column {
	columns := results.Columns()
	for _, m := range metric.Appended() {
		columns = append(columns, results.Column{Name: string(m.ID), Doc: m.Definition})
		if bound, ok := worstBound(m); ok {
			columns = append(columns, bound)
		}
		if m.ID == beforeSettings {
			columns = append(columns, results.Column{Name: "changed_settings", Doc: "the system's settings that differ from its defaults, separated by semicolons"})
		}
	}
	return columns
}

// SummaryCSV writes summary.csv, which has one row for each trial.
func SummaryCSV(w io.Writer, summaries []analysis.Summary) error {
	var header []string
	for _, c := range SummaryColumns() {
		header = append(header, c.Name)
	}
	lines := [][]string{header}
	for i := range summaries {
		lines = append(lines, summaryCells(&summaries[i]))
	}
	return table.Write(w, lines)
}

// worstBound returns the column that follows a metric whose true value may be worse than its estimate.
func worstBound(m metric.Metric) (c results.Column, ok bool) {
	side := "upper"
	if m.Better == results.More {
		side = "lower"
	}
	unit := strings.TrimPrefix(string(m.ID), m.ID.Short())
	c = results.Column{Name: m.ID.Short() + "_" + side + unit, Doc: side + " bound of " + string(m.ID)}
	return c, slices.Contains(flaws.OutageGroups(), m.Group) || m.HasBoundColumn
}

func summaryCells(s *analysis.Summary) []string {
	row := analysis.Row(s)
	row.InvalidMetrics = slices.Clone(row.InvalidMetrics)
	var appended []string
	for _, m := range metric.Appended() {
		o := view.ObserveTrial(m, s)
		appended = append(appended, table.Number(o.Estimate))
		if _, ok := worstBound(m); ok && m.Better == results.More {
			appended = append(appended, table.Number(o.Lower))
		} else if ok {
			appended = append(appended, table.Number(o.Upper))
		}
		if m.ID == beforeSettings {
			appended = append(appended, strings.Join(view.ChangedSettings(&s.Facts), ";"))
		}
		if o.Present() && !s.Valid && o.Status() >= view.Invalid {
			row.InvalidMetrics = append(row.InvalidMetrics, string(m.ID))
		}
		if o.Present() && o.Weak {
			row.Weak = append(row.Weak, string(m.ID))
		}
	}
	return append(row.Cells(), appended...)
}
