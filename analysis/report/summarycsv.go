package report

import (
	"cmp"
	"io"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/internal/base/table"
	"nines/results"
)

// SummaryColumns documents summary.csv: the columns of [results.Columns], followed by the metrics that have no
// field in [results.Row].
func SummaryColumns() []results.Column {
	columns := results.Columns()
	for _, m := range declaredColumns() {
		columns = append(columns, results.Column{Name: string(m.ID), Doc: m.Definition})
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

func declaredColumns() []metric.Metric {
	all := slices.DeleteFunc(metric.All(), func(m metric.Metric) bool { return m.Column == 0 })
	slices.SortFunc(all, func(a, b metric.Metric) int { return cmp.Compare(a.Column, b.Column) })
	return all
}

func summaryCells(s *analysis.Summary) []string {
	row := analysis.Row(s)
	row.InvalidMetrics = slices.Clone(row.InvalidMetrics)
	failed := func(g *analysis.Gate) bool { return !g.Pass }
	var declared []string
	for _, m := range declaredColumns() {
		sample := m.Trial(s)
		declared = append(declared, table.Number(sample.Estimate))
		if sample.Present() && slices.ContainsFunc(m.ChecksAffecting(s, nil, sample.Estimate), failed) {
			row.InvalidMetrics = append(row.InvalidMetrics, string(m.ID))
		}
	}
	return append(row.Cells(), declared...)
}
