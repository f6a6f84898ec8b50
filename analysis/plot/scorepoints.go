package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// A scorePoint is a system's maximum throughput and its downtime in ms, with the ends of their ranges.
type scorePoint struct {
	System
	at, from, to xy
	text         string // the name, and whatever qualifies the values
}

// scorePointOf takes the longer of the two downtimes. It returns false if a coordinate is unknown.
func scorePointOf(system System, s *view.Score) (scorePoint, bool) {
	shown := func(v view.Value) float64 { return max(v.Estimate, v.Under(), minLogMS) }
	down := s.Crash
	if !down.Present() || s.Partition.Estimate > down.Estimate {
		down = s.Partition
	}
	if !down.Present() || !s.Throughput.Present() {
		return scorePoint{}, false
	}
	p := scorePoint{System: system, at: xy{s.Throughput.Estimate, shown(down)}, text: system.label()}
	p.from, p.to = xy{s.Throughput.Lower, p.at.Y}, p.at
	if finite(s.Throughput.Upper) {
		p.to.X = s.Throughput.Upper
	}
	if down.Lo > 0 && finite(down.Hi) {
		p.from.Y, p.to.Y = down.Lo, down.Hi
	}
	if word := max(down.Validity.Status, s.Throughput.Validity.Status).Word(); word != "" && system.worstStatus() == view.Valid {
		p.text += " (" + word + ")"
	}
	switch {
	case down.Censored:
		p.text += " ↑"
	case down.Estimate == 0:
		p.text += " ↓"
	}
	if s.Throughput.Censored {
		p.text += " →"
	}
	return p, true
}

func throughputAgainstDowntime(points []scorePoint) Chart {
	shortest, longest, fastest := math.Inf(1), 0.0, 1.0
	var alt strings.Builder
	alt.WriteString("Write downtime against maximum throughput.")
	for _, p := range points {
		shortest = min(shortest, p.from.Y)
		longest = max(longest, p.to.Y)
		fastest = max(fastest, p.to.X)
		fmt.Fprintf(&alt, " %s: %s op/s, %s.", p.text, formatCount(math.Round(p.at.X)), Time(analysis.MS(p.at.Y)))
	}
	lo, hi := logRange(shortest/1.5, longest*1.5)
	return Chart{
		Name: "throughput-downtime", Title: "Throughput against downtime", Alt: alt.String(),
		Caption: "Maximum throughput, and the longer of the write downtimes after a crash and in a partition. " +
			"Lower and further right is better. An arrow means that the true value lies in that direction. " +
			"Commit protocols count transactions, and the other systems writes.",
		Basis:  "Bars are the range of the throughput and the 95% confidence interval of the median downtime.",
		unit:   "write downtime",
		keys:   func(Format) []legendEntry { return systemKeys(points) },
		axes:   axisNames{x: "maximum throughput"},
		height: func(f Format) vg.Length { return f.pickHeight(320, 380) },
		body: func(dc draw.Canvas, f Format) {
			p := throughputPlot(f, 1.08*fastest, f.ticks(8))
			addLogGrid(p, lo, hi, false, "")
			p.Add(scoreMarks(points, f))
			p.Draw(dc)
		},
	}
}

func scoreMarks(points []scorePoint, f Format) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		const radius = 3.6
		var taken []vg.Rectangle
		for _, p := range points {
			at := vg.Point{X: x(p.at.X), Y: y(p.at.Y)}
			bar := stroke(p.tint(), 0.7, 1.2)
			c.StrokeLine2(bar, x(p.from.X), at.Y, x(p.to.X), at.Y)
			c.StrokeLine2(bar, at.X, y(p.from.Y), at.X, y(p.to.Y))
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: p.tint().solid(), Radius: radius, Shape: p.glyph()}, at)
			taken = append(taken,
				around(x(p.from.X), at.Y, x(p.to.X), at.Y, 2*radius),
				around(at.X, y(p.from.Y), at.X, y(p.to.Y), radius))
		}
		for _, p := range points {
			style := textStyle(p.tint(), f.Text, font.WeightBold) // in a cluster, only the colour ties a label to its point
			at := vg.Point{X: x(p.at.X), Y: y(p.at.Y)}
			label := truncate(p.text, style, c.Size().X)
			place := freePlace(c.Rectangle, taken, at, vg.Point{X: style.Width(label) + f.length(1), Y: f.length(1.2)})
			taken = append(taken, place)
			near := nearestIn(place, at)
			c.StrokeLine2(stroke(p.tint(), 0.9, 0.6, 1.5, 1.5), at.X, at.Y, near.X, near.Y)
			drawText(c, style, place.Min.Add(vg.Point{X: f.length(0.5), Y: f.length(0.25)}), label)
		}
	}
}

// around returns the rectangle between two corners, with a margin.
func around(x0, y0, x1, y1, margin vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: vg.Point{X: x0 - margin, Y: y0 - margin}, Max: vg.Point{X: x1 + margin, Y: y1 + margin}}
}

// freePlace returns the rectangle of the given size that is nearest to a point, lies within the area, and
// overlaps none that is taken. If there is none, it starts at the point.
func freePlace(area vg.Rectangle, taken []vg.Rectangle, at, size vg.Point) vg.Rectangle {
	const step = 3
	best, least := vg.Rectangle{Min: at, Max: at.Add(size)}, vg.Length(math.Inf(1))
	for y := area.Min.Y; y+size.Y <= area.Max.Y; y += step {
		for x := area.Min.X; x+size.X <= area.Max.X; x += step {
			r := vg.Rectangle{Min: vg.Point{X: x, Y: y}, Max: vg.Point{X: x + size.X, Y: y + size.Y}}
			offset := nearestIn(r, at).Sub(at)
			distance := offset.Dot(offset)
			if distance < least && !slices.ContainsFunc(taken, func(o vg.Rectangle) bool { return intersect(r, o) }) {
				best, least = r, distance
			}
		}
	}
	return best
}

func nearestIn(r vg.Rectangle, to vg.Point) vg.Point {
	return vg.Point{X: min(max(to.X, r.Min.X), r.Max.X), Y: min(max(to.Y, r.Min.Y), r.Max.Y)}
}

func intersect(a, b vg.Rectangle) bool {
	return a.Min.X < b.Max.X && b.Min.X < a.Max.X && a.Min.Y < b.Max.Y && b.Min.Y < a.Max.Y
}
