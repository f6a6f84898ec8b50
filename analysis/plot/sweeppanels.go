package plot

import (
	"math"
	"slices"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/internal/sweep"
	"nines/analysis/internal/view"
)

func (c *sweepChart) tiles(f Format) draw.Tiles {
	n, most := len(c.panels), 3
	switch {
	case f.Narrow && n <= 3:
		most = 1
	case f.Narrow || n == 4:
		most = 2
	case n > 6:
		most = 4
	}
	columns := min(n, most)
	return draw.Tiles{Cols: columns, Rows: (n + columns - 1) / columns, PadX: f.length(1.5), PadY: f.length(0.8)}
}

func (c *sweepChart) height(f Format) vg.Length {
	if rows := c.tiles(f).Rows; rows > 1 {
		return vg.Length(rows) * f.pickHeight(180, 165)
	}
	return f.pickHeight(280, 230)
}

func (c *sweepChart) draw(dc draw.Canvas, f Format) {
	tiles := c.tiles(f)
	var titles []textBlock
	for _, panel := range c.panels {
		titles = append(titles, wrap(textStyle(muted, f.Text, font.WeightBold), tiles.At(dc, 0, 0).Size().X, panel.title))
	}
	for i, panel := range c.panels {
		tile := tiles.At(dc, i%tiles.Cols, i/tiles.Cols)
		titles[i].draw(tile, vg.Point{X: tile.Min.X, Y: tile.Max.Y})
		tile.Max.Y -= tallest(titles) + f.length(0.8)
		p := newPlot(f)
		xs := c.setX(p)
		place := c.setY(p, c.Measures[panel.measure])
		for _, s := range panel.series {
			p.Add(c.plotSeries(f, s, panel.measure, xs, place))
		}
		p.Draw(tile)
	}
}

// setX gives the horizontal axis a tick at each position, and returns their coordinates. The axis is logarithmic if it
// spans a factor of ten. If two positions start at the same value, it only has them in order.
func (c *sweepChart) setX(p *gonum.Plot) map[sweep.Position]float64 {
	tied := len(slices.CompactFunc(slices.Clone(c.Positions), func(a, b sweep.Position) bool { return a.X == b.X })) < len(c.Positions)
	xs := map[sweep.Position]float64{}
	var ticks []gonum.Tick
	for i, at := range c.Positions {
		if xs[at] = at.X; tied {
			xs[at] = float64(i)
		}
		ticks = append(ticks, gonum.Tick{Value: xs[at], Label: sanitize(at.Label)})
	}
	p.X.Tick.Marker = gonum.ConstantTicks(ticks)
	const margin = 0.06 // keeps the glyphs off the labels
	lo, hi := ticks[0].Value, ticks[len(ticks)-1].Value
	p.X.Min, p.X.Max = lo-margin*(hi-lo), hi+margin*(hi-lo)
	if lo > 0 && hi >= 10*lo {
		factor := math.Pow(hi/lo, margin)
		p.X.Min, p.X.Max, p.X.Scale = lo/factor, hi*factor, gonum.LogScale{}
	}
	return xs
}

// setY sets the vertical axis, which all panels of a metric share, and adds the grid. It returns where a value goes on it.
func (c *sweepChart) setY(p *gonum.Plot, m sweep.Measure) (place func(float64) float64) {
	lo, hi, failed := math.Inf(1), 0.0, false
	c.eachValue(func(panel sweepPanel, _ sweep.Series, _ sweep.Point, v view.Value) {
		if c.Measures[panel.measure].ID != m.ID {
			return
		}
		if low, high := extent(v); finite(high) {
			lo, hi = min(lo, low), max(hi, high)
		}
		failed = failed || math.IsInf(v.Estimate, 1)
	})
	if !m.Logarithmic {
		if hi == 0 {
			hi = 1
		}
		p.Y.Min, p.Y.Max = 0, 1.12*hi
		p.Y.Tick.Marker = withGutter(linearTicks(5, formatOf(m.Unit)))
		p.Add(gridLines(ticksOf(p.X), ticksOf(p.Y)))
		return func(y float64) float64 { return y }
	}
	lo, hi = logRange(max(lo, minLogMS), max(hi, minLogMS)) // a latency can be 0 in virtual time
	lane := addLogGrid(p, lo, hi, failed, failedLabel)
	return func(y float64) float64 { return min(max(y, minLogMS), lane.middle()) }
}

// extent returns the range of a value's samples, which includes the bound of a value that was too small to measure.
func extent(v view.Value) (low, high float64) {
	low, high = v.Estimate, v.Estimate
	if finite(v.Under()) {
		high = max(high, v.Under())
	}
	for _, s := range v.Samples {
		if finite(s.Estimate) {
			low, high = min(low, s.Estimate), max(high, s.Estimate)
		}
	}
	return low, high
}

// plotSeries draws a line, which has a gap where a value is missing.
func (c *sweepChart) plotSeries(f Format, s sweep.Series, measure int, xs map[sweep.Position]float64, place func(float64) float64) plotter {
	system := c.lineOf(s)
	// Each line is shifted a little, so that equal values do not hide each other.
	aside := f.length(min(0.13, 0.6/float64(len(c.lines)))) * vg.Length(2*system.Index-len(c.lines)+1)
	return func(canvas draw.Canvas, exact, y func(float64) vg.Length) {
		x := func(v float64) vg.Length { return exact(v) + aside }
		var points []xy
		for _, p := range s.Points {
			points = append(points, xy{xs[p.Position], place(p.Values[measure].Estimate)})
		}
		system.line(points, stroke(system.tint(), 1, 1.7))(canvas, x, y)
		for i, p := range points {
			if !finite(p.Y) {
				continue
			}
			v, at := s.Points[i].Values[measure], vg.Point{X: x(p.X), Y: y(p.Y)}
			if low, high := extent(v); low < high {
				canvas.StrokeLine2(stroke(system.tint(), 0.45, 3), at.X, y(place(low)), at.X, y(place(high)))
			}
			canvas.DrawGlyphNoClip(draw.GlyphStyle{Color: system.tint().solid(), Radius: 2.8, Shape: system.glyph()}, at)
			if v.Censored || math.IsInf(v.Under(), 1) {
				upArrow(canvas, at.X, at.Y+4, system.tint())
			}
			drawText(canvas, textStyle(ink, f.Text, font.WeightNormal), at.Add(vg.Point{X: 4, Y: 3}), v.Validity.Status.Mark())
		}
	}
}

// upArrow marks a lower bound.
func upArrow(c draw.Canvas, x, foot vg.Length, t tint) {
	const length, head = 9, 2.5
	tip := vg.Point{X: x, Y: foot + length}
	c.StrokeLines(stroke(t, 1, 1.1), []vg.Point{{X: x, Y: foot}, tip},
		[]vg.Point{tip.Add(vg.Point{X: -head, Y: -head}), tip, tip.Add(vg.Point{X: head, Y: -head})})
}
