package plot

import (
	"fmt"
	"math"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/base/faultstages"
	"nines/internal/base/humanize"
)

// FailoverTable charts the downtime and the lost writes of every system, with a panel for each fault. ok
// is false unless several systems got two to six faults, often enough for a confidence interval.
func FailoverTable(all []analysis.Summary) (c Chart, ok bool) {
	run := view.Of(all)
	if !run.Tabulated() {
		return Chart{}, false
	}
	g := newFailoverGrid(run)
	return Chart{
		Name: "failover-table", Title: "Median " + run.DowntimeMetric().Metric().Label + " and lost writes",
		Caption: "The axis is logarithmic. Downtime that was too short to detect is at its left end. Lost writes are totals over all injections.",
		Basis:   basis(humanize.Counts(g.fewest, g.most, "injection")+" per cell", "95% confidence intervals of the median", formatMS(g.resolution)),
		Alt:     g.alt(),
		keys: func(Format) []legendEntry {
			keys := []legendEntry{
				{"median", func(c draw.Canvas) { medianDot(c, c.Center()) }},
				areaKey("95% confidence interval", palette[0], 0.3),
				{"one injection", func(c draw.Canvas) { injectionTick(c, c.Center()) }},
			}
			if g.firstWrites {
				keys = append(keys, legendEntry{"first write after the fault, if it differs", func(c draw.Canvas) { firstWriteRing(c, c.Center()) }})
			}
			return keys
		},
		axes: axisNames{x: run.DowntimeMetric().Metric().Label},
		height: func(f Format) vg.Length {
			return g.panelHeight(f) * vg.Length((len(g.faults)+g.across(f)-1)/g.across(f))
		},
		body: g.draw,
	}.of(WholeSystems(all)...), true
}

// A failoverGrid has a cell for each fault and system.
type failoverGrid struct {
	systems, faults []string
	cells           [][]failoverCell // by fault, then by system
	lo, hi          float64          // range of the downtime axis, in ms
	fewest, most    int              // lowest and highest number of fault injections in a cell
	resolution      float64
	firstWrites     bool // some cell shows the time to the first write
}

type failoverCell struct {
	downtime, lost view.Value
	firstWrite     float64 // median time to the first successful write, in ms; 0 if the downtime tells it
}

func newFailoverGrid(run *view.Run) *failoverGrid {
	g := &failoverGrid{fewest: math.MaxInt, lo: 1000, hi: 2000}
	for _, s := range run.Systems {
		g.systems = append(g.systems, sanitize(strings.TrimSpace(s.Name+" "+humanize.All(s.Versions()))))
	}
	for _, f := range run.Faults {
		var column []failoverCell
		for _, s := range run.Systems {
			in := s.Under(f)
			v := in.Value(run.DowntimeMetric().Metric())
			cell := failoverCell{downtime: v, lost: in.Value(metric.LostWrites.Metric())}
			if first, ok := in.FirstWrite(); ok {
				cell.firstWrite, g.firstWrites = first.Estimate, true
				g.lo, g.hi = min(g.lo, first.Estimate), max(g.hi, first.Estimate)
			}
			if column = append(column, cell); !v.Present() {
				continue
			}
			g.fewest, g.most, g.resolution = min(g.fewest, v.N), max(g.most, v.N), max(g.resolution, v.Resolution)
			for _, x := range v.Samples {
				if shown := max(x.Estimate, x.Floor); shown > 0 {
					g.lo, g.hi = min(g.lo, shown), max(g.hi, shown)
				}
			}
		}
		name := sanitize(faultstages.Name(f.Spec))
		if f.For > 0 {
			name += " for " + formatMS(float64(f.For))
		}
		g.faults, g.cells = append(g.faults, name), append(g.cells, column)
	}
	g.lo, g.hi = math.Pow(10, math.Floor(math.Log10(g.lo))), 1.2*g.hi
	return g
}

// The heights of a panel's heading, of one system's row and of the axis, in multiples of the text size.
const gridHeading, gridRow, gridAxis = 2.0, 2.7, 2.2

func (g *failoverGrid) panelHeight(f Format) vg.Length {
	return f.length(gridHeading + gridRow*float64(len(g.systems)) + gridAxis)
}

// across returns how many fault panels are drawn in one row.
func (g *failoverGrid) across(f Format) int {
	if f.Narrow {
		return 1
	}
	return min(4, len(g.faults))
}

func (g *failoverGrid) draw(dc draw.Canvas, f Format) {
	names, left := textStyle(ink, f.Text, font.WeightNormal), vg.Length(0)
	for _, name := range g.systems {
		left = min(max(left, names.Width(name)+f.length(1.2)), dc.Size().X*0.45)
	}
	across := g.across(f)
	width := (dc.Size().X - left) / vg.Length(across)
	for i := range g.faults {
		top, start := dc.Max.Y-g.panelHeight(f)*vg.Length(i/across), dc.Min.X+left+width*vg.Length(i%across)
		x := func(ms float64) vg.Length {
			return start + (width-f.length(1.6))*vg.Length(math.Log(min(max(ms, g.lo), g.hi)/g.lo)/math.Log(g.hi/g.lo))
		}
		bold := textStyle(ink, f.Text, font.WeightBold)
		drawWithin(dc, bold, vg.Point{X: start, Y: top - f.length(1.3)}, g.faults[i], width-f.length(0.5))
		top -= f.length(gridHeading)
		g.drawAxis(dc, f, top, x)
		for k, cell := range g.cells[i] {
			bottom := top - f.length(gridRow*float64(k+1))
			if i%across == 0 {
				drawWithin(dc, names, vg.Point{X: dc.Min.X, Y: bottom + f.length(1)}, g.systems[k], left-f.length(0.6))
			}
			dc.StrokeLine2(stroke(grid, 1, 0.7), x(g.lo), bottom, x(g.hi), bottom)
			cell.draw(dc, f, bottom, start+width, x)
		}
	}
}

// drawAxis draws a line and a label for each power of ten.
func (g *failoverGrid) drawAxis(dc draw.Canvas, f Format, top vg.Length, x func(float64) vg.Length) {
	bottom := top - f.length(gridRow*float64(len(g.systems)))
	for ms := g.lo; ms <= g.hi; ms *= 10 {
		dc.StrokeLine2(stroke(grid, 1, 0.7), x(ms), top, x(ms), bottom)
		drawText(dc, aligned(textStyle(muted, f.Text*0.85, font.WeightNormal), text.XCenter), vg.Point{X: x(ms), Y: bottom - f.length(1.2)}, formatMS(ms))
	}
}

func (c failoverCell) draw(dc draw.Canvas, f Format, bottom, right vg.Length, x func(float64) vg.Length) {
	v, at := c.downtime, vg.Point{X: x(0) + f.length(0.3), Y: bottom + f.length(1.5)}
	words := textStyle(ink, f.Text*0.9, font.WeightNormal)
	label, lost := c.text(), c.loss()
	if long := label + c.first(); at.X+words.Width(long+"  "+lost) <= right {
		label = long
	}
	drawText(dc, words, at, label)
	if lost != "" {
		at.X += words.Width(label) + f.length(0.6)
		drawText(dc, textStyle(alarm, f.Text*0.9, font.WeightBold), at, lost)
	}
	if !v.Present() {
		return
	}
	y := bottom + f.length(0.7)
	if v.HasInterval() {
		dc.SetColor(palette[0].alpha(0.3))
		dc.Fill(box(x(v.Lo), y-f.length(0.4), x(v.Hi), y+f.length(0.4)))
	}
	for _, s := range v.Samples {
		injectionTick(dc, vg.Point{X: x(s.Estimate), Y: y})
	}
	medianDot(dc, vg.Point{X: x(v.Estimate), Y: y})
	if c.firstWrite > 0 {
		firstWriteRing(dc, vg.Point{X: x(c.firstWrite), Y: y})
	}
}

func firstWriteRing(c draw.Canvas, at vg.Point) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: palette[1].solid(), Radius: 3, Shape: draw.RingGlyph{}}, at)
}

func medianDot(c draw.Canvas, at vg.Point) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: palette[0].solid(), Radius: 3, Shape: draw.CircleGlyph{}}, at)
}

func injectionTick(c draw.Canvas, at vg.Point) {
	c.StrokeLine2(stroke(palette[0], 1, 0.7), at.X, at.Y-4, at.X, at.Y+4)
}

// text formats the median downtime.
func (c failoverCell) text() string {
	v := c.downtime
	mark := markOf(v.Validity.Status).suffix()
	switch {
	case v.Missing == metric.NotApplicable:
		return "n/a"
	case !v.Present():
		return "not measured"
	case v.Censored:
		return "≥ " + Time(analysis.MS(v.Estimate)) + mark
	case v.Under() > 0:
		return "under " + Time(analysis.MS(humanize.RoundUp(v.Under(), 3))) + mark
	}
	return Time(analysis.MS(v.Estimate)) + mark
}

// first formats the time to the first write as a suffix of the downtime, or returns "" if it is not shown.
func (c failoverCell) first() string {
	if c.firstWrite > 0 {
		return ", first write " + Time(analysis.MS(c.firstWrite))
	}
	return ""
}

// loss formats the lost writes, or returns "" if there were none.
func (c failoverCell) loss() string {
	if c.lost.Estimate > 0 {
		return fmt.Sprintf("%.0f lost", c.lost.Estimate)
	}
	return ""
}

func (g *failoverGrid) alt() string {
	var alt strings.Builder
	alt.WriteString("Median downtime and lost writes.")
	for i, fault := range g.faults {
		var cells []string
		for k, c := range g.cells[i] {
			cells = append(cells, strings.TrimSuffix(g.systems[k]+" "+c.text()+c.first()+", "+c.loss(), ", "))
		}
		alt.WriteString(" " + fault + ": " + strings.Join(cells, "; ") + ".")
	}
	return alt.String()
}
