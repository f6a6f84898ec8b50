package plot

import (
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
)

// worstLengths are the window lengths that are marked below a chart over time, longest first, with their
// opacities.
var worstLengths = []struct {
	ms      float64
	opacity float64
}{{10_000, 0.22}, {1000, 0.5}, {100, 1}}

// worstNote is the caption text that explains the strip which marks a trial's least available windows.
const worstNote = " The strip under the axis marks the worst 10 s, 1 s and 100 ms; shorter windows are darker."

// worstWindows returns the trial's worst window of each marked length, unless it was fully available.
func worstWindows(t *analysis.Summary) []shadedWindow {
	var out []shadedWindow
	for _, l := range worstLengths {
		for _, w := range t.Windows.Ops {
			if float64(w.Length) == l.ms && w.Ratio < 1 {
				out = append(out, shadedWindow{float64(w.Start) / 1000, float64(w.Start+w.Length) / 1000, l.opacity})
			}
		}
	}
	return out
}

type shadedWindow struct{ from, to, opacity float64 } // from and to are in seconds

// worstStrip draws the worst windows in a strip under dc, in which p has been drawn.
func worstStrip(dc draw.Canvas, f Format, p *gonum.Plot, windows []shadedWindow) {
	area := p.DataCanvas(dc)
	x := func(s float64) vg.Length { return area.X(p.X.Norm(s)) }
	y0, y1 := dc.Min.Y-f.length(0.75), dc.Min.Y-f.length(0.25)
	area.StrokeLine2(stroke(axis, 0.5, 0.4), area.Min.X, y0, area.Max.X, y0)
	for _, w := range windows {
		x0, x1 := clampX(area, x(w.from)), clampX(area, x(w.to))
		area.SetColor(alarm.alpha(w.opacity))
		area.Fill(box(x0, y0, max(x1, x0+0.8), y1))
	}
}

// worstHeight returns the height of the strip that marks the least available windows, or 0 if there are
// none.
func worstHeight(f Format, windows []shadedWindow) vg.Length {
	if len(windows) == 0 {
		return 0
	}
	return f.length(0.9)
}

func worstSwatch(c draw.Canvas) {
	for _, l := range worstLengths {
		c.SetColor(alarm.alpha(l.opacity))
		c.Fill(box(c.Min.X, c.Center().Y-2.5, c.Max.X, c.Center().Y+2.5))
		c.Min.X = c.Center().X
	}
}
