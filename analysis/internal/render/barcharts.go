package render

import (
	"slices"
	"strings"

	"nines/analysis/compare"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/results"
)

// BoardChart returns the bars of a run's page as a chart, if the page has any.
func BoardChart(r *section.Report) []plot.Chart {
	if len(r.Summaries) == 0 || r.Run.Purpose != view.Measurement {
		return nil
	}
	b := boardOf(r.Run, r.Summaries)
	var panels []view.BarPanel
	for _, p := range slices.Concat(b.Panels, b.More) {
		out := view.BarPanel{Title: p.Title, Ticks: barTicks(p.Ticks)}
		if p.Fault != "" {
			out.Title += ": median " + p.Metric
		}
		for _, x := range p.Bars {
			if p.LostWrites && x.Lost != "" {
				x.Text += ", lost writes: " + x.Lost
			}
			out.Bars = append(out.Bars, view.Bar{Name: x.System, Text: x.Text, Left: x.Left, Width: x.Width, RangeLeft: x.RangeLeft, RangeWidth: x.RangeWidth})
		}
		panels = append(panels, out)
	}
	c := plot.Bars(panels)
	c.Name, c.Title = "bars", b.Title
	c.Caption = strings.Join(slices.Concat(b.Notes, b.Legend, []string{b.Harmless}), " ")
	return optional(c, len(panels) > 0)
}

// ComparisonCharts returns the chart of the changes, and then the charts of both runs side by side. See [ComparisonPage].
func ComparisonCharts(c *compare.Comparison, a, b compare.Run) []plot.Chart {
	const markerWidth = 1.6
	var panels []view.BarPanel
	for _, p := range new(page).changePanels(c) {
		out := view.BarPanel{Title: p.Title, Ticks: barTicks(p.Ticks)}
		for _, r := range p.Rows {
			x := view.Bar{Name: r.Metric, Text: r.Text, RangeLeft: r.Left, RangeWidth: r.Width}
			if r.Drawn {
				x.Left, x.Width = r.At-markerWidth/2, markerWidth
			}
			out.Bars = append(out.Bars, x)
		}
		panels = append(panels, out)
	}
	changes := plot.Bars(panels)
	changes.Name, changes.Title = "changes", "Change in each metric"
	changes.Caption = "The axis is the factor of the change, and is logarithmic. Whiskers are 95% confidence intervals."
	all := a.Summaries()
	if b.Dir != "" {
		all, _ = interleave(all, b.Summaries())
	}
	r := section.NewReport(results.Manifest{}, all)
	return slices.Concat(optional(changes, len(panels) > 0), BoardChart(r), plot.All(all, r.Episodes()))
}

func barTicks(ticks []plot.TrackTick) (out []view.BarTick) {
	for _, t := range ticks {
		out = append(out, view.BarTick{Percent: t.Percent, Text: t.Text})
	}
	return out
}
