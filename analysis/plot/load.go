package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// rateAxis is the name of the matrix axis that varies the offered load.
const rateAxis = "rate"

// A loadCurve holds one system's latency across the matrix cells that differ only in offered load.
type loadCurve struct {
	System
	points []loadPoint // by ascending rate
}

type loadPoint struct {
	rate     float64 // offered load, in op/s
	p50, p99 float64 // response time before the first fault, in ms; +Inf if failed
}

// Load charts latency against offered load. ok is false unless a matrix varies the load and every
// trial had the machine to itself.
func Load(all []analysis.Summary) (c Chart, ok bool) {
	curves := loadCurves(all)
	most := 0
	for _, c := range curves {
		most = max(most, len(c.points))
	}
	if most < 2 || anyShared(all) {
		return Chart{}, false
	}
	return Chart{
		Name: "load", Title: "Latency against load",
		Caption: "Latency of the successful requests at each offered load, before the first fault if the run has such a period. " +
			"The solid line is the median, and the dashed line the p99. They are shown as failed if over 50% or 1% of the requests failed.",
		Basis: basis(trialsEach(systemsOf(curves))+" per system", noInterval, "exact"),
		Alt:   loadAlt(curves),
		keys: func(Format) []legendEntry {
			return append(systemKeys(curves), lineKey("p50", stroke(muted, 1, 1.8)), seriesKey("p99", stroke(muted, 1, 1.1, 4, 2.5)))
		},
		axes:   axisNames{x: "offered load", y: "latency"},
		height: func(f Format) vg.Length { return f.pickHeight(280, 230) },
		body:   func(dc draw.Canvas, f Format) { drawLoad(dc, f, curves) },
	}.of(Systems(all)...), true
}

func systemsOf(curves []loadCurve) []System {
	var out []System
	for _, c := range curves {
		out = append(out, c.System)
	}
	return out
}

func loadCurves(all []analysis.Summary) []loadCurve {
	median, tail := metric.LatencyP50, metric.LatencyP99
	if view.Of(all).HasBaseline() {
		median, tail = metric.BaselineP50, metric.BaselineP99
	}
	var curves []loadCurve
	for _, s := range Systems(all) {
		f := &s.Trials[0].Facts
		name := analysis.LabelWithout(f, rateAxis)
		if name == s.Name || f.Rate <= 0 { // the matrix does not vary the rate
			continue
		}
		p50, p50Status := s.model().LatencyOrFailed(median)
		p99, p99Status := s.model().LatencyOrFailed(tail)
		p := loadPoint{rate: f.Rate, p50: p50, p99: p99}
		cell := s.behind(median).marked(max(p50Status, p99Status))
		c := mergeCell(&curves, cell, name, func(c *loadCurve) *System { return &c.System })
		c.points = append(c.points, p)
		slices.SortFunc(c.points, func(a, b loadPoint) int { return int(a.rate - b.rate) })
	}
	return curves
}

func drawLoad(dc draw.Canvas, f Format, curves []loadCurve) {
	lo, hi, far, infinite := math.Inf(1), 0.0, 0.0, false
	for _, c := range curves {
		for _, pt := range c.points {
			far = max(far, pt.rate)
			for _, v := range []float64{pt.p50, pt.p99} {
				infinite = infinite || math.IsInf(v, 1)
				if finite(v) {
					lo, hi = min(lo, v), max(hi, v)
				}
			}
		}
	}
	lo, hi = logRange(max(lo, minLogMS), max(hi, minLogMS))
	p := throughputPlot(f, far*1.05, 5)
	top := addLogGrid(p, lo, hi, infinite, failedLabel)
	for _, c := range curves {
		p.Add(
			loadLine(c, stroke(c.tint(), 1, 1.9), func(p loadPoint) float64 { return p.p50 }, top),
			loadLine(c, stroke(c.tint(), 0.9, 1.1, 4, 2.5), func(p loadPoint) float64 { return p.p99 }, top))
	}
	p.Draw(dc)
}

// loadLine connects the points of one percentile. Infinite values are drawn in the failure lane.
func loadLine(c loadCurve, style draw.LineStyle, of func(loadPoint) float64, top failureLane) plotter {
	var pts []xy
	for _, p := range c.points {
		v := max(of(p), minLogMS) // a latency can be 0 in virtual time
		if math.IsInf(v, 1) {
			v = top.middle()
		}
		pts = append(pts, xy{p.rate, v})
	}
	return func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		c.line(pts, style)(canvas, x, y)
		glyph := draw.GlyphStyle{Color: style.Color, Radius: 2.8, Shape: c.glyph()}
		for _, p := range pts {
			if finite(p.Y) {
				canvas.DrawGlyphNoClip(glyph, vg.Point{X: x(p.X), Y: y(p.Y)})
			}
		}
	}
}

func loadAlt(curves []loadCurve) string {
	var alt strings.Builder
	alt.WriteString("Response time before the first fault at each offered load.")
	for _, c := range curves {
		alt.WriteString(" " + c.label() + ":")
		for i, p := range c.points {
			if i > 0 {
				alt.WriteString(",")
			}
			fmt.Fprintf(&alt, " %s op/s p50 %s p99 %s", formatCount(p.rate), formatMS(p.p50), formatMS(p.p99))
		}
		alt.WriteString(".")
	}
	return alt.String()
}
