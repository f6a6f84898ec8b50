package plot

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// A conflictPanel has the latency of each system for the clients in one region.
type conflictPanel struct {
	region string
	curves []conflictCurve
}

// A conflictCurve holds one system's latency, by ascending share of conflicts.
type conflictCurve struct {
	System
	p50, p99 []xy
}

// Conflicts charts the latency in each region against the share of conflicting commands, if a matrix varies that. Each
// combination of the other axes has its own chart.
func Conflicts(all []analysis.Summary) (charts []Chart) {
	run := view.Of(all)
	title := "Latency by share of conflicting commands"
	if run.HasBaseline() {
		title += ", before the first fault"
	}
	for _, sweep := range run.ConflictSweeps() {
		overall := view.RegionLatencyOf(view.AllClients, run.HasBaseline())
		var cells []System
		for _, s := range sweep.Cells {
			cell := System{Name: s.Name, Trials: s.Trials, hue: hueOf(all, s.Trials[0])}
			cells = append(cells, cell.marked(s.Value(overall.P99).Validity.Status))
		}
		panels := conflictPanels(sweep, cells, run.HasBaseline())
		charts = append(charts, Chart{
			Name:    slug(sweep.Title("conflicts")),
			Title:   sanitize(sweep.Title(title)),
			Caption: "Conflicting commands all use the same key. A client is in the region of the node that it sends its request to.",
			Basis:   basis(trialsEach(cells)+" per point", noInterval, "exact"),
			Alt:     conflictsAlt(panels),
			keys: func(Format) []legendEntry {
				return append(systemKeys(panels[0].curves), lineKey("p50", stroke(muted, 1, 1.7)), seriesKey("p99", tailStyle(muted)))
			},
			axes: axisNames{x: "conflicting commands", y: "latency"},
			height: func(f Format) vg.Length {
				return vg.Length(conflictTiles(f, len(panels)).Rows) * f.pickHeight(180, 150)
			},
			body: func(dc draw.Canvas, f Format) { drawConflicts(dc, f, panels) },
		}.of(cells...))
	}
	return charts
}

// conflictPanels draws each cell of the sweep as the System with the same index.
func conflictPanels(sweep view.ContentionSweep, cells []System, baseline bool) (panels []conflictPanel) {
	for _, region := range append(view.ClientRegions(sweep.Cells...), view.AllClients) {
		panel := conflictPanel{region: sanitize(region)}
		latency := view.RegionLatencyOf(region, baseline)
		for i, s := range sweep.Cells {
			c := mergeCell(&panel.curves, cells[i], BaseName(s.Trials[0]), func(c *conflictCurve) *System { return &c.System })
			c.p50 = append(c.p50, xy{s.Facts().Conflicts, s.Value(latency.P50).Estimate})
			c.p99 = append(c.p99, xy{s.Facts().Conflicts, s.Value(latency.P99).Estimate})
		}
		panels = append(panels, panel)
	}
	return panels
}

func tailStyle(t tint) draw.LineStyle { return stroke(t, 1, 1.2, 4, 2.5) }

func conflictTiles(f Format, panels int) draw.Tiles {
	columns := min(panels, 3)
	if f.Narrow {
		columns = min(panels, 2)
	}
	return draw.Tiles{Cols: columns, Rows: (panels + columns - 1) / columns, PadX: f.length(1), PadY: f.length(0.5)}
}

// drawConflicts gives all panels the same scales.
func drawConflicts(dc draw.Canvas, f Format, panels []conflictPanel) {
	most := xy{Y: 0.01}
	for _, panel := range panels {
		for _, c := range panel.curves {
			for _, point := range slices.Concat(c.p50, c.p99) {
				most.X = max(most.X, point.X)
				if finite(point.Y) {
					most.Y = max(most.Y, point.Y)
				}
			}
		}
	}
	tiles := conflictTiles(f, len(panels))
	for i, panel := range panels {
		panel.draw(tiles.At(dc, i%tiles.Cols, i/tiles.Cols), f, most)
	}
}

func (panel conflictPanel) draw(dc draw.Canvas, f Format, most xy) {
	dc.Max.Y -= f.length(1.2)
	drawWithin(dc, textStyle(muted, f.Text, font.WeightBold), vg.Point{X: dc.Min.X, Y: dc.Max.Y}, panel.region, dc.Size().X)
	dc.Max.Y -= f.length(0.6)
	p := newPlot(f)
	p.X.Min = -0.04 * most.X // keeps the first marker off the labels
	p.X.Max = most.X
	p.X.Tick.Marker = linearTicks(3, formatPercent)
	p.Y.Min = 0
	p.Y.Max = most.Y * 1.1
	p.Y.Tick.Marker = linearTicks(6, formatMS)
	p.Add(gridLines(ticksOf(p.X), ticksOf(p.Y)))
	for _, c := range panel.curves {
		p.Add(c.line(c.p99, tailStyle(c.tint())), c.markedLine(c.p50))
	}
	p.Draw(dc)
}

func conflictsAlt(panels []conflictPanel) string {
	var alt strings.Builder
	alt.WriteString("Latency by share of conflicting commands.")
	for _, panel := range panels {
		for _, c := range panel.curves {
			for _, i := range []int{0, len(c.p50) - 1} {
				fmt.Fprintf(&alt, " %s, %s, %s conflicts: p50 %s, p99 %s.",
					panel.region, c.label(), formatPercent(c.p50[i].X), formatMS(c.p50[i].Y), formatMS(c.p99[i].Y))
			}
		}
	}
	return alt.String()
}
