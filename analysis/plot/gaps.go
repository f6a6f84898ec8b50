package plot

import (
	"fmt"
	"math"
	"strings"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/internal/base/humanize"
)

// Gaps charts the longest full outage that each fault caused in each system. The upper bar of a row is
// the outage that began between injection and healing. The lower, hollow bar is the one that began at or
// after healing. With several episodes, the bar is the median and each episode is a dot. The whisker
// shows the resolution: one probe period to either side.
func Gaps(all []analysis.Summary) Chart {
	rows, systems := gapRows(all), Systems(all)
	return Chart{
		Name: "gaps", Title: "Longest full outage under each fault",
		Caption: "The longest time in which no request succeeded on any node. Solid marks are after the injection, " +
			"and hollow marks after healing. Whiskers show the resolution of one probe period.",
		Basis:  basis(gapEpisodes(rows)+" per row", noInterval+": a dot is "+dotMeaning(rows)+", and the tables have the intervals", probePeriod(systems)),
		Alt:    gapsAlt(rows),
		axes:   axisNames{x: "longest full outage"},
		height: func(f Format) vg.Length { return rowsHeight(rows, f) + f.length(2.6) },
		body:   func(dc draw.Canvas, f Format) { drawGaps(dc, f, rows) },
	}.of(systems...)
}

// A gapRow holds one system's outages under a fault, or a heading if system is nil.
type gapRow struct {
	heading      string
	system       *System
	na           string
	inject, heal Spread
}

func gapRows(all []analysis.Summary) []gapRow {
	systems := Systems(all)
	var rows []gapRow
	for _, step := range Steps(all) {
		rows = append(rows, gapRow{heading: step.Letter + "  " + sanitize(step.Name())})
		for i := range systems {
			if !systems[i].Elsewhere(step) {
				rows = append(rows, gapRowOf(systems[i], step))
			}
		}
	}
	return rows
}

func gapRowOf(s System, step Step) gapRow {
	in := s.model().Select(step.Is)
	inject, injectStatus := outageSpread(in, metric.OutageBeforeHealing)
	heal, healStatus := outageSpread(in, metric.OutageAfterHealing)
	row := gapRow{system: &s, inject: inject, heal: heal}
	switch used, _ := in.Used(); {
	case in.Unsupported != "":
		row.na = "n/a: " + sanitize(in.Unsupported)
	case len(used) == 0:
		row.na = "not injected"
	case len(inject.Values) == 0:
		row.na = "not measured: the trial had no probes"
	default:
		s = s.marked(max(injectStatus, healStatus))
	}
	return row
}

// gapEpisodes describes the number of episodes per row.
func gapEpisodes(rows []gapRow) string {
	least, most := math.MaxInt, 0
	for _, r := range rows {
		if n := len(r.inject.Values); n > 0 {
			least, most = min(least, n), max(most, n)
		}
	}
	return humanize.Counts(least, most, "episode")
}

func (r gapRow) height(f Format) vg.Length {
	switch {
	case r.system == nil:
		return f.length(2.3)
	case f.Narrow:
		return f.length(3.4) // the name is above the bars
	}
	return f.length(2.2)
}

func rowsHeight(rows []gapRow, f Format) vg.Length {
	h := vg.Length(0)
	for _, r := range rows {
		h += r.height(f)
	}
	return max(h, f.length(3))
}

func drawGaps(dc draw.Canvas, f Format, rows []gapRow) {
	names := textStyle(ink, f.Text, font.WeightNormal)
	words := textStyle(muted, f.Text*0.95, font.WeightNormal)
	left, room := vg.Length(0), vg.Length(0)
	longest := 0.0
	for _, r := range rows {
		if r.system != nil {
			left = max(left, names.Width(sanitize(r.system.label()))+f.length(0.8))
			longest = max(longest, r.inject.extent(), r.heal.extent())
			room = max(room, words.Width(r.inject.Text()), words.Width("healing: "+r.heal.Text()))
		}
	}
	left = min(left, f.Width/4)
	if f.Narrow {
		left = f.length(0.6)
	}
	if longest == 0 {
		longest = 1000
	}
	p := newPlot(f)
	p.X.Min, p.X.Max = 0, longest
	p.X.Tick.Marker = linearTicks(f.ticks(8), formatMS)
	p.Y.Min, p.Y.Max = 0, float64(rowsHeight(rows, f))
	p.HideY()
	p.Add(gridLines(ticksOf(p.X), nil), plotter(func(c draw.Canvas, x, y func(float64) vg.Length) {
		top := c.Max.Y
		for _, r := range rows {
			r.draw(c, f, left, top, x)
			top -= r.height(f)
		}
	}))
	// Leave room for the label beside the longest bar.
	room = min(room+f.length(2.2), (f.Width-left)*2/3)
	p.Draw(draw.Crop(dc, left, -room, 0, 0))
}

// extent returns the longest outage length that the axis must cover to show the spread's bar, dots and
// whisker.
func (s Spread) extent() float64 {
	if s.Censored || !(s.Median > 0) { // the negated form also catches a NaN median
		return s.Highest()
	}
	return max(s.Highest(), s.Median+s.Resolution)
}

func (r gapRow) draw(c draw.Canvas, f Format, left, top vg.Length, x func(float64) vg.Length) {
	if r.system == nil {
		drawText(c, textStyle(ink, f.Text, font.WeightBold), vg.Point{X: c.Min.X - left, Y: top - f.length(1.5)}, r.heading)
		return
	}
	style := textStyle(ink, f.Text, font.WeightNormal)
	middle := top - f.length(1.1)
	if f.Narrow {
		drawText(c, style, vg.Point{X: c.Min.X, Y: top - f.length(1)}, r.system.label())
		middle = top - f.length(2.2)
	} else {
		drawWithin(c, style, vg.Point{X: c.Min.X - left, Y: middle - f.length(0.35)}, sanitize(r.system.label()), left-f.length(0.6))
	}
	if r.na != "" {
		drawText(c, textStyle(muted, f.Text, font.WeightNormal), vg.Point{X: c.Min.X + f.length(0.5), Y: middle - f.length(0.35)}, r.na)
		return
	}
	if r.heal.Highest() == 0 {
		r.bar(c, f, x, r.inject, middle, false)
		return
	}
	r.bar(c, f, x, r.inject, middle+f.length(0.5), false)
	r.bar(c, f, x, r.heal, middle-f.length(0.5), true)
}

// maxDots is the largest number of dots in a row that remain distinguishable.
const maxDots = 100

// dots returns the values to draw. If there are more than maxDots, it returns evenly spaced quantiles,
// including the minimum and the maximum.
func (s Spread) dots() []float64 {
	n := len(s.Values)
	if n <= maxDots {
		return s.Values
	}
	out := make([]float64, maxDots)
	for i := range out {
		out[i] = s.Values[i*(n-1)/(maxDots-1)]
	}
	return out
}

// dotMeaning returns caption text that explains what one dot of the chart represents.
func dotMeaning(rows []gapRow) string {
	for _, r := range rows {
		if len(r.inject.Values) > maxDots {
			return fmt.Sprintf("an episode, or a quantile if there are more than %d", maxDots)
		}
	}
	return "an episode"
}

// bar draws the outage lengths in s as a horizontal bar that ends at their median, centred vertically on
// y.
func (r gapRow) bar(c draw.Canvas, f Format, x func(float64) vg.Length, s Spread, y vg.Length, hollow bool) {
	t, half, end := r.system.tint(), f.length(0.38), x(s.Median)
	if s.Median > 0 {
		rect := box(c.Min.X, y-half, end, y+half)
		c.SetColor(t.alpha(0.85))
		if hollow {
			c.SetColor(t.alpha(0.15))
		}
		c.Fill(rect)
		c.SetLineStyle(stroke(t, 1, 0.9))
		c.Stroke(rect)
	}
	for _, v := range s.dots() {
		if len(s.Values) > 1 {
			c.SetColor(paper.solid())
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: paper.solid(), Radius: 2.6, Shape: draw.CircleGlyph{}}, vg.Point{X: x(v), Y: y})
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: t.solid(), Radius: 1.9, Shape: draw.CircleGlyph{}}, vg.Point{X: x(v), Y: y})
		}
	}
	far := x(max(s.Highest(), s.Median))
	if s.Median > 0 && s.Resolution > 0 && !s.Censored {
		far = max(far, whisker(c, x(max(s.Median-s.Resolution, 0)), x(s.Median+s.Resolution), y, half))
	}
	if s.Censored {
		far = max(far, arrow(c, end, y, t, f))
	}
	figure := s.Text()
	if hollow {
		figure = "healing: " + figure
	}
	drawText(c, textStyle(muted, f.Text*0.95, font.WeightNormal), vg.Point{X: far + f.length(0.6), Y: y - f.length(0.33)}, figure)
}

func whisker(c draw.Canvas, x0, x1, y, half vg.Length) vg.Length {
	style := stroke(ink, 1, 0.7)
	c.StrokeLine2(style, x0, y, x1, y)
	c.StrokeLine2(style, x0, y-half*0.8, x0, y+half*0.8)
	c.StrokeLine2(style, x1, y-half*0.8, x1, y+half*0.8)
	return x1
}

// arrow draws an arrow at the end of a bar to show that its value is only a lower bound, and returns the
// X position of the tip.
func arrow(c draw.Canvas, x0, y vg.Length, t tint, f Format) vg.Length {
	x1 := x0 + f.length(1.4)
	c.StrokeLine2(stroke(t, 1, 1.5), x0, y, x1-3, y)
	c.SetColor(t.solid())
	c.Fill(polygon(vg.Point{X: x1, Y: y}, vg.Point{X: x1 - 4.5, Y: y + 3}, vg.Point{X: x1 - 4.5, Y: y - 3}))
	return x1
}

func gapsAlt(rows []gapRow) string {
	var alt strings.Builder
	alt.WriteString("Longest full outages.")
	for _, r := range rows {
		switch {
		case r.system == nil:
			alt.WriteString(" " + r.heading + ":")
		case r.na != "":
			fmt.Fprintf(&alt, " %s %s;", r.system.label(), r.na)
		default:
			fmt.Fprintf(&alt, " %s %s after the injection, %s after healing;", r.system.label(), r.inject.Text(), r.heal.Text())
		}
	}
	return alt.String()
}

var _ gonum.Plotter = plotter(nil)

// roundTo rounds x to n significant digits.
func roundTo(x float64, n int) float64 {
	if x == 0 || !finite(x) {
		return x
	}
	p := math.Pow(10, float64(n-1)-math.Floor(math.Log10(math.Abs(x))))
	return math.Round(x*p) / p
}
