package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// Gaps charts what each fault cost each system: its longest full outage, its write downtime and its lost writes. With
// several episodes, a bar is the median and each episode is a dot.
func Gaps(all []analysis.Summary) Chart {
	rows, systems := gapRows(all), Systems(all)
	return Chart{
		Name: "gaps", Title: "Downtime and lost writes under each fault",
		Caption: "In a full outage, no request succeeded on any node. Write downtime is the total time in which no write succeeded, " +
			"counting a write that was later lost as failed. Bars are medians, and whiskers show the resolution. " +
			"An arrow or a + marks a lower bound. Lost writes are totals, and are stated where they were counted.",
		Basis:  gapsBasis(rows, systems),
		Alt:    gapsAlt(rows),
		keys:   func(Format) []legendEntry { return gapKeys(rows) },
		axes:   axisNames{x: "downtime"},
		height: func(f Format) vg.Length { return rowsHeight(layOutGaps(rows, f), f) },
		body:   func(dc draw.Canvas, f Format) { drawGaps(dc, f, rows) },
	}.of(systems...)
}

// A gapKind is one of the bars of a row.
type gapKind struct {
	name, prefix string // in the legend, and before the value
	opacity      float64
}

var (
	afterInjection = gapKind{"longest full outage before healing", "", 0.85}
	afterHealing   = gapKind{"longest full outage after healing", "healing: ", 0.12}
	allWrites      = gapKind{"write downtime", "writes: ", 0.42}
)

// gapKeys returns the legend entries of the kinds that occur.
func gapKeys(rows []gapRow) (keys []legendEntry) {
	for _, k := range []gapKind{afterInjection, afterHealing, allWrites} {
		if k.occursIn(rows) {
			keys = append(keys, areaKey(k.name, muted, k.opacity))
		}
	}
	return keys
}

func (k gapKind) occursIn(rows []gapRow) bool {
	return slices.ContainsFunc(rows, func(r gapRow) bool {
		return slices.ContainsFunc(r.bars, func(b gapBar) bool { return b.gapKind == k })
	})
}

type gapBar struct {
	gapKind
	view.Value
}

func (b gapBar) label() string { return b.prefix + outageText(b.Value) }

// A gapRow holds one system's results under a fault, or else a heading.
type gapRow struct {
	heading string
	System
	bars     []gapBar
	note     string // the lost writes, or why there are no bars
	alarming bool   // writes were lost, or may have been
}

func gapRows(all []analysis.Summary) (rows []gapRow) {
	systems := Systems(all)
	for _, step := range Steps(all) {
		rows = append(rows, gapRow{heading: step.Letter + "  " + sanitize(step.Name())})
		for _, s := range injectedSystems(systems, step) {
			rows = append(rows, gapRowOf(s))
		}
	}
	return rows
}

func gapRowOf(s injectedSystem) gapRow {
	inject, heal := outagesOf(s.in, metric.OutageBeforeHealing), outagesOf(s.in, metric.OutageAfterHealing)
	if s.na != "" || !inject.Present() {
		return gapRow{System: s.System, note: cmp.Or(s.na, "not measured: the trial had no probes")}
	}
	row := gapRow{bars: []gapBar{{afterInjection, inject}}}
	status := max(inject.Validity.Status, heal.Validity.Status)
	if heal.Max().Estimate > 0 {
		row.bars = append(row.bars, gapBar{afterHealing, heal})
	}
	if writes := s.in.Value(metric.WriteDowntime.Metric()); writes.Present() {
		row.bars = append(row.bars, gapBar{allWrites, writes})
		status = max(status, writes.Validity.Status)
	}
	if lost := s.in.Value(metric.LostWrites.Metric()); lost.Present() {
		row.alarming = lost.Estimate > 0 || lost.Censored
		row.note = fmt.Sprintf("lost writes: %.0f of %.0f", lost.Estimate, lost.Base)
		if lost.Censored { // some could not be read back
			row.note = fmt.Sprintf("lost writes: ≥ %.0f", lost.Estimate)
		}
		status = max(status, lost.Validity.Status)
	}
	row.System = s.marked(status)
	return row
}

func gapsBasis(rows []gapRow, systems []System) string {
	least, most := math.MaxInt, 0
	for _, r := range rows {
		if r.bars != nil {
			least, most = min(least, len(r.bars[0].Samples)), max(most, len(r.bars[0].Samples))
		}
	}
	resolution := probePeriod(systems)
	if allWrites.occursIn(rows) { // every second probe is a write
		resolution += ", and twice that for writes"
	}
	return basis(humanize.Counts(least, most, "episode")+" per row",
		noInterval+": a dot is "+dotMeaning(most)+", and the tables have the intervals", resolution)
}

// gapLine is the height of a bar or a note, in multiples of the text size.
const gapLine = 1.15

func layOutGaps(rows []gapRow, f Format) (all []namedRow) {
	for _, r := range rows {
		if r.heading != "" {
			all = append(all, namedRow{name: r.heading})
			continue
		}
		lines := len(r.bars)
		if r.note != "" {
			lines++
		}
		all = append(all, namedRow{r.label(), 0.7 + gapLine*float64(lines), func(c draw.Canvas, x func(float64) vg.Length) { r.draw(c, f, x) }})
	}
	return all
}

func drawGaps(dc draw.Canvas, f Format, rows []gapRow) {
	var longest float64
	var room vg.Length // for the label beside the longest bar
	for _, r := range rows {
		for _, b := range r.bars {
			longest = max(longest, b.Max().Estimate, b.Estimate+b.uncertainty())
			room = max(room, valueStyle(f).Width(b.label()))
		}
	}
	p := newPlot(f)
	p.X.Min, p.X.Max = 0, cmp.Or(longest, 1000)
	p.X.Tick.Marker = linearTicks(f.ticks(8), formatMS)
	drawRows(dc, f, p, layOutGaps(rows, f), room+f.length(2.2))
}

func (r gapRow) draw(c draw.Canvas, f Format, x func(float64) vg.Length) {
	y := c.Max.Y - f.length(0.35+gapLine/2)
	for _, b := range r.bars {
		b.draw(c, f, r.tint(), x, y)
		y -= f.length(gapLine)
	}
	style := valueStyle(f)
	if r.alarming {
		style = textStyle(alarm, f.Text, font.WeightBold)
	}
	drawText(c, style, vg.Point{X: c.Min.X + f.length(0.5), Y: y - f.length(0.35)}, r.note)
}

// maxDots is the largest number of dots in a row that remain distinguishable.
const maxDots = 100

// dotsOf returns the samples to draw. If there are more than maxDots, it returns evenly spaced quantiles,
// including the minimum and the maximum.
func dotsOf(ascending []metric.Sample) []metric.Sample {
	n := len(ascending)
	if n <= maxDots {
		return ascending
	}
	out := make([]metric.Sample, maxDots)
	for i := range out {
		out[i] = ascending[i*(n-1)/(maxDots-1)]
	}
	return out
}

// dotMeaning says what one dot represents, given the episodes of the fullest row.
func dotMeaning(episodes int) string {
	if episodes > maxDots {
		return fmt.Sprintf("an episode, or a quantile if there are more than %d", maxDots)
	}
	return "an episode"
}

// uncertainty returns how far the whisker reaches to either side. A bound has none.
func (b gapBar) uncertainty() float64 {
	if b.Estimate == 0 || b.Censored {
		return 0
	}
	return b.Resolution
}

// draw draws a horizontal bar that ends at the median, centred vertically on y.
func (b gapBar) draw(c draw.Canvas, f Format, t tint, x func(float64) vg.Length, y vg.Length) {
	half, end, far := f.length(0.38), x(b.Estimate), x(b.Max().Estimate)
	if b.Estimate > 0 {
		rect := box(c.Min.X, y-half, end, y+half)
		c.SetColor(t.alpha(b.opacity))
		c.Fill(rect)
		c.SetLineStyle(stroke(t, 1, 0.9))
		c.Stroke(rect)
	}
	for _, s := range dotsOf(b.Samples) {
		switch at := (vg.Point{X: x(s.Estimate), Y: y}); {
		case len(b.Samples) == 1: // the bar shows it
		case s.Censored:
			cross(c, ink, at)
		default:
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: paper.solid(), Radius: 2.6, Shape: draw.CircleGlyph{}}, at)
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: t.solid(), Radius: 1.9, Shape: draw.CircleGlyph{}}, at)
		}
	}
	if by := b.uncertainty(); by > 0 {
		far = max(far, whisker(c, x(max(b.Estimate-by, 0)), x(b.Estimate+by), y, half))
	}
	if b.Censored {
		far = max(far, arrow(c, end, y, t, f))
	}
	drawText(c, valueStyle(f), vg.Point{X: far + f.length(0.6), Y: y - f.length(0.33)}, b.label())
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
	alt.WriteString("Downtime and lost writes.")
	for _, r := range rows {
		if r.heading != "" {
			alt.WriteString(" " + r.heading + ":")
			continue
		}
		var values []string
		for _, b := range r.bars {
			values = append(values, outageText(b.Value)+" "+b.name)
		}
		if r.note != "" {
			values = append(values, r.note)
		}
		fmt.Fprintf(&alt, " %s %s;", r.label(), strings.Join(values, ", "))
	}
	return alt.String()
}
