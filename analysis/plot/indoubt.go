package plot

import (
	"fmt"
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
)

// A doubtLine is one system in the chart of times in doubt.
type doubtLine struct {
	System
	points []view.DoubtPoint
}

func doubtLines(all []analysis.Summary, sweeps []view.DoubtSweep) (lines []doubtLine) {
	for i, w := range sweeps {
		lines = append(lines, doubtLine{sweepSystem(all, i, w.Sweep, w.Status()), w.Points})
	}
	return lines
}

// Doubt charts the time that participants were in doubt against the length of the fault. ok is false if
// [DoubtCurves] returns nothing.
func Doubt(all []analysis.Summary) (c Chart, ok bool) {
	sweeps := view.Of(all).DoubtSweeps()
	curves := doubtLines(all, sweeps)
	if len(curves) == 0 {
		return Chart{}, false
	}
	title := "Time in doubt against the length of the fault"
	if view.CoordinatorsWereDown(sweeps) {
		title = "Time in doubt against coordinator downtime"
	}
	return Chart{
		Name: "in-doubt", Title: title,
		Caption: "The longest time for which a participant was in doubt in an episode: the median over episodes, with a line from the shortest to the longest. " +
			"The dashed line is the length of the fault.",
		Basis: basis(doubtEpisodes(curves)+" per point", noInterval+": the line is the range of episodes", "one heartbeat interval"),
		Alt:   doubtAlt(curves),
		keys: func(Format) []legendEntry {
			return append(systemKeys(curves), seriesKey("length of the fault", faultLengthStyle))
		},
		axes:   axisNames{x: "length of the fault", y: "longest time in doubt"},
		height: func(f Format) vg.Length { return f.pickHeight(280, 230) },
		body:   func(dc draw.Canvas, f Format) { drawDoubt(dc, f, curves) },
	}.of(Systems(all)...), true
}

// doubtEpisodes describes the number of episodes per point.
func doubtEpisodes(curves []doubtLine) string {
	least, most := math.MaxInt, 0
	for _, c := range curves {
		for _, p := range c.points {
			least, most = min(least, p.Longest.N), max(most, p.Longest.N)
		}
	}
	return humanize.Counts(least, most, "episode")
}

var faultLengthStyle = stroke(muted, 1, 1.1, 4, 2.5)

func drawDoubt(dc draw.Canvas, f Format, curves []doubtLine) {
	p := newPlot(f)
	far, top := 0.0, 0.0
	for _, c := range curves {
		for _, pt := range c.points {
			far = max(far, float64(pt.Length))
			for _, v := range pt.Longest.Samples {
				top = max(top, v.Estimate)
			}
		}
	}
	if top == 0 {
		top = far
	}
	p.X.Min, p.X.Max = 0, far*1.08
	p.X.Tick.Marker = linearTicks(5, formatMS)
	p.Y.Min, p.Y.Max = 0, max(top, far)*1.05
	p.Y.Tick.Marker = linearTicks(5, formatMS)
	p.Add(gridLines(ticksOf(p.X), ticksOf(p.Y)))
	p.Add(plotter(func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		System{}.line([]xy{{0, 0}, {far, far}}, faultLengthStyle)(canvas, x, y)
	}))
	for i, c := range curves {
		// Offset each system horizontally, so that their ranges do not overlap.
		aside := f.length(0.45) * vg.Length(2*i-len(curves)+1)
		p.Add(c.plot(aside))
	}
	p.Draw(dc)
}

func (c doubtLine) plot(aside vg.Length) plotter {
	return func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		beside := func(v float64) vg.Length { return x(v) + aside }
		var medians []xy
		for _, p := range c.points {
			if p.Longest.N > 0 {
				length := float64(p.Length)
				medians = append(medians, xy{length, p.Longest.Estimate})
				line([]xy{{length, p.Longest.Samples[0].Estimate}, {length, p.Longest.Max().Estimate}}, stroke(c.tint(), 0.55, 3))(canvas, beside, y)
			}
		}
		c.line(medians, stroke(c.tint(), 1, 1.7))(canvas, beside, y)
		glyph := draw.GlyphStyle{Color: c.tint().solid(), Radius: 3.2, Shape: c.glyph()}
		for _, m := range medians {
			canvas.DrawGlyphNoClip(glyph, vg.Point{X: beside(m.X), Y: y(m.Y)})
		}
	}
}

func doubtAlt(curves []doubtLine) string {
	var alt strings.Builder
	alt.WriteString("Longest time in doubt in an episode, for each length of the fault.")
	for _, c := range curves {
		alt.WriteString(" " + c.label() + ":")
		for i, p := range c.points {
			if i > 0 {
				alt.WriteString(",")
			}
			if p.Longest.N == 0 {
				fmt.Fprintf(&alt, " for %s no episode", formatMS(float64(p.Length)))
				continue
			}
			fmt.Fprintf(&alt, " for %s median %s, at most %s", formatMS(float64(p.Length)), formatMS(p.Longest.Estimate), formatMS(p.Longest.Max().Estimate))
		}
		alt.WriteString(".")
	}
	return alt.String()
}
