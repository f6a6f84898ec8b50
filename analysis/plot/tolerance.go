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

// Tolerance charts the fault tolerance maps, for killed nodes and for network partitions. It returns nil
// if no trial has fault tolerance results.
func Tolerance(all []analysis.Summary) []Chart {
	maps := ToleranceMaps(all)
	if len(maps) == 0 {
		return nil
	}
	halves := "In the upper half of a cell the leader survived, and in the lower half it was killed. The thick line is the limit of the protocol's guarantee, " +
		"and the dashed line is where the majority is lost. A red frame with ! marks a result that differs from the guarantee."
	charts := []Chart{toleranceChart("tolerance-killed", "Availability by number of killed nodes", "Rows are cluster sizes, and columns are killed nodes. "+halves, maps, killedGrid)}
	split := toleranceChart("tolerance-split", "Availability on each side of a network partition", "Rows are cluster sizes, and columns are nodes on the leader's side. "+
		"The upper half of a cell is the leader's side, and the lower half the other side. Thick lines mark where the protocol's guarantee changes.", maps, splitGrid)
	charts[0].axes.x = "killed nodes (columns) by cluster size (rows)"
	split.axes.x = "nodes on the leader's side (columns) by cluster size (rows)"
	if slices.ContainsFunc(maps, func(m ToleranceMap) bool { return splitGrid.columns(m) > 0 }) {
		charts = append(charts, split)
	}
	for i, c := range charts {
		c.Basis = basis(toleranceTrials(all)+" per cluster size", noInterval+": each cell is one observation", "whether requests succeeded, not for how long")
		charts[i] = c.of(Systems(all)...)
	}
	return charts
}

func toleranceChart(name, title, caption string, maps []ToleranceMap, g panelGrid) Chart {
	return Chart{
		Name: name, Title: title, Caption: caption, Alt: g.alt(title, maps),
		keys:   func(Format) []legendEntry { return standingKeys(maps) },
		height: func(f Format) vg.Length { return g.layout(f, maps, nil) },
		body:   func(dc draw.Canvas, f Format) { g.layout(f, maps, &dc) },
	}
}

func toleranceTrials(all []analysis.Summary) string {
	var sizes []System
	for _, m := range view.Of(all).ToleranceSweeps() {
		for _, s := range m.Used {
			sizes = append(sizes, System{Trials: s.Trials})
		}
	}
	return trialsEach(sizes)
}

// A panelGrid selects which cells of each row are drawn, and the number of the first column.
type panelGrid struct {
	pairs     func(view.ToleranceRow) []view.Pair
	first     int
	staircase bool // the guaranteed cells come first in each half row, so one stepped line bounds them
}

var (
	killedGrid = panelGrid{func(r view.ToleranceRow) []view.Pair { return r.Killed }, 0, true}
	splitGrid  = panelGrid{func(r view.ToleranceRow) []view.Pair { return r.Split }, 1, false}
)

// rows returns the rows that have cells. A single node, for example, cannot be partitioned.
func (g panelGrid) rows(m ToleranceMap) []view.ToleranceRow {
	return slices.DeleteFunc(slices.Clone(m.Rows), func(r view.ToleranceRow) bool { return len(g.pairs(r)) == 0 })
}

func (g panelGrid) columns(m ToleranceMap) (n int) {
	for _, r := range m.Rows {
		n = max(n, len(g.pairs(r)))
	}
	return n
}

// The dimensions of a panel, in multiples of the text size.
const (
	cellSide   = 1.9
	panelLeft  = 2.2 // room for the cluster sizes
	panelTop   = 3.1 // room for the name and the column numbers
	panelRight = 1.4 // space before the next panel
	panelBelow = 1.1
)

// layout arranges the panels in rows and returns their total height. It draws them unless dc is nil.
func (g panelGrid) layout(f Format, maps []ToleranceMap, dc *draw.Canvas) vg.Length {
	room := f.Width - 2*f.margin()
	for _, m := range maps { // the map of a large cluster shrinks to fit
		f.Text = min(f.Text, room/vg.Length(panelLeft+cellSide*float64(g.columns(m))))
	}
	var x, y, tallest vg.Length
	for _, m := range maps {
		columns := g.columns(m)
		if columns == 0 { // a single node cannot be partitioned
			continue
		}
		name := textStyle(ink, f.Text, font.WeightBold).Width(m.label())
		w := max(f.length(panelLeft+cellSide*float64(columns)), name) + f.length(panelRight)
		h := f.length(panelTop + cellSide*float64(len(g.rows(m))) + panelBelow)
		if x > 0 && x+w-f.length(panelRight) > room {
			x, y, tallest = 0, y+tallest, 0
		}
		if dc != nil {
			g.panel(*dc, f, m, vg.Point{X: dc.Min.X + x, Y: dc.Max.Y - y})
		}
		x, tallest = x+w, max(tallest, h)
	}
	return y + tallest
}

// panel draws one system's map with its upper left corner at the given point.
func (g panelGrid) panel(dc draw.Canvas, f Format, m ToleranceMap, at vg.Point) {
	side := f.length(cellSide)
	drawText(dc, textStyle(ink, f.Text, font.WeightBold), vg.Point{X: at.X, Y: at.Y - f.length(1)}, m.label())
	quiet := textStyle(muted, f.Text*0.9, font.WeightNormal)
	corner := vg.Point{X: at.X + f.length(panelLeft), Y: at.Y - f.length(panelTop)}
	for k := range g.columns(m) {
		drawText(dc, aligned(quiet, draw.XCenter), vg.Point{X: corner.X + side*(vg.Length(k)+0.5), Y: corner.Y + f.length(0.4)}, fmt.Sprint(k+g.first))
	}
	rows := g.rows(m)
	for i, r := range rows {
		top := corner.Y - side*vg.Length(i)
		drawText(dc, aligned(quiet, draw.XRight), vg.Point{X: corner.X - f.length(0.5), Y: top - side/2 - f.length(0.3)}, fmt.Sprint(r.Nodes))
		for k, p := range g.pairs(r) {
			drawPair(dc, f, p, vg.Point{X: corner.X + side*vg.Length(k), Y: top}, side)
		}
	}
	if g.staircase {
		drawStaircase(dc, side, corner, rows, stroke(muted, 1, 1.1, 3, 2), func(r view.ToleranceRow, _ int) int { return (r.Nodes-1)/2 + 1 })
		drawStaircase(dc, side, corner, rows, stroke(ink, 1, 1.8), func(r view.ToleranceRow, half int) int { return guaranteedCells(r.Killed, half) })
		return
	}
	for i, r := range rows {
		drawGuaranteeChanges(dc, side, vg.Point{X: corner.X, Y: corner.Y - side*vg.Length(i)}, r.Split)
	}
}

// guaranteedCells returns the number of leading cells of a half row in which the protocol guarantees
// both reads and writes.
func guaranteedCells(pairs []view.Pair, half int) int {
	for k, p := range pairs {
		if s := view.Half(p, half); s != nil && s.Theory != view.BothServed && s.Theory != view.NotJudged {
			return k
		}
	}
	return len(pairs)
}

// drawStaircase draws a stepped line down the rows, at the column that end returns for each half row.
func drawStaircase(dc draw.Canvas, side vg.Length, corner vg.Point, rows []view.ToleranceRow, style draw.LineStyle, end func(r view.ToleranceRow, half int) int) {
	var pts []vg.Point
	for i, r := range rows {
		for half := range 2 {
			x := corner.X + side*vg.Length(end(r, half))
			y := corner.Y - side*(vg.Length(i)+vg.Length(half)/2)
			pts = append(pts, vg.Point{X: x, Y: y}, vg.Point{X: x, Y: y - side/2})
		}
	}
	dc.StrokeLines(style, pts)
}

// drawGuaranteeChanges draws a line between adjacent cells if full availability is guaranteed in only
// one of them.
func drawGuaranteeChanges(dc draw.Canvas, side vg.Length, corner vg.Point, pairs []view.Pair) {
	for k := 1; k < len(pairs); k++ {
		for half := range 2 {
			a, b := view.Half(pairs[k-1], half), view.Half(pairs[k], half)
			if a != nil && b != nil && (a.Theory == view.BothServed) != (b.Theory == view.BothServed) {
				x, y := corner.X+side*vg.Length(k), corner.Y-side*vg.Length(half)/2
				dc.StrokeLine2(stroke(ink, 1, 1.8), x, y, x, y-side/2)
			}
		}
	}
}

// drawPair draws the cell with its upper left corner at the given point. The cell is undivided if its halves
// are equal or one is nil.
func drawPair(dc draw.Canvas, f Format, p view.Pair, at vg.Point, side vg.Length) {
	whole := p[0] == nil || p[1] == nil || *p[0] == *p[1]
	switch {
	case p[0] == nil && p[1] == nil:
		return
	case whole:
		drawStanding(dc, view.Half(p, 0), vg.Rectangle{Min: vg.Point{X: at.X, Y: at.Y - side}, Max: vg.Point{X: at.X + side, Y: at.Y}}, f.Text*0.9)
	default:
		for i, s := range p {
			y := at.Y - side/2*vg.Length(i)
			drawStanding(dc, s, vg.Rectangle{Min: vg.Point{X: at.X, Y: y - side/2}, Max: vg.Point{X: at.X + side, Y: y}}, f.Text*0.8)
		}
	}
}

// alt returns the maps as text, row by row.
func (g panelGrid) alt(title string, maps []ToleranceMap) string {
	var b strings.Builder
	b.WriteString(title + ".")
	for _, m := range maps {
		fmt.Fprintf(&b, " %s:", m.label())
		for _, r := range g.rows(m) {
			fmt.Fprintf(&b, " of %d", r.Nodes)
			for k, p := range g.pairs(r) {
				if text := p.String(); text != "" {
					fmt.Fprintf(&b, ", %d: %s", k+g.first, text)
				}
			}
			b.WriteString(";")
		}
	}
	return strings.TrimSuffix(b.String(), ";") + "."
}
