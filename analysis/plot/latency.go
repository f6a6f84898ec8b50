package plot

import (
	"fmt"
	"math"
	"slices"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/internal/view"
)

// Latency charts the p50, p99 and maximum response time of a system's typical trial, by scheduled send
// time. Time buckets with failed requests are marked in the lane above the axis.
func Latency(s System, steps []Step) Chart {
	t := s.Typical()
	plan := schedule{spans(t, steps), seconds(t)}
	bins, per := timeline(t)
	deadline := t.Facts.Deadline.Seconds() * 1000
	return Chart{
		Name:  "latency-" + slug(s.Name),
		Title: s.label() + ": response time over time",
		Caption: fmt.Sprintf("Percentiles of the requests scheduled in each %s. An outage appears as a slope, because the first request waits longest.%s",
			formatMS(float64(t.BinMS)), aggregationNote(t, per, "median p50", "p99 and max are the worst of")+trialNote(s, t)),
		Basis: singleTrialBasis(s, t, "time buckets of "+formatMS(float64(t.BinMS))+"; times are exact"),
		Alt: fmt.Sprintf("%s: response p50 %s, p99 %s, worst %s over the whole period.", s.label(),
			formatLatency(float64(t.Response.P50)), formatLatency(float64(t.Response.P99)), formatLatency(float64(t.Response.Max))),
		keys: func(f Format) []legendEntry {
			keys := []legendEntry{
				lineKey("p50", stroke(s.tint(), 1, 1.9)),
				lineKey("p99", stroke(s.tint(), 1, 0.9)),
				glyphKey("max", draw.GlyphStyle{Color: s.tint().alpha(0.55), Radius: 1.5, Shape: draw.CircleGlyph{}}),
			}
			if slices.ContainsFunc(bins, func(b view.TimePoint) bool { return failureOpacity(b) > 0 }) {
				keys = append(keys, areaKey("some requests failed", alarm, 0.75))
			}
			return append(keys, plan.keys(f)...)
		},
		axes:   axisNames{x: "time", y: "response time of " + s.label()},
		height: func(f Format) vg.Length { return f.pickHeight(230, 200) + plan.furtherLanes(f) },
		body: func(dc draw.Canvas, f Format) {
			drawLatency(dc, f, s, plan, bins, deadline)
		},
	}.of(s)
}

func drawLatency(dc draw.Canvas, f Format, s System, plan schedule, bins []view.TimePoint, deadlineMS float64) {
	p50 := points(bins, func(b view.TimePoint) float64 { return b.P50 })
	p99 := points(bins, func(b view.TimePoint) float64 { return b.P99 })
	worst := points(bins, func(b view.TimePoint) float64 { return b.Max })
	lo, hi := math.Inf(1), 0.0
	for _, line := range [][]xy{p50, p99, worst} {
		for i := range line {
			if line[i].Y = max(line[i].Y, minLogMS); finite(line[i].Y) {
				lo, hi = min(lo, line[i].Y), max(hi, line[i].Y)
			}
		}
	}
	data := []gonum.Plotter{area(p50, p99, s.tint(), 0.18), glyphsAt(worst, draw.GlyphStyle{Color: s.tint().alpha(0.55), Radius: 1.1, Shape: draw.CircleGlyph{}}), line(p99, stroke(s.tint(), 1, 0.9)), line(p50, stroke(s.tint(), 1, 1.9))}
	if len(bins) == 0 {
		data = append(data, noDataLabel(f))
	}
	var failures []failureMark
	for _, b := range bins {
		half := (bins[min(1, len(bins)-1)].At - bins[0].At) / 2
		failures = addFailure(failures, failureMark{b.At - half, b.At + half, failureOpacity(b)})
	}
	responseTimes{plan, lo, hi, deadlineMS, failures}.draw(dc, f, data...)
}

// responseTimes is the frame of a chart of response times, in ms, against the time of a trial.
type responseTimes struct {
	plan             schedule
	lo, hi, deadline float64
	failures         []failureMark
}

// A failureMark shades a period of the failure lane. Its times are in seconds.
type failureMark struct{ from, to, opacity float64 }

// addFailure appends a mark unless it is invisible. To keep the file small, it merges equal neighbours.
func addFailure(all []failureMark, m failureMark) []failureMark {
	const rounding = 1e-6
	switch last := len(all) - 1; {
	case m.opacity == 0:
	case last >= 0 && all[last].opacity == m.opacity && m.from-all[last].to < rounding:
		all[last].to = m.to
	default:
		all = append(all, m)
	}
	return all
}

// draw draws the data with the faults, the failures and the deadline, and returns the data area.
func (r responseTimes) draw(dc draw.Canvas, f Format, data ...gonum.Plotter) vg.Rectangle {
	lo, hi := logRange(r.lo, r.hi)
	p := timePlot(f, r.plan.seconds)
	top := setLogY(p, lo, hi, r.failures != nil, failedLabel)
	p.Add(gridLines(nil, decadeTicks(lo, hi)), bands(r.plan.spans), r.plan.labels(f))
	if r.failures != nil {
		p.Add(laneShade(top), plotter(func(c draw.Canvas, x, y func(float64) vg.Length) {
			for _, m := range r.failures {
				x0, x1 := clampX(c, x(m.from)), clampX(c, x(m.to))
				c.SetColor(alarm.alpha(m.opacity))
				c.Fill(box(x0, y(top.from), max(x1, x0+1), y(top.to)))
			}
		}))
	}
	p.Add(data...)
	if r.deadline > lo && r.deadline < hi {
		p.Add(threshold(r.deadline, "deadline "+formatMS(r.deadline), f))
	}
	dc.Max.Y -= r.plan.stripHeight(f)
	p.Draw(dc)
	return p.DataCanvas(dc).Rectangle
}

// failureOpacity returns the opacity of the point's mark in the failure lane: light where any request failed, darker
// where 1% failed, and solid where half failed.
func failureOpacity(b view.TimePoint) float64 {
	switch {
	case math.IsInf(b.P50, 1):
		return 1
	case math.IsInf(b.P99, 1):
		return 0.75
	case math.IsInf(b.Max, 1):
		return 0.45
	}
	return 0
}

func threshold(v float64, label string, f Format) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		c.StrokeLine2(stroke(muted, 0.9, 0.8, 5, 3), c.Min.X, y(v), c.Max.X, y(v))
		style := textStyle(muted, f.Text*0.9, font.WeightNormal)
		drawText(c, style, vg.Point{X: c.Min.X + f.length(0.4), Y: y(v) + f.length(0.3)}, label)
	}
}
