package plot

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// A contentionCurve holds one system's results, by ascending number of accounts.
type contentionCurve struct {
	System
	commits, aborts []xy
}

// Contention charts commits and aborts against the number of accounts, if a matrix varies that. Each combination of
// the other axes has its own chart.
func Contention(all []analysis.Summary) (charts []Chart) {
	for _, sweep := range view.Of(all).ContentionSweeps() {
		var curves []contentionCurve
		var cells []System
		for _, s := range sweep.Cells {
			cell := System{Name: s.Name, Trials: s.Trials, hue: hueOf(all, s.Trials[0])}.behind(metric.Commits)
			cells = append(cells, cell)
			c := mergeCell(&curves, cell, BaseName(s.Trials[0]), func(c *contentionCurve) *System { return &c.System })
			accounts := float64(s.Facts().Bank.Accounts)
			c.commits = append(c.commits, xy{accounts, s.Value(metric.Commits.Metric()).Estimate})
			c.aborts = append(c.aborts, xy{accounts, s.Value(metric.AbortRate.Metric()).Estimate})
		}
		charts = append(charts, Chart{
			Name:  slug(sweep.Title("contention")),
			Title: sanitize(sweep.Title("Commits and aborts by number of accounts")),
			Caption: "With fewer accounts, more transactions use the same ones. " +
				"Aborts are the share of transactions that the client saw rolled back, after any retries by the system.",
			Basis:  basis(trialsEach(cells)+" per point", noInterval, "exact"),
			Alt:    contentionAlt(curves),
			keys:   func(Format) []legendEntry { return systemKeys(curves) },
			axes:   axisNames{x: "accounts"},
			height: func(f Format) vg.Length { return f.pickHeight(400, 360) },
			body: func(upper draw.Canvas, f Format) {
				lower := upper
				lower.Max.Y = upper.Center().Y
				upper.Min.Y = lower.Max.Y
				drawContention(upper, f, "commits per second", curves, formatCount, func(c contentionCurve) []xy { return c.commits })
				drawContention(lower, f, "aborts", curves, formatPercent, func(c contentionCurve) []xy { return c.aborts })
			},
		}.of(cells...))
	}
	return charts
}

func drawContention(dc draw.Canvas, f Format, name string, curves []contentionCurve, format func(float64) string,
	of func(contentionCurve) []xy) {
	dc.Max.Y -= f.length(1.2)
	drawText(dc, textStyle(muted, f.Text, font.WeightBold), vg.Point{X: dc.Min.X, Y: dc.Max.Y}, name)
	dc.Max.Y -= f.length(0.6)
	var accounts []float64
	top := 0.01
	for _, c := range curves {
		for _, point := range of(c) {
			accounts = append(accounts, point.X)
			if point.Y > top {
				top = point.Y
			}
		}
	}
	slices.Sort(accounts)
	var ticks []gonum.Tick
	for _, n := range slices.Compact(slices.Clone(accounts)) {
		ticks = append(ticks, gonum.Tick{Value: n, Label: formatCount(n)})
	}
	p := newPlot(f)
	p.X.Scale = gonum.LogScale{}
	p.X.Min = slices.Min(accounts) / 1.15
	p.X.Max = slices.Max(accounts) * 1.15
	p.X.Tick.Marker = gonum.ConstantTicks(ticks)
	p.Y.Min = 0
	p.Y.Max = top * 1.1
	p.Y.Tick.Marker = withGutter(linearTicks(4, format))
	p.Add(gridLines(ticks, ticksOf(p.Y)))
	for _, c := range curves {
		p.Add(c.markedLine(of(c)))
	}
	p.Draw(dc)
}

// markedLine connects the finite points, and marks each with the system's glyph.
func (s System) markedLine(points []xy) plotter {
	points = slices.DeleteFunc(slices.Clone(points), func(p xy) bool { return !finite(p.Y) })
	return func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		s.line(points, stroke(s.tint(), 1, 1.7))(canvas, x, y)
		glyph := draw.GlyphStyle{Color: s.tint().solid(), Radius: 2.8, Shape: s.glyph()}
		for _, p := range points {
			canvas.DrawGlyphNoClip(glyph, vg.Point{X: x(p.X), Y: y(p.Y)})
		}
	}
}

func contentionAlt(curves []contentionCurve) string {
	var alt strings.Builder
	alt.WriteString("Commits and aborts by number of accounts.")
	for _, c := range curves {
		for i, p := range c.commits {
			fmt.Fprintf(&alt, " %s with %.0f accounts: %s commits per second, %.0f%% aborts.", c.label(), p.X, Three(p.Y), 100*c.aborts[i].Y)
		}
	}
	return alt.String()
}
