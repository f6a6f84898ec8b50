package plot

import (
	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
)

func faultCellText(c view.FaultCell) string {
	return faultgrid.Seconds(c) + c.Status().Mark()
}

func faultCellStyle(f Format, c view.FaultCell) text.Style {
	style := textStyle(ink, f.Text, font.WeightNormal)
	switch {
	case c.Best:
		style.Font.Weight = font.WeightBold
	case !(c.Outage.Estimate > 0):
		style.Color = muted.solid()
	}
	return aligned(style, text.XCenter)
}

// drawFaultCell fills the canvas with one cell of a heat map.
func drawFaultCell(dc draw.Canvas, f Format, c view.FaultCell, shade float64) {
	if shade > 0 {
		dc.SetColor(alarm.alpha(shade))
		dc.Fill(dc.Rectangle.Path())
	}
	for _, t := range faultgrid.Traits(c) {
		drawTrait(dc, t)
		if t == faultgrid.NeverRecovered { // hatching would make the number hard to read
			half := vg.Point{X: faultCellStyle(f, c).Width(faultCellText(c))/2 + 1, Y: f.length(0.46)}
			plate := vg.Rectangle{Min: dc.Center().Sub(half), Max: dc.Center().Add(half)}.Path()
			dc.SetColor(paper.solid())
			dc.Fill(plate)
			dc.SetColor(alarm.alpha(shade))
			dc.Fill(plate)
		}
	}
	drawText(dc, faultCellStyle(f, c), dc.Center().Sub(vg.Point{Y: f.length(0.35)}), faultCellText(c))
}

// drawTrait gives each trait its own shape and its own part of the cell, so that they combine and need no colour.
func drawTrait(c draw.Canvas, t faultgrid.Trait) {
	const corner, inset = 6, 2.8
	switch t {
	case faultgrid.Best:
		c.SetLineStyle(stroke(muted, 1, 0.7))
		c.Stroke(c.Rectangle.Path())
	case faultgrid.NeverRecovered:
		hatch(c, stroke(ink, 0.6, 0.7))
	case faultgrid.PartlyRecovered:
		c.SetColor(ink.solid())
		c.Fill(polygon(c.Max, c.Max.Sub(vg.Point{X: corner}), c.Max.Sub(vg.Point{Y: corner})))
	case faultgrid.Slow:
		c.StrokeLine2(stroke(ink, 1, 2, 1.2, 1.6), c.Min.X, c.Min.Y+1.4, c.Max.X, c.Min.Y+1.4)
	case faultgrid.Degraded:
		c.StrokeLine2(stroke(alarm, 1, 2, 3, 2), c.Min.X, c.Min.Y+1.4, c.Max.X, c.Min.Y+1.4)
	case faultgrid.NeverCaughtUp:
		c.SetColor(alarm.solid())
		c.Fill(box(c.Max.X-inset, c.Min.Y, c.Max.X, c.Max.Y))
	case faultgrid.LostWrites:
		c.SetColor(ink.solid())
		c.Fill(box(c.Min.X, c.Min.Y, c.Min.X+inset, c.Max.Y))
	case faultgrid.NoLeader:
		c.SetLineStyle(stroke(axis, 1, 0.7, 0.8, 1.8))
		c.Stroke(c.Rectangle.Path())
	}
}

// hatch covers the canvas with rising diagonal lines.
func hatch(c draw.Canvas, style draw.LineStyle) {
	const spacing = 4.5
	var lines vg.Path
	height := c.Size().Y
	for x := c.Min.X - height + spacing/2; x < c.Max.X; x += spacing {
		from, to := max(x, c.Min.X), min(x+height, c.Max.X)
		lines.Move(vg.Point{X: from, Y: c.Min.Y + from - x})
		lines.Line(vg.Point{X: to, Y: c.Min.Y + to - x})
	}
	c.SetLineStyle(style)
	c.Stroke(lines)
}

func traitKey(t faultgrid.Trait) legendEntry {
	return legendEntry{t.Label(), func(c draw.Canvas) {
		if t != faultgrid.Best && t != faultgrid.NoLeader { // those outline the cell themselves
			c.SetColor(alarm.alpha(0.2))
			c.Fill(c.Rectangle.Path())
		}
		drawTrait(c, t)
	}}
}
