package plot

import (
	"slices"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/internal/view"
)

// plotter draws into the data area of a plot. It has no data range of its own:
// every chart sets its axes.
type plotter func(c draw.Canvas, x, y func(float64) vg.Length)

// Plot implements gonum's Plotter.
func (p plotter) Plot(c draw.Canvas, plt *gonum.Plot) {
	x, y := plt.Transforms(&c)
	p(c, x, y)
}

// xy is a point in data units. A non-finite coordinate makes a gap in a line.
type xy struct{ X, Y float64 }

// eachSegment splits points at the gaps, and calls each with every segment in canvas units.
func eachSegment(pts []xy, x, y func(float64) vg.Length, each func([]vg.Point)) {
	var run []vg.Point
	for _, p := range pts {
		if !finite(p.Y) || !finite(p.X) {
			if len(run) > 0 {
				each(run)
				run = nil
			}
			continue
		}
		run = append(run, vg.Point{X: x(p.X), Y: y(p.Y)})
	}
	if len(run) > 0 {
		each(run)
	}
}

// line draws a polyline, clipped to the data area. An isolated point becomes a dot.
func line(pts []xy, style draw.LineStyle) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		eachSegment(pts, x, y, func(run []vg.Point) {
			if len(run) == 1 {
				c.DrawGlyph(draw.GlyphStyle{Color: style.Color, Radius: style.Width, Shape: draw.CircleGlyph{}}, run[0])
				return
			}
			c.StrokeLines(style, c.ClipLinesXY(run)...)
		})
	}
}

// glyphsAt draws a glyph at each finite point, in each of the styles.
func glyphsAt(pts []xy, styles ...draw.GlyphStyle) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		eachSegment(pts, x, y, func(run []vg.Point) {
			for _, at := range run {
				for _, style := range styles {
					c.DrawGlyphNoClip(style, at)
				}
			}
		})
	}
}

// area fills the space between two lines with the same X values, except where either has a gap.
func area(low, high []xy, t tint, alpha float64) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		c.SetColor(t.alpha(alpha))
		var upper, lower []vg.Point
		flush := func() {
			if len(upper) > 1 {
				for _, l := range slices.Backward(lower) {
					upper = append(upper, l)
				}
				if visible := c.ClipPolygonXY(upper); len(visible) > 0 {
					c.Fill(polygon(visible...))
				}
			}
			upper, lower = nil, nil
		}
		for i := range high {
			if !finite(high[i].Y) || !finite(low[i].Y) {
				flush()
				continue
			}
			upper = append(upper, vg.Point{X: x(high[i].X), Y: y(high[i].Y)})
			lower = append(lower, vg.Point{X: x(low[i].X), Y: y(low[i].Y)})
		}
		flush()
	}
}

// noDataLabel draws the message for a chart without data.
func noDataLabel(f Format) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		style := aligned(textStyle(muted, f.Text*1.1, font.WeightNormal), text.XCenter)
		drawText(c, style, c.Center(), "no request was recorded")
	}
}

// horizontalLine returns a line at height y with the same X values as pts.
func horizontalLine(pts []xy, y float64) []xy {
	out := make([]xy, len(pts))
	for i, p := range pts {
		out[i] = xy{p.X, y}
	}
	return out
}

// gridLines draws a grid line at each labelled tick. Either list may be nil.
func gridLines(vertical, horizontal []gonum.Tick) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		style := stroke(grid, 1, 0.6)
		for _, t := range vertical {
			if v := x(t.Value); !t.IsMinor() && c.ContainsX(v) {
				c.StrokeLine2(style, v, c.Min.Y, v, c.Max.Y)
			}
		}
		for _, t := range horizontal {
			if v := y(t.Value); !t.IsMinor() && c.ContainsY(v) {
				c.StrokeLine2(style, c.Min.X, v, c.Max.X, v)
			}
		}
	}
}

// ticksOf returns the ticks of an axis.
func ticksOf(a gonum.Axis) []gonum.Tick { return a.Tick.Marker.Ticks(a.Min, a.Max) }

func toXY(curve []view.Point) (points []xy) {
	for _, p := range curve {
		points = append(points, xy(p))
	}
	return points
}
