package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
)

// A timeoutLine is one system in the chart of election timeouts.
type timeoutLine struct {
	System
	points []view.TimeoutPoint
	stable int // the index of the shortest stable timeout, or -1 if the run shows none
}

func timeoutLines(all []analysis.Summary) (lines []timeoutLine) {
	for i, w := range view.Of(all).TimeoutSweeps() {
		_, stable := w.Stability()
		lines = append(lines, timeoutLine{sweepSystem(all, i, w.Sweep, w.Status()), w.Points, stable})
	}
	return lines
}

// Timeouts charts downtime and unnecessary elections against the election timeout, and highlights the
// shortest stable timeout if a shorter one was not stable. ok is false if [TimeoutCurves] returns nothing.
func Timeouts(all []analysis.Summary) (c Chart, ok bool) {
	curves := timeoutLines(all)
	if curves == nil {
		return Chart{}, false
	}
	caption := "Above is the median downtime after a leader crash. Below is how often a healthy leader was replaced."
	keys := systemKeys(curves)
	if slices.ContainsFunc(curves, func(l timeoutLine) bool { return l.stable >= 0 }) {
		caption += " A ring marks the shortest timeout from which that no longer happened."
		keys = append(keys, legendEntry{"shortest stable timeout", func(c draw.Canvas) { ring(c, c.Center(), muted) }})
	}
	return Chart{
		Name: "timeouts", Title: "Downtime and unnecessary elections by election timeout",
		Caption: caption,
		Basis:   timeoutBasis(curves),
		Alt:     timeoutsAlt(curves),
		keys:    func(Format) []legendEntry { return keys },
		axes:    axisNames{x: "election timeout"},
		height:  func(f Format) vg.Length { return f.pickHeight(400, 360) },
		body: func(dc draw.Canvas, f Format) {
			middle := dc.Min.Y + 0.45*dc.Size().Y
			upper, lower := dc, dc
			upper.Min.Y, lower.Max.Y = middle, middle
			drawTimeouts(upper, f, "downtime after a crash", curves, formatMS, func(p view.TimeoutPoint) float64 { return p.Downtime.Estimate })
			drawTimeouts(lower, f, "unnecessary elections per hour", curves, formatCount, func(p view.TimeoutPoint) float64 { return p.Elections.Estimate })
		},
	}.of(Systems(all)...), true
}

func timeoutBasis(curves []timeoutLine) string {
	least, most, hours := math.MaxInt, 0, 0.0
	resolution := 0.0
	for _, c := range curves {
		for _, p := range c.points {
			least, most, hours = min(least, p.Downtime.N), max(most, p.Downtime.N), max(hours, p.Hours)
			resolution = max(resolution, p.Downtime.Resolution)
		}
	}
	crashes := fmt.Sprintf("%d crashes", most)
	switch {
	case least < most:
		crashes = fmt.Sprintf("%d to %s", least, crashes)
	case most == 1:
		crashes = "1 crash"
	}
	return basis(fmt.Sprintf("%s and up to %.3g h per point", crashes, hours), noInterval, formatMS(humanize.RoundUp(resolution, 2)))
}

func drawTimeouts(dc draw.Canvas, f Format, name string, curves []timeoutLine, format func(float64) string, of func(view.TimeoutPoint) float64) {
	dc.Max.Y -= f.length(1.2)
	drawText(dc, textStyle(muted, f.Text, font.WeightBold), vg.Point{X: dc.Min.X, Y: dc.Max.Y}, name)
	dc.Max.Y -= f.length(0.6)
	p := newPlot(f)
	lo, hi, top := math.Inf(1), 0.0, 0.0
	for _, c := range curves {
		for _, pt := range c.points {
			lo, hi = min(lo, millisOf(pt.Election)), max(hi, millisOf(pt.Election))
			if v := of(pt); v > top {
				top = v
			}
		}
	}
	p.X.Min, p.X.Max, p.X.Scale = lo/1.15, hi*1.15, gonum.LogScale{}
	p.X.Tick.Marker = tickFunc(decadeTicks)
	p.Y.Min, p.Y.Max = 0, max(top, 1)*1.1
	p.Y.Tick.Marker = linearTicks(4, format)
	p.Add(gridLines(decadeTicks(p.X.Min, p.X.Max), ticksOf(p.Y)))
	for _, c := range curves {
		p.Add(c.plot(of))
	}
	p.Draw(dc)
}

func millisOf(d time.Duration) float64 { return d.Seconds() * 1000 }

func (c timeoutLine) plot(of func(view.TimeoutPoint) float64) plotter {
	return func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		var pts []xy
		for _, p := range c.points {
			pts = append(pts, xy{millisOf(p.Election), of(p)})
		}
		c.markedLine(pts)(canvas, x, y)
		if i := c.stable; i >= 0 && finite(of(c.points[i])) {
			ring(canvas, vg.Point{X: x(millisOf(c.points[i].Election)), Y: y(of(c.points[i]))}, c.tint())
		}
	}
}

func timeoutsAlt(curves []timeoutLine) string {
	var alt strings.Builder
	alt.WriteString("The cost of each election timeout.")
	for _, c := range curves {
		alt.WriteString(" " + c.label() + ":")
		for i, p := range c.points {
			if i > 0 {
				alt.WriteString(";")
			}
			fmt.Fprintf(&alt, " %s: %s of downtime after a crash", p.Election, formatMS(p.Downtime.Estimate))
			if p.Elections.Present() {
				alt.WriteString(", " + formatCount(p.Elections.Estimate) + " unnecessary elections per hour")
			}
			if i == c.stable {
				alt.WriteString(" (the shortest stable timeout)")
			}
		}
		alt.WriteString(".")
	}
	return alt.String()
}
