package render

import (
	"slices"
	"strings"

	"nines/analysis/internal/section"
)

const (
	gutter       = 2  // spaces between columns
	minTextWidth = 22 // a column of text is not wrapped to less than this
)

// A layoutColumn is a column as a terminal shows it.
type layoutColumn struct {
	kind       section.Kind
	heading    string
	cells      []Text
	main, tail int // the greatest widths of its cells' Main and Tail
	width      int
	gutter     int  // spaces before it
	tight      bool // text wraps at every word before the table is split
	hyphens    bool // the heading may break after a hyphen
}

// minimum is the width below which the column shrinks only as a last resort. Numbers are never wrapped.
func (c *layoutColumn) minimum() int {
	if c.kind == section.Number || c.tight {
		return c.unbreakable()
	}
	return max(c.unbreakable(), min(c.main+c.tail, minTextWidth))
}

// unbreakable is the width of the column's longest word or number.
func (c *layoutColumn) unbreakable() (n int) {
	all := c.headingLines(0)
	if c.kind == section.Number {
		n = c.main + c.tail
	} else {
		for _, cell := range c.cells {
			all = append(all, words(cell.String())...)
		}
	}
	for _, word := range all {
		for part := range strings.SplitAfterSeq(word, ",") {
			n = max(n, length(part))
		}
	}
	return n
}

// wrapCell wraps between words. A name that is too long, such as raft,nodes=3,load#1, also wraps after its commas.
func wrapCell(s string, width int) (lines []string) {
	for _, line := range wrap(s, width, "") {
		lines = append(lines, "")
		for part := range strings.SplitAfterSeq(line, ",") {
			if last := &lines[len(lines)-1]; *last == "" || length(*last+part) <= width {
				*last += part
			} else if part != "" {
				lines = append(lines, part)
			}
		}
	}
	return lines
}

// table lays out a table without border lines. If it is too wide, headings wrap first, and then text.
// The columns that still do not fit continue in a further block, which repeats the key columns, and
// so is harder to read. A wide table therefore uses [Terminal].TableWidth, or less space between its columns, if that saves lines.
func (t Terminal) table(table *section.Table, g Grid, notes []string) []string {
	lines := t.tableInBlocks(table, g, t.width(), false)
	if width := max(t.width(), t.TableWidth); table.Wide {
		layouts := [][]string{lines, t.tableInBlocks(table, g, width, false), t.tableInBlocks(table, g, width, true)}
		lines = slices.MinFunc(layouts, func(a, b []string) int { return len(a) - len(b) })
	}
	for _, n := range notes {
		if n == table.CommandNote {
			lines = append(lines, oneLine(n))
			continue
		}
		lines = append(lines, t.paragraph(n)...)
	}
	return lines
}

func (t Terminal) tableInBlocks(table *section.Table, g Grid, width int, tight bool) (lines []string) {
	if table.Title != "" {
		lines = t.paragraph(table.Title)
	}
	columns := layoutColumns(table, g)
	keys, indent := table.Keys, ""
	var groups []Text
	if table.Grouped {
		groups, columns, keys, indent = columns[0].cells, columns[1:], keys-1, "  "
	}
	room := width - len(indent)
	split := fold
	for i := range columns {
		if tight {
			columns[i].gutter, columns[i].tight = 1, true
		}
	}
	if table.HeatMap {
		tighten(columns, room)
		split = foldEvenly
	}
	for i, block := range split(columns, keys, room) {
		if i > 0 {
			lines = append(lines, "")
		}
		shrink(block, room)
		heading := headings(block, indent)
		if i == 0 && len(lines) == 1 && len(heading) > 1 && strings.HasPrefix(heading[0], strings.Repeat(" ", length(lines[0])+2*gutter)) {
			lines[0] += heading[0][length(lines[0]):] // the title fits beside the wrapped headings
			heading = heading[1:]
		}
		lines = append(lines, heading...)
		previous := -1
		for r := range g.Rows {
			if onlyInOtherBlocks := hasText(columns[keys:], r) && !hasText(block[keys:], r); onlyInOtherBlocks {
				continue
			}
			if groups != nil && (previous < 0 || table.Rows[r][0] != table.Rows[previous][0]) {
				lines = append(lines, t.paragraph(groups[r].String())...)
			}
			previous = r
			lines = append(lines, t.row(block, r, indent)...)
		}
	}
	return lines
}

func hasText(columns []layoutColumn, row int) bool {
	return slices.ContainsFunc(columns, func(c layoutColumn) bool { return c.cells[row].String() != "" })
}

// shortestTable is like [Terminal.table], but puts the names of groups beside their first rows if nothing
// then has to wrap or fold, and that saves lines.
func (t Terminal) shortestTable(table *section.Table, g Grid, notes []string) []string {
	grouped := t.table(table, g, notes)
	if !table.Grouped {
		return grouped
	}
	flat := *table
	flat.Grouped = false
	for r := 1; r < len(g.Rows); r++ {
		if table.Rows[r][0] == table.Rows[r-1][0] {
			g.Rows[r][0] = Text{}
		}
	}
	needed := -gutter
	for _, c := range layoutColumns(table, g) {
		needed += max(c.main+c.tail, c.unbreakable()) + gutter
	}
	if needed > t.width() {
		return grouped
	}
	if lines := t.table(&flat, g, notes); len(lines) < len(grouped) {
		return lines
	}
	return grouped
}

func layoutColumns(table *section.Table, g Grid) []layoutColumn {
	columns := make([]layoutColumn, len(table.Columns))
	for i := range columns {
		c := &columns[i]
		c.kind, c.heading = table.Columns[i].Kind, g.Headings[i]
		c.gutter = gutter
		for _, row := range g.Rows {
			c.cells, c.main, c.tail = append(c.cells, row[i]), max(c.main, length(row[i].Main)), max(c.tail, length(row[i].Tail))
		}
	}
	return columns
}

// tighten moves the columns of a heat map closer together if they exceed the room, and breaks the names of
// systems at a hyphen. The marks after each number still keep the columns apart.
func tighten(columns []layoutColumn, room int) {
	needed := -gutter
	for _, c := range columns {
		needed += max(c.main+c.tail, length(c.heading)) + gutter
	}
	if needed <= room {
		return
	}
	for i := range columns {
		c := &columns[i]
		c.gutter = 1
		c.hyphens = c.kind == section.Number
	}
}

// headingLines wraps the heading to a width.
func (c *layoutColumn) headingLines(width int) []string {
	if c.hyphens && length(c.heading) > width {
		return wrapCell(strings.Replace(c.heading, "-", "- ", 1), width)
	}
	return wrapCell(c.heading, width)
}

// fold splits the columns into as few blocks as the width allows. Each block starts with the key
// columns.
func fold(columns []layoutColumn, keys, room int) (blocks [][]layoutColumn) {
	left := room + columns[0].gutter
	for i := range keys {
		left -= columns[i].minimum() + columns[i].gutter
	}
	free := 0
	for _, c := range columns[keys:] {
		if len(blocks) == 0 || c.minimum()+c.gutter > free {
			blocks, free = append(blocks, slices.Clone(columns[:keys])), left
		}
		blocks[len(blocks)-1], free = append(blocks[len(blocks)-1], c), free-c.minimum()-c.gutter
	}
	return blocks
}

// foldEvenly is [fold] with blocks of similar widths, so that no system stands alone in the last one.
func foldEvenly(columns []layoutColumn, keys, room int) [][]layoutColumn {
	fewest := len(fold(columns, keys, room))
	for room > 0 && len(fold(columns, keys, room-1)) == fewest {
		room--
	}
	return fold(columns, keys, room)
}

// shrink sets the widths of a block's columns so that it fits the room.
func shrink(block []layoutColumn, room int) {
	excess := -room - block[0].gutter
	for i := range block {
		c := &block[i]
		c.width = max(c.main+c.tail, length(c.heading))
		excess += c.width + c.gutter
	}
	for _, floor := range []func(*layoutColumn) int{
		func(c *layoutColumn) int { return max(c.minimum(), c.main+c.tail) },
		(*layoutColumn).minimum,
		(*layoutColumn).unbreakable, // for a very narrow terminal
	} {
		for ; excess > 0; excess-- {
			widest := &block[0]
			for i := range block {
				if c := &block[i]; c.width-floor(c) > widest.width-floor(widest) {
					widest = c
				}
			}
			if widest.width <= floor(widest) {
				break
			}
			widest.width--
		}
	}
	for i := range block { // a column with a wrapped heading may need less width than it was given
		c := &block[i]
		needed := min(c.width, c.main+c.tail)
		for _, line := range c.headingLines(c.width) {
			needed = max(needed, length(line))
		}
		c.width = needed
	}
}

// padded aligns text within the column: numbers to the right, other text to the left.
func (c *layoutColumn) padded(s string, visible int) string {
	space := strings.Repeat(" ", max(0, c.width-visible))
	if c.kind == section.Number {
		return space + s
	}
	return s + space
}

// headings returns the heading lines. Wrapped headings are aligned at the bottom, next to the first row.
func headings(block []layoutColumn, indent string) []string {
	parts, height := make([][]string, len(block)), 0
	for i := range block {
		parts[i] = block[i].headingLines(block[i].width)
		height = max(height, len(parts[i]))
	}
	for i := range block {
		parts[i] = append(make([]string, height-len(parts[i])), parts[i]...)
		for l, s := range parts[i] {
			parts[i][l] = block[i].padded(s, length(s))
		}
	}
	return joinColumns(block, parts, indent)
}

func (t Terminal) row(block []layoutColumn, r int, indent string) []string {
	parts := make([][]string, len(block))
	for i := range block {
		c, cell := &block[i], block[i].cells[r]
		if c.kind == section.Number {
			space := strings.Repeat(" ", c.tail-length(cell.Tail))
			parts[i] = []string{c.padded(t.paint(cell.Severity, cell.String())+space, length(cell.Main)+c.tail)}
			continue
		}
		for _, s := range wrapCell(cell.String(), c.width) {
			parts[i] = append(parts[i], c.padded(t.paint(cell.Severity, s), length(s)))
		}
	}
	return joinColumns(block, parts, indent)
}

func joinColumns(block []layoutColumn, parts [][]string, indent string) (lines []string) {
	for l := 0; slices.ContainsFunc(parts, func(p []string) bool { return l < len(p) }); l++ {
		cells := make([]string, len(parts))
		for i, p := range parts {
			if cells[i] = block[i].padded("", 0); l < len(p) {
				cells[i] = p[l]
			}
		}
		lines = append(lines, indent+strings.Join(cells, strings.Repeat(" ", block[0].gutter)))
	}
	return lines
}
