package plot

import (
	"fmt"
	"math"
	"strings"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// Windows charts each system's worst availability in any window, against the window length. The success
// ratio is solid and user-uptime is dashed. If a system has several trials, their median is drawn. ok is
// false if no trial has windowed results.
func Windows(all []analysis.Summary) (c Chart, ok bool) {
	systems := Systems(all)
	var lines []windowLine
	for i, s := range systems {
		systems[i] = s.behind(metric.Worst1s)
		for _, users := range []bool{true, false} {
			if pts := toXY(s.model().WindowCurve(users)); len(pts) > 0 {
				lines = append(lines, windowLine{systems[i], users, pts})
			}
		}
	}
	if len(lines) == 0 {
		return Chart{}, false
	}
	return Chart{
		Name: "windows", Title: "Worst availability by window length",
		Caption: fmt.Sprintf("The lowest fraction of requests within the SLO (solid) and the lowest user-uptime (dashed) in any window of a given length. The right end is the whole trial.%s", windowTrials(systems)),
		Basis:   basis(operationsEach(systems)+" in "+trialsEach(systems)+" per system", noInterval, "windows begin every "+windowGrid(all)),
		Alt:     windowsAlt(lines),
		keys: func(Format) []legendEntry {
			return append(systemKeys(systems), lineKey("requests within SLO", stroke(muted, 1, 1.8)), seriesKey("user-uptime", stroke(muted, 1, 1.1, 4, 2.5)))
		},
		axes:   axisNames{x: "window length", y: "worst availability"},
		height: func(f Format) vg.Length { return f.pickHeight(260, 220) },
		body:   func(dc draw.Canvas, f Format) { drawWindows(dc, f, lines) },
	}.of(systems...), true
}

// A windowLine is one curve. X is the window length in ms, and Y is the worst availability.
type windowLine struct {
	system System
	users  bool
	pts    []xy
}

func drawWindows(dc draw.Canvas, f Format, lines []windowLine) {
	p := newPlot(f)
	lo, hi := math.Inf(1), 0.0
	for _, l := range lines {
		lo, hi = min(lo, l.pts[0].X), max(hi, l.pts[len(l.pts)-1].X)
	}
	p.X.Min, p.X.Max, p.X.Scale = lo, max(hi, lo*10), gonum.LogScale{}
	p.X.Tick.Marker = tickFunc(decadeTicks)
	p.Y.Min, p.Y.Max = 0, 1
	p.Y.Tick.Marker = withGutter(linearTicks(5, formatPercent))
	p.Add(gridLines(ticksOf(p.X), linearTicks(5, formatPercent)(0, 1)))
	for _, l := range lines {
		p.Add(l.draw())
	}
	p.Draw(draw.Crop(dc, 0, -f.length(0.8), 0, -f.length(0.4)))
}

func (l windowLine) draw() plotter {
	style := stroke(l.system.tint(), 1, 1.9)
	if l.users {
		style = stroke(l.system.tint(), 0.9, 1.1, 4, 2.5)
	}
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		l.system.line(l.pts, style)(c, x, y)
		if l.users {
			return
		}
		glyph := draw.GlyphStyle{Color: style.Color, Radius: 2.6, Shape: l.system.glyph()}
		for _, p := range l.pts {
			c.DrawGlyphNoClip(glyph, vg.Point{X: x(p.X), Y: y(p.Y)})
		}
	}
}

// windowGrid formats the step between window starts, taken from the first trial that has windows.
func windowGrid(all []analysis.Summary) string {
	for i := range all {
		if len(all[i].Windows.Ops) > 0 {
			return formatMS(float64(all[i].Windows.BinMS))
		}
	}
	return ""
}

// windowTrials returns caption text that gives the number of trials per line.
func windowTrials(systems []System) string {
	least, most := math.MaxInt, 0
	for _, s := range systems {
		n := view.CountTrials(s.Trials)
		least, most = min(least, n), max(most, n)
	}
	switch {
	case most <= 1:
		return " Each line is one trial."
	case least < most:
		return fmt.Sprintf(" Each line is the median of %d to %d trials.", least, most)
	}
	return fmt.Sprintf(" Each line is the median of %d trials.", most)
}

func windowsAlt(lines []windowLine) string {
	var alt strings.Builder
	alt.WriteString("The lowest fraction of requests within the SLO in any window, by its length.")
	for _, l := range lines {
		if l.users {
			continue
		}
		fmt.Fprintf(&alt, " %s:", l.system.label())
		for i, p := range l.pts {
			if i > 0 {
				alt.WriteString(",")
			}
			fmt.Fprintf(&alt, " %s %s", formatMS(p.X), formatPercent(math.Round(p.Y*1e4)/1e4))
		}
		alt.WriteString(".")
	}
	return alt.String()
}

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
