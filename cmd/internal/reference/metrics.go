package reference

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/analysis/report"
	"nines/cmd/internal/list/listing"
	"nines/internal/humanize"
	"nines/results"
)

// percentile matches the words in which the definitions of the percentiles of one quantity differ.
var percentile = regexp.MustCompile(`^(median|[\d.]+th percentile( of the)?|highest|longest) (latency|time|delay) `)

// ofFault matches the periods that many definitions share.
var ofFault = regexp.MustCompile(`; for a fault, (while it was active|from its injection to the next fault or the end of the trial)`)

func metricsPage() string {
	p := newPage("Metrics")
	topic := listing.Metrics()
	p.paragraph(topic.Note + " Less is better, unless a description says otherwise or the metric only counts the scheduled requests. " +
		"In a name, `p50` is the median, `p99` the 99th percentile, `p999` the 99.9th, and `max` the maximum.")
	for _, g := range topic.Groups {
		if g.Title == listing.ColumnsTitle {
			continue
		}
		rows := map[string][][]string{} // by period
		for _, m := range g.Items {
			text, period := percentile.ReplaceAllString(strings.TrimSuffix(m.Description, listing.LessIsBetter), "$3 "), ""
			if found := ofFault.FindStringSubmatch(text); found != nil {
				text, period = strings.Replace(text, found[0], "", 1), found[1]
			}
			rows[period] = mergeRow(rows[period], []string{code(m.Name), humanize.Sentence(text)})
		}
		p.heading(2, g.Title)
		for _, period := range slices.Sorted(maps.Keys(rows)) {
			if period != "" {
				p.paragraph("For a fault, the following are measured " + period + ".")
			}
			p.table([]string{"Name", "Description"}, rows[period])
		}
	}
	return p.String()
}

// summaryCSV documents the columns that metrics.md does not.
func (p *page) summaryCSV() {
	p.heading(2, results.SummaryFile)
	p.paragraph("One row per trial. A trial that ran in [several parts](../measurement.md#repeated-faults) has a row for each. " +
		"There is a column for each [metric](metrics.md), besides those below. An empty cell means that the trial has no such value.")
	var rows [][]string
	var bounds []string
	for _, c := range report.SummaryColumns() {
		switch c.Kind {
		case report.BoundColumn:
			bounds = append(bounds, code(c.Name))
		case report.OtherColumn:
			rows = append(rows, []string{code(c.Name), humanize.Sentence(c.Doc)})
		}
	}
	p.table([]string{"Column", "Description"}, rows)
	p.paragraph("These columns have the worst value that may be true, for the metric of the same name without `_upper` or `_lower`: " +
		strings.Join(bounds, ", ") + ".")
}
