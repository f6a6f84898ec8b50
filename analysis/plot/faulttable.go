package plot

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/view"
)

// FaultTable charts a table of faults by systems as a heat map.
func FaultTable(t *view.FaultTable) Chart {
	var systems []System
	for _, c := range t.Columns {
		systems = append(systems, System{Name: c.Name, Trials: c.Trials})
	}
	return Chart{
		Name:    "fault-table",
		Title:   faultgrid.Title(t),
		Caption: "Darker is longer.",
		Basis:   strings.Join(append([]string{faultgrid.Basis(t)}, faultgrid.Precision(t)...), " "),
		Alt:     faultMapAlt(t),
		keys: func(Format) (keys []legendEntry) {
			for _, trait := range faultgrid.Traits(faultgrid.Cells(t)...) {
				keys = append(keys, traitKey(trait))
			}
			return keys
		},
		axes:   axisNames{y: "outage (s)"},
		height: func(f Format) vg.Length { return newFaultMap(t, f).height() },
		body:   func(dc draw.Canvas, f Format) { newFaultMap(t, f).draw(dc) },
	}.of(systems...)
}

// A faultMap is the layout of a heat map in one format.
type faultMap struct {
	*view.FaultTable
	f                       Format
	labels                  []textBlock // of the rows
	names, details          []textBlock // of the columns
	notes                   textBlock
	blocks                  [][]int // the columns, in as few blocks as the width allows
	labelWidth, columnWidth vg.Length
	// staggered is set if the names are wider than their columns. They then alternate between two levels, and their
	// details are among the notes.
	staggered bool
}

func newFaultMap(t *view.FaultTable, f Format) *faultMap {
	m := &faultMap{FaultTable: t, f: f}
	room := f.Width - 2*f.margin()
	for _, label := range faultgrid.Labels(t) {
		block := wrap(textStyle(ink, 0.95*f.Text, font.WeightNormal), 0.35*room, label)
		m.labels = append(m.labels, block)
		m.labelWidth = max(m.labelWidth, block.width()+f.length(0.4))
	}
	m.divideColumns(room - m.labelWidth)
	name := aligned(textStyle(ink, 0.95*f.Text, font.WeightBold), text.XCenter)
	detail := aligned(textStyle(muted, 0.8*f.Text, font.WeightNormal), text.XCenter)
	space := f.length(0.3)
	m.staggered = len(m.blocks[0]) > 2 && slices.ContainsFunc(t.Columns, func(c view.FaultColumn) bool {
		return widestWord(name, c.Name) > m.columnWidth-space || widestWord(detail, subheadings(c)...) > m.columnWidth-space
	})
	notes := faultMapNotes(t)
	for i, c := range t.Columns {
		if !m.staggered {
			m.names = append(m.names, wrap(name, m.columnWidth-space, c.Name))
			m.details = append(m.details, wrap(detail, m.columnWidth-space, subheadings(c)...))
			continue
		}
		width := 2 * m.columnWidth
		if atEdge := (i+1)%len(m.blocks[0]) == 0; atEdge {
			width = 1.5 * m.columnWidth
		}
		m.names = append(m.names, wrap(aligned(textStyle(ink, 0.85*f.Text, font.WeightNormal), text.XCenter), width-space, c.Name))
		if len(c.Qualifiers) > 0 {
			notes = append(notes, c.Name+": "+strings.Join(c.Qualifiers, ", ")+".")
		}
	}
	m.notes = wrap(textStyle(muted, 0.85*f.Text, font.WeightNormal), room, notes...)
	return m
}

// divideColumns divides the columns evenly into blocks, in which each cell has room for its number.
func (m *faultMap) divideColumns(room vg.Length) {
	least := m.f.length(2.7)
	for _, c := range faultgrid.Cells(m.FaultTable) {
		least = max(least, faultCellStyle(m.f, c).Width(faultCellText(c))+m.f.length(0.35))
	}
	fit := max(1, int(room/least))
	m.blocks = make([][]int, max(1, (len(m.Columns)+fit-1)/fit))
	each := max(1, (len(m.Columns)+len(m.blocks)-1)/len(m.blocks))
	for column := range m.Columns {
		m.blocks[column/each] = append(m.blocks[column/each], column)
	}
	m.columnWidth = room / vg.Length(each)
}

// subheadings returns the lines below the name of a system.
func subheadings(c view.FaultColumn) []string {
	if c.Origin == "" {
		return c.Qualifiers
	}
	return append([]string{string(c.Origin)}, c.Qualifiers...)
}

func faultMapNotes(t *view.FaultTable) []string {
	notes := append(faultgrid.Losses(t), faultgrid.Caveats(t)...)
	for _, c := range faultgrid.Cells(t) {
		status := c.Status()
		if note := status.Mark() + " " + status.Note() + "."; status != view.Valid && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return append(notes, faultgrid.Origins(t)...)
}

func (m *faultMap) headingHeight() vg.Length {
	if m.staggered {
		return 2*tallest(m.names) + m.f.length(0.6)
	}
	return tallest(m.names) + tallest(m.details) + m.f.length(0.6)
}

func (m *faultMap) rowHeight(row int) vg.Length {
	return max(m.f.length(1.7), m.labels[row].height()+m.f.length(0.2))
}

func (m *faultMap) height() vg.Length {
	block := m.headingHeight()
	for row := range m.Rows {
		block += m.rowHeight(row)
	}
	return block*vg.Length(len(m.blocks)) + m.f.length(0.6) + m.notes.height()
}

func (m *faultMap) draw(dc draw.Canvas) {
	const gap = 1.3 // around a cell
	shade := faultgrid.Shading(m.FaultTable)
	for _, columns := range m.blocks {
		m.drawHeadings(dc, columns)
		dc.Max.Y -= m.headingHeight()
		for r, row := range m.Rows {
			height := m.rowHeight(r)
			dc.StrokeLine2(stroke(grid, 1, 0.5), dc.Min.X, dc.Max.Y, dc.Max.X, dc.Max.Y)
			m.labels[r].draw(dc, vg.Point{X: dc.Min.X, Y: dc.Max.Y - (height-m.labels[r].height())/2})
			for i, column := range columns {
				cell := dc
				cell.Min = vg.Point{X: dc.Min.X + m.labelWidth + m.columnWidth*vg.Length(i), Y: dc.Max.Y - height}
				cell.Max.X = cell.Min.X + m.columnWidth
				drawFaultCell(draw.Crop(cell, gap, -gap, gap, -gap), m.f, row.Cells[column], shade(row.Cells[column]))
			}
			dc.Max.Y -= height
		}
	}
	m.notes.draw(dc, vg.Point{X: dc.Min.X, Y: dc.Max.Y - m.f.length(0.6)})
}

func (m *faultMap) drawHeadings(dc draw.Canvas, columns []int) {
	level := tallest(m.names)
	for i, column := range columns {
		name := m.names[column]
		foot := vg.Point{X: dc.Min.X + m.labelWidth + m.columnWidth*(vg.Length(i)+0.5), Y: dc.Max.Y - m.f.length(0.3) - level}
		if m.staggered {
			foot.Y -= level * vg.Length(i%2)
			dc.StrokeLine2(stroke(axis, 1, 0.5), foot.X, foot.Y, foot.X, dc.Max.Y-m.headingHeight())
		} else {
			m.details[column].draw(dc, foot)
		}
		name.draw(dc, foot.Add(vg.Point{Y: name.height()}))
	}
}

func faultMapAlt(t *view.FaultTable) string {
	var alt strings.Builder
	alt.WriteString(faultgrid.Title(t) + ".")
	for r, label := range faultgrid.Labels(t) {
		var cells []string
		for i, c := range t.Rows[r].Cells {
			var cell strings.Builder
			cell.WriteString(t.Columns[i].Qualify(t.Columns[i].Name) + " " + faultCellText(c))
			for _, trait := range faultgrid.Traits(c) {
				cell.WriteString(", " + trait.Label())
			}
			cells = append(cells, cell.String())
		}
		fmt.Fprintf(&alt, " %s: %s.", label, strings.Join(cells, "; "))
	}
	return sanitize(alt.String())
}
