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
	"nines/internal/base/humanize"
)

// FaultTable charts a table of faults by systems as a heat map.
func FaultTable(t *view.FaultTable) Chart {
	m := faultMap{FaultTable: t, labels: faultgrid.Labels(t), shade: faultgrid.Shading(t)}
	return Chart{
		Name:    "fault-table",
		Title:   faultgrid.Title(t),
		Caption: "Darker is longer. Below each time is the percentage of good requests during the fault.",
		Basis:   faultgrid.Basis(t),
		Alt:     m.alt(),
		height: func(f Format) vg.Length {
			return m.blockHeight(f)*vg.Length(len(m.blocks(f))) + f.length(faultMapNote*float64(1+len(m.noteLines(f))))
		},
		body: m.draw,
	}
}

type faultMap struct {
	*view.FaultTable
	labels []string
	shade  func(view.FaultCell) float64
}

// Sizes, in multiples of the text size.
const (
	faultMapRow    = 2.8  // height of a row
	faultMapNote   = 1.35 // height of a line of the notes
	faultMapColumn = 5.1  // least width of a column
	faultMapLabels = 18.0 // width of the names of the faults
)

// noteLines explains the marks, below the map.
func (m faultMap) noteLines(f Format) (lines []string) {
	notes := faultgrid.Legend(m.FaultTable)
	for _, c := range faultgrid.Cells(m.FaultTable) {
		for _, mark := range []Mark{markOf(c.Status()), markOf(c.Good.Validity.Status)} {
			if note := string(mark) + " " + mark.Note() + "."; mark != MarkNone && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	fits := func(line string) bool { return faultTextStyle(f).Width(line) <= f.Width-2*f.margin() }
	for _, note := range notes {
		lines = append(lines, humanize.WrapWords(strings.Fields(note), "", fits)...)
	}
	return lines
}

func (m faultMap) labelWidth(f Format) vg.Length { return min(f.length(faultMapLabels), 0.4*f.Width) }

func (m faultMap) blockHeight(f Format) vg.Length {
	return f.length(faultMapRow*float64(1+len(m.Rows))) + m.subheadingHeight(f)
}

// subheadings returns the lines below the name of a system.
func subheadings(c view.FaultColumn) []string {
	if c.Origin == "" {
		return c.Qualifiers
	}
	return append([]string{string(c.Origin)}, c.Qualifiers...)
}

func (m faultMap) subheadingHeight(f Format) (height vg.Length) {
	for _, c := range m.Columns {
		height = max(height, f.length(float64(len(subheadings(c)))))
	}
	return height
}

// blocks divides the columns evenly into as few blocks as the width allows.
func (m faultMap) blocks(f Format) [][]int {
	columns := make([]int, len(m.Columns))
	for i := range columns {
		columns[i] = i
	}
	fit := max(1, int((f.Width-2*f.margin()-m.labelWidth(f))/f.length(faultMapColumn)))
	blocks := max(1, (len(columns)+fit-1)/fit)
	return slices.Collect(slices.Chunk(columns, max(1, (len(columns)+blocks-1)/blocks)))
}

func (m faultMap) draw(dc draw.Canvas, f Format) {
	left := dc.Min.X + m.labelWidth(f)
	height := f.length(faultMapRow)
	heading := aligned(textStyle(ink, 0.95*f.Text, font.WeightBold), text.XCenter)
	subheading := aligned(textStyle(muted, 0.75*f.Text, font.WeightNormal), text.XCenter)
	notes := m.noteLines(f)
	for i, line := range notes {
		drawText(dc, faultTextStyle(f), dc.Min.Add(vg.Point{Y: f.length(faultMapNote * (float64(len(notes)-i) - 0.5))}), line)
	}
	blocks := m.blocks(f)
	for b, columns := range blocks {
		width := (dc.Max.X - left) / vg.Length(len(blocks[0]))
		y := dc.Max.Y - m.blockHeight(f)*vg.Length(b) - height/2
		x := func(i int) vg.Length { return left + width*(vg.Length(i)+0.5) }
		for i, column := range columns {
			drawTwoLines(dc, heading, vg.Point{X: x(i), Y: y}, m.Columns[column].Name, width)
			for k, line := range subheadings(m.Columns[column]) {
				drawText(dc, subheading, vg.Point{X: x(i), Y: y - height/2 - f.length(0.5+float64(k))}, truncate(sanitize(line), subheading, width))
			}
		}
		y -= m.subheadingHeight(f)
		for r, row := range m.Rows {
			y -= height
			dc.StrokeLine2(stroke(grid, 1, 0.7), dc.Min.X, y+height/2, dc.Max.X, y+height/2)
			drawTwoLines(dc, textStyle(ink, f.Text, font.WeightNormal), vg.Point{X: dc.Min.X, Y: y}, m.labels[r], m.labelWidth(f)-f.length(0.4))
			for i, column := range columns {
				if shade := m.shade(row.Cells[column]); shade > 0 {
					dc.SetColor(alarm.alpha(shade))
					dc.Fill(box(x(i)-width/2+1, y-height/2+1, x(i)+width/2-1, y+height/2-1))
				}
				drawFaultCell(dc, f, vg.Point{X: x(i), Y: y}, row.Cells[column])
			}
		}
	}
}

// drawTwoLines centres text vertically. It wraps once and shrinks if necessary, and truncates what still does not fit.
func drawTwoLines(dc draw.Canvas, style text.Style, at vg.Point, s string, room vg.Length) {
	fits := func(line string) bool { return style.Width(line) <= room }
	s = sanitize(s)
	if !fits(s) && !strings.Contains(s, " ") {
		s = strings.Replace(s, "-", "- ", 1)
	}
	lines := humanize.WrapWords(strings.Fields(s), "", fits)
	if len(lines) > 1 {
		lines = []string{lines[0], strings.Join(lines[1:], " ")}
	}
	if slices.ContainsFunc(lines, func(line string) bool { return !fits(line) }) {
		style.Font.Size *= 0.8
	}
	leading := 1.15 * style.Font.Size
	at.Y += leading*vg.Length(len(lines)-1)/2 - 0.35*style.Font.Size
	for _, line := range lines {
		drawText(dc, style, at, truncate(line, style, room))
		at.Y -= leading
	}
}

func drawFaultCell(dc draw.Canvas, f Format, centre vg.Point, c view.FaultCell) {
	number := aligned(textStyle(ink, 1.05*f.Text, font.WeightBold), text.XCenter)
	if !(c.Outage.Estimate > 0) {
		number = aligned(textStyle(muted, f.Text, font.WeightNormal), text.XCenter)
	}
	small := textStyle(ink, 0.8*f.Text, font.WeightNormal)
	at := centre.Add(vg.Point{Y: f.length(0.1)})
	drawText(dc, number, at, faultCellText(c))
	drawText(dc, small, at.Add(vg.Point{X: number.Width(faultCellText(c))/2 + f.length(0.2), Y: f.length(0.25)}), faultgrid.Letters(c))
	drawText(dc, aligned(small, text.XCenter), centre.Sub(vg.Point{Y: f.length(0.95)}), faultgrid.Good(c)+string(markOf(c.Good.Validity.Status)))
}

func faultCellText(c view.FaultCell) string {
	return faultgrid.Seconds(c) + faultgrid.Marks(c) + string(markOf(c.Status()))
}

func (m faultMap) alt() string {
	alt := faultgrid.Title(m.FaultTable) + "."
	for r, row := range m.Rows {
		var cells []string
		for i, c := range row.Cells {
			cells = append(cells, m.Columns[i].Qualify(m.Columns[i].Name)+" "+faultCellText(c))
		}
		alt += fmt.Sprintf(" %s: %s.", m.labels[r], strings.Join(cells, "; "))
	}
	return sanitize(alt)
}
