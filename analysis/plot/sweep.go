package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/sweep"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// Sweeps charts metrics against each matrix axis that has a chart, such as the election timeout or the offered load.
func Sweeps(all []analysis.Summary) (charts []Chart) {
	for _, w := range sweep.Of(view.Of(all)) {
		c := newSweepChart(all, w)
		charts = append(charts, Chart{
			Name: string(w.ID), Title: sanitize(w.Title()),
			Caption: c.caption(),
			Basis:   c.basis(),
			Alt:     c.alt(),
			keys:    func(Format) []legendEntry { return c.keys() },
			axes:    axisNames{x: w.Axis},
			height:  c.height,
			body:    c.draw,
		}.of(Systems(all)...))
	}
	return charts
}

// A sweepChart has a panel for each measure under each condition, and in it a line for each series.
type sweepChart struct {
	*sweep.Sweep
	lines  []System // those of the legend
	panels []sweepPanel
}

type sweepPanel struct {
	title   string
	measure int
	series  []sweep.Series // named after their lines
}

func newSweepChart(all []analysis.Summary, w *sweep.Sweep) *sweepChart {
	const mostConditions = 4
	c := &sweepChart{Sweep: w}
	series, conditions := slices.Clone(w.Series), w.Conditions()
	if len(conditions) > mostConditions || len(conditions) == len(series) { // panels would be too many, or have one line each
		for i, s := range series {
			series[i].Name, series[i].Condition = s.Label(), ""
		}
		conditions = []string{""}
	}
	for i, m := range w.Measures {
		for _, condition := range conditions {
			if m.Shown&sweep.InChart != 0 {
				own := slices.DeleteFunc(slices.Clone(series), func(s sweep.Series) bool { return s.Condition != condition })
				c.panels = append(c.panels, sweepPanel{sanitize(sweep.Qualify(m.Heading(), condition)), i, own})
			}
		}
	}
	c.eachValue(func(_ sweepPanel, s sweep.Series, p sweep.Point, v view.Value) {
		if c.lineOf(s) == nil {
			line := System{Name: s.Name, Index: len(c.lines), hue: len(c.lines), judged: true}
			if s.Name == p.Cell.Base() { // a system has the same colour in all charts
				line.hue = hueOf(all, p.Cell.Trials[0])
			}
			c.lines = append(c.lines, line)
		}
		line := c.lineOf(s)
		line.status = max(line.status, v.Validity.Status)
	})
	return c
}

func (c *sweepChart) lineOf(s sweep.Series) *System {
	if at := slices.IndexFunc(c.lines, func(line System) bool { return line.Name == s.Name }); at >= 0 {
		return &c.lines[at]
	}
	return nil
}

// eachValue visits every value that the chart shows.
func (c *sweepChart) eachValue(visit func(sweepPanel, sweep.Series, sweep.Point, view.Value)) {
	for _, panel := range c.panels {
		for _, s := range panel.series {
			for _, p := range s.Points {
				visit(panel, s, p, p.Values[panel.measure])
			}
		}
	}
}

func (c *sweepChart) has(is func(view.Value) bool) (found bool) {
	c.eachValue(func(_ sweepPanel, _ sweep.Series, _ sweep.Point, v view.Value) { found = found || is(v) })
	return found
}

func (c *sweepChart) keys() []legendEntry {
	keys := systemKeys(c.lines)
	if c.has(func(v view.Value) bool { return v.Present() && v.Censored }) {
		keys = append(keys, legendEntry{"lower bound", func(c draw.Canvas) { upArrow(c, c.Center().X, c.Min.Y, muted) }})
	}
	for status := view.Unverified; status <= view.Violated; status++ {
		if c.has(func(v view.Value) bool { return v.Validity.Status == status }) {
			keys = append(keys, legendEntry{status.Mark() + " " + status.Word(), func(draw.Canvas) {}})
		}
	}
	return keys
}

func (c *sweepChart) caption() string {
	caption := c.Note
	if c.has(func(v view.Value) bool { low, high := extent(v); return low < high }) {
		caption += " A vertical bar spans the samples, or reaches up to the bound of a value that was too small to measure."
	}
	var absent []string
	c.eachValue(func(_ sweepPanel, s sweep.Series, p sweep.Point, v view.Value) {
		if where := s.Name + " at " + p.Label; !v.Present() && !slices.Contains(absent, where) {
			absent = append(absent, where)
		}
	})
	if absent != nil {
		caption += " A value is missing for " + sanitize(humanize.Some(absent, 3)) + "."
	}
	return caption
}

// basis counts the samples of the first measure.
func (c *sweepChart) basis() string {
	least, most, resolution := math.MaxInt, 0, 0.0
	first := c.panels[0].measure
	c.eachValue(func(panel sweepPanel, _ sweep.Series, _ sweep.Point, v view.Value) {
		if panel.measure == first {
			least, most = min(least, v.N), max(most, v.N)
		}
		if v.Unit == metric.Milliseconds {
			resolution = max(resolution, v.Resolution)
		}
	})
	sample, within := "trial", cmp.Or(c.Resolution, "exact")
	if c.Measures[first].OfInjections {
		sample = "injection"
	}
	if resolution > 0 {
		within = formatMS(humanize.RoundUp(resolution, 2))
	}
	return basis(humanize.Counts(least, most, sample)+" per point", noInterval, within)
}

func (c *sweepChart) alt() string {
	var alt strings.Builder
	alt.WriteString(c.Title() + ".")
	for _, panel := range c.panels {
		for _, s := range panel.series {
			var points []string
			for _, p := range s.Points {
				points = append(points, sweepText(p.Values[panel.measure])+" at "+p.Label)
			}
			alt.WriteString(" " + c.lineOf(s).label() + ", " + panel.title + ": " + strings.Join(points, ", ") + ".")
		}
	}
	return sanitize(alt.String())
}

func sweepText(v view.Value) string {
	format, mark := formatOf(v.Unit), v.Validity.Status.Mark()
	switch {
	case !v.Present():
		return "no value"
	case math.IsInf(v.Estimate, 1):
		return failedLabel + mark
	case v.Censored || math.IsInf(v.Under(), 1):
		return "≥ " + format(v.Estimate) + mark
	case v.Under() > 0:
		return "under " + format(humanize.RoundUp(v.Under(), 3)) + mark
	}
	return format(v.Estimate) + mark
}

func formatOf(unit metric.Unit) func(float64) string {
	switch unit {
	case metric.Milliseconds:
		return formatMS
	case metric.Ratio:
		return formatPercent
	case metric.PerSecond:
		return func(x float64) string { return formatCount(x) + "/s" }
	}
	return formatCount
}
