package plot

import (
	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A namedRow is a row of a chart that has only a horizontal axis, or a heading if draw is nil. Its name is on its left,
// and in the narrow format above it.
type namedRow struct {
	name  string
	lines float64                                        // the height of what draw draws, in multiples of the text size
	draw  func(c draw.Canvas, x func(float64) vg.Length) // c is the row's part of the data area
}

func (r namedRow) height(f Format) vg.Length {
	switch {
	case r.draw == nil:
		return f.length(2.3)
	case f.Narrow:
		return f.length(r.lines + 1.2)
	}
	return f.length(r.lines)
}

// rowsHeight returns the height of the rows and their axis.
func rowsHeight(rows []namedRow, f Format) vg.Length {
	height := f.length(2.6)
	for _, r := range rows {
		height += r.height(f)
	}
	return height
}

// drawRows draws the rows on the X axis of p, and leaves room for labels on their right.
func drawRows(dc draw.Canvas, f Format, p *gonum.Plot, rows []namedRow, room vg.Length) {
	style := textStyle(ink, f.Text, font.WeightNormal)
	left := f.length(0.6)
	for _, r := range rows {
		if r.draw != nil && !f.Narrow {
			left = min(max(left, style.Width(sanitize(r.name))+f.length(0.8)), f.Width/4)
		}
	}
	p.Y.Min, p.Y.Max = 0, 1
	p.HideY()
	p.Add(gridLines(ticksOf(p.X), nil), plotter(func(c draw.Canvas, x, _ func(float64) vg.Length) {
		for _, r := range rows {
			c.Min.Y = c.Max.Y - r.height(f)
			switch {
			case r.draw == nil:
				drawText(c, textStyle(ink, f.Text, font.WeightBold), vg.Point{X: c.Min.X - left, Y: c.Max.Y - f.length(1.5)}, r.name)
			case f.Narrow:
				drawText(c, style, vg.Point{X: c.Min.X, Y: c.Max.Y - f.length(1)}, r.name)
			default:
				drawWithin(c, style, vg.Point{X: c.Min.X - left, Y: c.Center().Y - f.length(0.35)}, r.name, left-f.length(0.6))
			}
			if c.Max.Y = c.Min.Y + f.length(r.lines); r.draw != nil {
				r.draw(c, x)
			}
			c.Max.Y = c.Min.Y
		}
	}))
	p.Draw(draw.Crop(dc, left, -min(room, (f.Width-left)*2/3), 0, 0))
}

// valueStyle is the style of the label that states the value of a bar.
func valueStyle(f Format) text.Style { return textStyle(muted, f.Text*0.95, font.WeightNormal) }
