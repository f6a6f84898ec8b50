package plot

import (
	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/internal/view"
)

// drawStanding draws which requests succeeded under a fault, as a cell or half a cell of a fault tolerance map.
func drawStanding(dc draw.Canvas, s *view.Standing, area vg.Rectangle, size vg.Length) {
	fill, alpha, on := standingColors(s)
	if alpha > 0 {
		dc.SetColor(fill.alpha(alpha))
		dc.Fill(area.Path())
	}
	dc.SetLineStyle(stroke(axis, 1, 0.5))
	dc.Stroke(area.Path())
	text := s.Says
	if view.Deviates(s) {
		const in = 0.4
		dc.SetLineStyle(stroke(alarm, 1, 1.4))
		dc.Stroke(box(area.Min.X+in, area.Min.Y+in, area.Max.X-in, area.Max.Y-in))
		text += "!"
	}
	middle := vg.Point{X: (area.Min.X + area.Max.X) / 2, Y: (area.Min.Y+area.Max.Y)/2 - size*0.36}
	drawText(dc, aligned(textStyle(on, size, font.WeightNormal), draw.XCenter), middle, text)
}

// standingColors returns the fill and text colours of a cell. Full availability is dark, partial availability is
// lighter and none is blank, so the map is also readable in greyscale.
func standingColors(s *view.Standing) (fill tint, alpha float64, on tint) {
	switch s.Says {
	case view.BothServed:
		return palette[0], 1, paper
	case view.ReadsServed, view.WritesServed:
		return palette[1], 0.45, ink
	case view.NoneServed, view.NotJudged:
		return paper, 0, muted
	case view.MixedServed:
		return band, 0.3, ink
	}
	return palette[4], 0.55, ink // the cell shows the percentage of keys served
}

// standingKeys returns legend entries for the results that occur in the maps.
func standingKeys(maps []ToleranceMap) []legendEntry {
	seen := map[string]bool{}
	for _, m := range maps {
		for _, r := range m.Rows {
			for _, p := range append(append([]view.Pair(nil), r.Killed...), r.Split...) {
				for _, s := range p {
					if s != nil {
						seen[standingClass(s)] = true
					}
				}
			}
		}
	}
	var keys []legendEntry
	for _, k := range []struct{ says, label string }{
		{view.BothServed, "reads and writes"}, {view.ReadsServed, "reads only"}, {view.WritesServed, "writes only"}, {partServed, "percent of the keys"},
		{view.NoneServed, "nothing"}, {view.MixedServed, "inconsistent"}, {view.NotJudged, "not evaluated"},
	} {
		if seen[k.says] {
			keys = append(keys, legendEntry{k.label, func(c draw.Canvas) {
				says := k.says
				if says == partServed {
					says = "67"
				}
				s := view.Standing{Says: says, Agrees: true}
				area := c.Rectangle
				area.Min.Y, area.Max.Y = area.Min.Y-1, area.Max.Y+1
				drawStanding(c, &s, area, (c.Max.Y-c.Min.Y)*0.95)
			}})
		}
	}
	return keys
}

// partServed is the legend class of all cells that show a percentage.
const partServed = "%"

func standingClass(s *view.Standing) string {
	switch s.Says {
	case view.BothServed, view.ReadsServed, view.WritesServed, view.NoneServed, view.MixedServed, view.NotJudged:
		return s.Says
	}
	return partServed
}
