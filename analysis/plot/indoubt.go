package plot

import (
	"fmt"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/internal/base/humanize"
	"nines/internal/base/quantity"
)

// faultLengthAxis is the name of the matrix axis that varies the length of a fault.
const faultLengthAxis = "for"

// A DoubtCurve holds the in-doubt times of one atomic commit system, across the matrix cells that differ
// only in the length of the fault.
type DoubtCurve struct {
	System // the system's name omits the fault length
	Points []DoubtPoint
}

// A DoubtPoint holds the episodes of one fault length. Each slice has one value per episode. An in-doubt
// transaction is orphaned if the fault hit its coordinator.
type DoubtPoint struct {
	Down    float64   // length of the fault, in ms
	Longest []float64 // longest time in doubt of an orphaned transaction, in ms; ascending
	Locks   []float64 // key-milliseconds locked by orphaned transactions
	Waited  []float64 // key-milliseconds locked by all other in-doubt transactions
	Txns    []float64 // number of in-doubt transactions that were not orphaned
}

// DoubtCurves returns a curve for each sharded system, with points sorted by fault length. It returns
// nil unless the run varies that length.
func DoubtCurves(all []analysis.Summary) []DoubtCurve {
	var curves []DoubtCurve
	most := 0
	for _, s := range Systems(all) {
		f := &s.Trials[0].Facts
		length := ""
		for _, v := range f.Variant {
			if v.Name == faultLengthAxis {
				length = v.Value
			}
		}
		down, err := quantity.Duration(length)
		if err != nil || !f.Guarantees.Partitioned || record.HasShardGroups(f) && !namesCoordinators(s.Trials[0]) {
			continue
		}
		name := analysis.LabelWithout(f, faultLengthAxis)
		c := mergeCell(&curves, s, name, func(c *DoubtCurve) *System { return &c.System })
		c.Points = append(c.Points, doubtPoint(down, s.Trusted()))
		slices.SortFunc(c.Points, func(a, b DoubtPoint) int { return int(a.Down - b.Down) })
		most = max(most, len(c.Points))
	}
	if most < 2 {
		return nil
	}
	return curves
}

func namesCoordinators(t *analysis.Summary) bool {
	return slices.ContainsFunc(t.Episodes, func(e analysis.Episode) bool { return e.Orphaned.Txns > 0 })
}

func doubtPoint(down time.Duration, trials []*analysis.Summary) DoubtPoint {
	p := DoubtPoint{Down: float64(down) / float64(time.Millisecond)}
	for _, t := range trials {
		for i := range t.Episodes {
			if e := &t.Episodes[i]; e.NA == "" && e.Error == "" {
				p.Longest = append(p.Longest, float64(e.Orphaned.Max))
				p.Locks = append(p.Locks, float64(e.Orphaned.Locks))
				p.Waited = append(p.Waited, float64(e.InDoubt.Locks-e.Orphaned.Locks))
				p.Txns = append(p.Txns, float64(e.InDoubt.Txns-e.Orphaned.Txns))
			}
		}
	}
	slices.Sort(p.Longest)
	return p
}

// Doubt charts the time that participants were in doubt against the length of the fault. ok is false if
// [DoubtCurves] returns nothing.
func Doubt(all []analysis.Summary) (c Chart, ok bool) {
	curves := DoubtCurves(all)
	if len(curves) == 0 {
		return Chart{}, false
	}
	return Chart{
		Name: "in-doubt", Title: "Time in doubt against coordinator downtime",
		Caption: "The longest time for which a participant was in doubt in an episode: the median over episodes, with a line from the shortest to the longest. " +
			"The dashed line is the length of the fault.",
		Basis: basis(doubtEpisodes(curves)+" per point", noInterval+": the line is the range of episodes", "one heartbeat interval"),
		Alt:   doubtAlt(curves),
		keys: func(Format) []legendEntry {
			return append(systemKeys(curves), lineKey("length of the fault", faultLengthStyle))
		},
		height: func(f Format) vg.Length { return f.pickHeight(280, 230) },
		body:   func(dc draw.Canvas, f Format) { drawDoubt(dc, f, curves) },
	}.of(Systems(all)...), true
}

// doubtEpisodes describes the number of episodes per point.
func doubtEpisodes(curves []DoubtCurve) string {
	least, most := math.MaxInt, 0
	for _, c := range curves {
		for _, p := range c.Points {
			least, most = min(least, len(p.Longest)), max(most, len(p.Longest))
		}
	}
	return humanize.Counts(least, most, "episode")
}

var faultLengthStyle = stroke(muted, 1, 1.1, 4, 2.5)

func drawDoubt(dc draw.Canvas, f Format, curves []DoubtCurve) {
	p := newPlot(f)
	far, top := 0.0, 0.0
	for _, c := range curves {
		for _, pt := range c.Points {
			far = max(far, pt.Down)
			for _, v := range pt.Longest {
				top = max(top, v)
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
		line([]xy{{0, 0}, {far, far}}, faultLengthStyle)(canvas, x, y)
	}))
	for i, c := range curves {
		// Offset each system horizontally, so that their ranges do not overlap.
		aside := f.length(0.45) * vg.Length(2*i-len(curves)+1)
		p.Add(doubtLine(c, aside))
	}
	p.Draw(dc)
}

func doubtLine(c DoubtCurve, aside vg.Length) plotter {
	return func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		beside := func(v float64) vg.Length { return x(v) + aside }
		var medians []xy
		for _, p := range c.Points {
			if len(p.Longest) > 0 {
				medians = append(medians, xy{p.Down, tableMedian(p.Longest)})
				line([]xy{{p.Down, p.Longest[0]}, {p.Down, p.Longest[len(p.Longest)-1]}}, stroke(c.tint(), 0.55, 3))(canvas, beside, y)
			}
		}
		line(medians, stroke(c.tint(), 1, 1.7))(canvas, beside, y)
		glyph := draw.GlyphStyle{Color: c.tint().solid(), Radius: 3.2, Shape: c.glyph()}
		for _, m := range medians {
			canvas.DrawGlyphNoClip(glyph, vg.Point{X: beside(m.X), Y: y(m.Y)})
		}
	}
}

func doubtAlt(curves []DoubtCurve) string {
	alt := "Longest time in doubt in an episode, for each length of the fault."
	for _, c := range curves {
		alt += " " + c.label() + ":"
		for i, p := range c.Points {
			if i > 0 {
				alt += ","
			}
			if len(p.Longest) == 0 {
				alt += fmt.Sprintf(" for %s no episode", formatMS(p.Down))
				continue
			}
			alt += fmt.Sprintf(" for %s median %s, at most %s", formatMS(p.Down), formatMS(tableMedian(p.Longest)), formatMS(p.Longest[len(p.Longest)-1]))
		}
		alt += "."
	}
	return alt
}
