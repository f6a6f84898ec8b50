package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// The heights of a system's name and of its tallest bar, in multiples of the text size.
const (
	histogramHeading = 2.2
	histogramBars    = 4.5
)

// A histogramRow is the histogram of one system.
type histogramRow struct {
	view.Histogram
	system System
}

// Histogram charts the share of each system's requests in each bucket of latency, on a common logarithmic axis. ok
// is false if no system has a latency that may be shown.
func Histogram(all []analysis.Summary) (c Chart, ok bool) {
	var rows []histogramRow
	var systems []System
	for _, s := range Systems(all) {
		if h := s.model().Histogram(); h.Requests > 0 {
			s.Trials = h.Trials
			s = s.marked(h.Status)
			systems = append(systems, s)
			rows = append(rows, histogramRow{h, s})
		}
	}
	if len(rows) == 0 {
		return Chart{}, false
	}
	return Chart{
		Name: "latency-histogram", Title: "Latency histogram",
		Caption: "The share of all requests in each bucket of latency, including those during faults. " +
			"A bucket with any request has a visible bar. Failed requests are in no bucket.",
		Basis: basis(operationsEach(systems)+" in "+trialsEach(systems)+" per system", noInterval, "ten buckets per factor of ten"),
		Alt:   histogramAlt(rows),
		axes:  axisNames{x: "latency", y: "fraction of requests"},
		height: func(f Format) vg.Length {
			return f.length(2 + float64(len(rows))*(histogramHeading+histogramBars))
		},
		body: func(dc draw.Canvas, f Format) { drawHistograms(dc, f, rows) },
	}.of(systems...), true
}

// lowerLimit returns where a bucket begins on a logarithmic axis, which has no 0.
func lowerLimit(b record.Bucket) float64 { return float64(cmp.Or(b.From, b.To/2)) }

func drawHistograms(dc draw.Canvas, f Format, rows []histogramRow) {
	var hi, tallest float64
	lo := math.Inf(1)
	for _, r := range rows {
		for _, b := range r.Buckets {
			lo = min(lo, lowerLimit(b))
			hi = max(hi, float64(b.To))
			tallest = max(tallest, r.Share(b.Count))
		}
	}
	p := newPlot(f)
	p.X.Min, p.X.Max = logRange(lo, hi)
	p.X.Scale = gonum.LogScale{}
	p.X.Tick.Marker = tickFunc(decadeTicks)
	p.Y.Min, p.Y.Max = 0, 1
	p.HideY()
	p.Add(plotter(func(c draw.Canvas, x, y func(float64) vg.Length) {
		height := c.Size().Y / vg.Length(len(rows))
		for _, r := range rows {
			bars := c
			bars.Min.Y = c.Max.Y - height
			bars.Max.Y -= f.length(histogramHeading)
			gridLines(ticksOf(p.X), nil)(bars, x, y)
			r.draw(bars, f, x, tallest)
			c.Max.Y = bars.Min.Y
		}
	}))
	p.Draw(draw.Crop(dc, f.length(2.8), 0, 0, 0))
}

// draw fills c with the bars, and writes the system's name above them. The share tallest is at the top of c.
func (r histogramRow) draw(c draw.Canvas, f Format, x func(float64) vg.Length, tallest float64) {
	name := textStyle(ink, f.Text, font.WeightBold)
	heading := c.Max.Y + f.length(0.6)
	drawWithin(c, name, vg.Point{X: c.Min.X, Y: heading}, r.system.label(), c.Size().X-f.length(7))
	if r.Failed > 0 {
		drawText(c, aligned(textStyle(alarm, f.Text, font.WeightNormal), text.XRight), vg.Point{X: c.Max.X, Y: heading}, r.failures())
	}
	scale := aligned(textStyle(muted, f.Text*0.95, font.WeightNormal), text.XRight)
	drawText(c, scale, vg.Point{X: c.Min.X - f.length(0.4), Y: c.Max.Y - f.length(0.35)}, fmt.Sprintf("%.0f%%", 100*tallest))
	c.StrokeLine2(stroke(axis, 0.3, 0.5), c.Min.X, c.Max.Y, c.Max.X, c.Max.Y)
	c.StrokeLine2(stroke(axis, 1, 0.7), c.Min.X, c.Min.Y, c.Max.X, c.Min.Y)
	c.SetColor(r.system.tint().alpha(0.85))
	for _, b := range r.Buckets {
		if b.Count > 0 {
			height := max(1.5, c.Size().Y*vg.Length(r.Share(b.Count)/tallest))
			c.Fill(box(x(lowerLimit(b))+0.3, c.Min.Y, x(float64(b.To))-0.3, c.Min.Y+height))
		}
	}
}

func (r histogramRow) failures() string {
	return humanize.Digits(100*r.Share(r.Failed)) + "% " + failedLabel
}

func histogramAlt(rows []histogramRow) string {
	var alt strings.Builder
	alt.WriteString("The most common latency.")
	for _, r := range rows {
		alt.WriteString(" " + r.system.label() + ": ")
		if len(r.Buckets) > 0 {
			b := slices.MaxFunc(r.Buckets, func(a, b record.Bucket) int { return cmp.Compare(a.Count, b.Count) })
			fmt.Fprintf(&alt, "%s%% took %s to %s, and ", humanize.Digits(100*r.Share(b.Count)), formatMS(float64(b.From)), formatMS(float64(b.To)))
		}
		alt.WriteString(r.failures() + ".")
	}
	return alt.String()
}
