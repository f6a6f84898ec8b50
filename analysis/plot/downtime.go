package plot

import (
	"fmt"
	"math"
	"strings"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/project"
	"nines/internal/humanize"
)

// Downtime charts the expected yearly downtime of each system and its worst case, on an axis of nines.
func Downtime(ps []*project.Projection) Chart {
	var virtual []string
	for _, p := range ps {
		if p.Modelled {
			virtual = append(virtual, p.System)
		}
	}
	return Chart{
		Name: "downtime", Title: "Projected downtime and nines per year",
		Caption: virtualNote(virtual, len(ps)) +
			"The line is the expected downtime from the injected faults at mid fault rates, and the bar is its 95% confidence interval. " +
			"The worst case assumes high fault rates, and that outages which the tests could have missed last until the repair.",
		Basis: basis(downtimeEpisodes(ps), fmt.Sprintf("%g %% confidence interval", 100*project.Level), downtimeResolution(ps)),
		Alt:   downtimeAlt(ps),
		keys: func(f Format) []legendEntry {
			return []legendEntry{lineKey("expected", stroke(ink, 1, 1.6)), areaKey("95% CI", palette[0], 0.85),
				{"worst case", func(c draw.Canvas) { worstCaseMark(c, c.Center()) }}}
		},
		axes:   axisNames{x: "nines of availability, and downtime per year"},
		height: func(f Format) vg.Length { return rowsHeight(yearRows(ps, f), f) },
		body:   func(dc draw.Canvas, f Format) { drawDowntime(dc, f, ps) },
	}
}

// downtimeEpisodes describes the number of episodes behind each projection.
func downtimeEpisodes(ps []*project.Projection) string {
	var n []string
	for _, p := range ps {
		n = append(n, fmt.Sprintf("%d for %s", p.Episodes, sanitize(p.System)))
	}
	return strings.Join(n, ", ") + " (episodes)"
}

// downtimeResolution describes the resolution of the outages, which is the longest probe period.
func downtimeResolution(ps []*project.Projection) string {
	longest, known := 0.0, true
	for _, p := range ps {
		known = known && p.Resolution > 0
		longest = max(longest, float64(p.Resolution))
	}
	switch {
	case longest == 0:
		return "unknown, because the outages were measured elsewhere"
	case !known:
		return "one probe period, " + formatMS(1000*longest) + ", where it was measured by probes"
	}
	return "one probe period, " + formatMS(1000*longest)
}

func yearRows(ps []*project.Projection, f Format) (rows []namedRow) {
	lines := 3.0
	if f.Narrow {
		lines = 3.4
	}
	for _, p := range ps {
		rows = append(rows, namedRow{p.System, lines, func(c draw.Canvas, x func(float64) vg.Length) { drawYear(c, f, p, x) }})
	}
	return rows
}

func drawDowntime(dc draw.Canvas, f Format, ps []*project.Projection) {
	room := f.length(1)
	for _, p := range ps {
		if !f.Narrow {
			room = max(room, valueStyle(f).Width(yearText(p))+f.length(1.4))
		}
	}
	ax := newPlot(f)
	ax.X.Min, ax.X.Max = yearAxis(ps)
	ax.X.Scale = gonum.LogScale{}
	ax.X.Tick.Marker = ninesTicks(f)
	drawRows(dc, f, ax, yearRows(ps, f), room)
}

// yearAxis returns an axis range, in seconds per year, that covers all projections and ends at whole
// nines. Zero downtime is drawn at its left end.
func yearAxis(ps []*project.Projection) (lo, hi float64) {
	lo, hi = project.Year/1e5, project.Year/1e3
	for _, p := range ps {
		for hi < min(project.Year, float64(max(p.To, p.Expected.Hi))) {
			hi *= 10
		}
		for from := float64(p.Expected.Lo); lo > project.Year/1e9 && lo > from; {
			lo /= 10
		}
	}
	return lo, hi
}

// ninesTicks places a tick at each whole number of nines.
func ninesTicks(f Format) tickFunc {
	return func(lo, hi float64) (out []gonum.Tick) {
		for n := range 10 {
			down := project.Year / math.Pow(10, float64(n))
			if down < lo*0.999 || down > hi*1.001 {
				continue
			}
			label := fmt.Sprintf("%d nines", n)
			if f.Narrow {
				label = fmt.Sprint(n)
			}
			out = append(out, gonum.Tick{Value: down, Label: label})
		}
		return out
	}
}

func yearText(p *project.Projection) string {
	e := p.Expected
	switch {
	case e.AtLeast:
		return "at least " + yearTime(e.Lo)
	case e.Single.Hi == 0:
		return yearTime(e.Value) + " (no outage seen)"
	}
	return fmt.Sprintf("%s (%s to %s)", yearTime(e.Value), yearTime(e.Lo), yearTime(e.Hi))
}

// yearTime formats a yearly downtime with two significant digits.
func yearTime(f project.Figure) string {
	number, unit := humanize.Rough(float64(f))
	return strings.TrimSpace(number + " " + unit)
}

// drawYear draws one system's expected downtime and worst case. In the narrow format, the text is above the bar.
func drawYear(c draw.Canvas, f Format, p *project.Projection, position func(float64) vg.Length) {
	const instant = 1e-9 // a logarithmic axis has no 0
	x := func(seconds float64) vg.Length { return clampX(c, position(min(max(seconds, instant), project.Year))) }
	middle := c.Center().Y
	label := vg.Point{X: c.Max.X + f.length(0.6), Y: middle - f.length(0.33)}
	if f.Narrow {
		middle, label = c.Max.Y-f.length(2.2), vg.Point{X: c.Min.X, Y: c.Max.Y - f.length(1)}
	}
	drawText(c, valueStyle(f), label, yearText(p))
	half := f.length(0.6)
	hi := float64(p.Expected.Hi)
	if p.Expected.AtLeast {
		hi = project.Year
	}
	c.SetColor(palette[0].alpha(0.85))
	c.Fill(box(x(float64(p.Expected.Lo)), middle-half, x(hi), middle+half))
	worstCaseMark(c, vg.Point{X: x(float64(p.To)), Y: middle})
	if at := float64(p.Expected.Value); at > 0 {
		c.StrokeLine2(stroke(ink, 1, 1.6), x(at), middle-1.4*half, x(at), middle+1.4*half)
	}
}

// worstCaseMark has a border, because it may lie on the bar.
func worstCaseMark(c draw.Canvas, at vg.Point) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: paper.solid(), Radius: 4.8, Shape: draw.BoxGlyph{}}, at)
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: palette[1].solid(), Radius: 3.5, Shape: draw.BoxGlyph{}}, at)
}

func downtimeAlt(ps []*project.Projection) string {
	var alt strings.Builder
	alt.WriteString("Expected downtime per year, with its 95% confidence interval.")
	for _, p := range ps {
		fmt.Fprintf(&alt, " %s: %s; worst case %s.", sanitize(p.System), yearText(p), yearTime(p.To))
	}
	return alt.String()
}
