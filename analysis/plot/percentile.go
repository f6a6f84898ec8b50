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

// Percentiles charts the systems' latency distributions on a logarithmic axis of 1/(1-q), which gives
// each additional nine the same width. Response time is solid and service time is dashed. If a system
// has several trials, each is a thin line, and their median at each q is the thick one.
func Percentiles(all []analysis.Summary) Chart {
	systems := Systems(all)
	var lines []curve
	for i, s := range systems {
		systems[i] = s.behind(metric.ResponseP99)
		lines = append(lines, systemCurves(systems[i])...)
	}
	return Chart{
		Name: "latency-percentiles", Title: "Latency by percentile",
		Caption: "The time within which a fraction of all requests succeeded, including those during faults; each step to the right is ten times rarer. " +
			"Response time runs from the scheduled send time, and service time from the actual one. Failed requests are in a lane of their own.",
		Basis:  basis(operationsEach(systems)+" in "+trialsEach(systems)+" per system", percentileInterval(systems), "exact"),
		Alt:    percentileAlt(Systems(all)),
		keys:   func(f Format) []legendEntry { return percentileKeys(systems, f) },
		axes:   axisNames{x: "percentile", y: "latency"},
		height: func(f Format) vg.Length { return f.pickHeight(300, 250) },
		body: func(dc draw.Canvas, f Format) {
			drawPercentiles(dc, f, lines)
		},
	}.of(systems...)
}

// percentileInterval describes how the chart shows the variation between trials.
func percentileInterval(systems []System) string {
	for _, s := range systems {
		if view.CountTrials(s.Trials) > 1 {
			return noInterval + ": each trial is a thin line"
		}
	}
	return noInterval
}

func (f Format) pickHeight(wide, narrow vg.Length) vg.Length {
	if f.Narrow {
		return narrow
	}
	return wide
}

// A curve is a latency distribution. X is 1/(1-q), and Y is the latency in ms, or +Inf for failed
// requests.
type curve struct {
	system  System
	service bool
	thin    bool // the curve is one of several trials, and is drawn thin
	pts     []view.Point
}

func systemCurves(s System) []curve {
	var out []curve
	for _, service := range []bool{true, false} {
		var each [][]view.Point
		for _, t := range view.AllRequests(s.Trials) {
			q := t.Response
			if service {
				q = t.Service
			}
			if pts := view.PercentileCurve(q, minLogMS); len(pts) > 0 {
				each = append(each, pts)
			}
		}
		if len(each) > 1 && !service {
			for _, pts := range each {
				out = append(out, curve{s, service, true, pts})
			}
		}
		if len(each) > 0 {
			out = append(out, curve{s, service, false, view.MedianCurve(each)})
		}
	}
	return out
}

var percentileTicks = []float64{0, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999, 0.999999, 0.9999999}

func drawPercentiles(dc draw.Canvas, f Format, lines []curve) {
	p := newPlot(f)
	lo, hi, far, infinite := math.Inf(1), 0.0, 100.0, false
	for _, l := range lines {
		for _, pt := range l.pts {
			far = max(far, pt.X)
			if math.IsInf(pt.Y, 1) {
				infinite = true
				continue
			}
			lo, hi = min(lo, pt.Y), max(hi, pt.Y)
		}
	}
	lo, hi = logRange(lo, hi)
	p.X.Min, p.X.Max, p.X.Scale = 1, far*1.05, gonum.LogScale{}
	p.X.Tick.Marker = tickFunc(func(lo, hi float64) []gonum.Tick {
		var ticks []gonum.Tick
		for _, q := range percentileTicks {
			if x := 1 / (1 - q); x <= hi*(1+1e-9) {
				label := formatPercent(q)
				if q == 0 && f.Narrow { // the label for q = 0 would overlap the next one
					label = ""
				}
				ticks = append(ticks, gonum.Tick{Value: x, Label: label})
			}
		}
		return ticks
	})
	top := addLogGrid(p, lo, hi, infinite, failedLabel)
	for _, l := range lines {
		p.Add(l.draw(top))
	}
	if len(lines) == 0 {
		p.Add(noDataLabel(f))
	}
	p.Draw(dc)
}

func laneShade(l failureLane) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		c.SetColor(alarm.alpha(0.08))
		c.Fill(box(c.Min.X, y(l.from), c.Max.X, y(l.to)))
	}
}

// draw connects the finite points. If the curve becomes infinite, it ends with a dotted line up to a
// glyph in the failure lane.
func (l curve) draw(top failureLane) plotter {
	style := stroke(l.system.tint(), 1, 1.9)
	if l.service {
		style = stroke(l.system.tint(), 0.9, 1.1, 4, 2.5)
	}
	if l.thin {
		style = stroke(l.system.tint(), 0.3, 0.6)
	}
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		l.system.line(toXY(l.pts), style)(c, x, y)
		if l.thin {
			return
		}
		glyph := draw.GlyphStyle{Color: style.Color, Radius: 3, Shape: l.system.glyph()}
		for _, q := range percentileTicks[1:] {
			if v := view.Interpolate(l.pts, 1/(1-q)); !l.service && finite(v) {
				c.DrawGlyphNoClip(glyph, vg.Point{X: x(1 / (1 - q)), Y: y(v)})
			}
		}
		var last vg.Point
		for i, p := range l.pts {
			if math.IsInf(p.Y, 1) {
				end := vg.Point{X: x(p.X), Y: y(top.middle())}
				if i > 0 {
					rise := style
					rise.Width, rise.Dashes = 0.9, []vg.Length{1, 2}
					c.StrokeLine2(rise, last.X, last.Y, end.X, end.Y)
				}
				c.DrawGlyphNoClip(glyph, end)
				return
			}
			last = vg.Point{X: x(p.X), Y: y(p.Y)}
		}
		if !l.service && len(l.pts) > 0 { // draw the system's glyph at the end of its response time curve
			c.DrawGlyphNoClip(glyph, last)
		}
	}
}

func percentileKeys(systems []System, f Format) []legendEntry {
	return append(systemKeys(systems),
		lineKey("response time", stroke(muted, 1, 1.8)),
		seriesKey("service time", stroke(muted, 1, 1.1, 4, 2.5)))
}

func percentileAlt(systems []System) string {
	var alt strings.Builder
	alt.WriteString("Response time by percentile.")
	for _, s := range systems {
		at := func(id metric.ID) string { return formatLatency(s.model().Value(id.Metric()).Estimate) }
		fmt.Fprintf(&alt, " %s: p50 %s, p99 %s, p99.9 %s.", s.behind(metric.ResponseP99).label(),
			at(metric.ResponseP50), at(metric.ResponseP99), at("response_p999_ms"))
	}
	return alt.String()
}

// formatLatency formats a response time, which is infinite if the request failed.
func formatLatency(ms float64) string {
	if math.IsInf(ms, 1) {
		return failedLabel
	}
	return Time(analysis.MS(ms))
}
