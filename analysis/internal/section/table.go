package section

import (
	"slices"
	"strings"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// A Table is a grid of typed cells under a title.
type Table struct {
	Title   string
	Columns []Column
	Rows    [][]Cell
	Notes   []string
	Keys    int  // leading columns that identify a row
	Grouped bool // the first column may be shown as a heading above the rows that share it
	Inline  bool // each value carries its unit; otherwise the column heading does
	Wide    bool // a summary may be wider than usual to keep each row on one line
	HeatMap bool // every cell but the key has a [Heat]

	CommandNote string // the one of Notes that ends in a command, which a line break would cut short
	Explained   bool   // Notes has all that the values need, so a renderer adds no legend

	definitions []string // the notes that a brief summary omits, and that a page moves to its glossary
	detail      bool     // a brief summary omits the table, and a report folds it
}

// A Column describes one column of a table.
type Column struct {
	Heading string
	Kind    Kind
	Spread  Spread
	Bars    bool // a page draws a bar beside each value
	Term    Term // the definition that the heading links to; the zero value if there is none

	metric string // the label of the column's metric, which its heading may not be
}

// Kind is what a column holds.
type Kind int

// The kinds of column.
const (
	Name Kind = iota
	Number
	Prose
)

// Spread is what a column shows of its values' uncertainty.
type Spread int

// The spreads.
const (
	EstimateOnly    Spread = iota
	Interval               // the confidence interval, if there is one
	IntervalOrRange        // the confidence interval, or the range of the samples if there is none
)

// A Cell holds either a value or text. Text may come from a user's files and is never markup.
type Cell struct {
	Value  *view.Value
	Detail *view.Value // qualifies the value, in parentheses
	OfBase bool        // show the value as a part of its base: 177 of 612
	Signed bool        // the value is a change
	Bounds bool        // show the value's lower and upper bounds as its range
	NoUnit bool        // omit the unit of a rate, which the row names
	Best   bool        // the value is significantly the best
	// Complement shows 1 minus the value, and turns its bounds around: a fraction of downtime as availability.
	Complement bool
	Heat       *Heat // set in the table of faults by systems

	Text     string
	Status   view.Status // status of the results that the text describes
	Severity view.Severity
	System   string // for a system's name: its label without matrix settings
}

// A Message is a sentence or two with a severity.
type Message struct {
	Severity view.Severity
	Label    string // leads the text, and takes the severity's colour
	Text     string // may be empty if there is a detail
	Detail   string // evidence or background, which a brief summary omits
	Quote    string // lines of a log, which follow the text
}

// Full returns the text with its detail.
func (m Message) Full() string { return strings.TrimSpace(m.Text + " " + m.Detail) }

// A Summary is what a command prints last: the answer in words and numbers, then what was measured, and
// then the caveats.
type Summary struct {
	Headline   []Message
	Tables     []Table
	Context    []Message
	Conditions []Message // see [Conditions]
	Warnings   []Message
}

// Brief returns the summary without evidence, definitions and tables that only break down other tables.
func (s Summary) Brief() Summary {
	brief := func(all []Message) (kept []Message) {
		for _, m := range all {
			if m.Detail = ""; m.Text != "" {
				kept = append(kept, m)
			}
		}
		return kept
	}
	out := Summary{Headline: brief(s.Headline), Context: brief(s.Context), Conditions: s.Conditions, Warnings: brief(s.Warnings)}
	for _, t := range s.Tables {
		if !t.detail {
			t.Notes, _ = t.SplitNotes()
			out.Tables = append(out.Tables, t)
		}
	}
	return out
}

// SplitNotes separates the notes that change how these results are read from those that only define the columns.
func (t *Table) SplitNotes() (notes, definitions []string) {
	return split(t.Notes, func(n string) bool { return !slices.Contains(t.definitions, n) })
}

func split[T any](all []T, selects func(T) bool) (selected, others []T) {
	for _, x := range all {
		if selects(x) {
			selected = append(selected, x)
		} else {
			others = append(others, x)
		}
	}
	return selected, others
}

func text(s string) Cell { return Cell{Text: s} }

func value(v view.Value) Cell { return Cell{Value: &v} }

func exact[T ~float64 | ~int | ~uint64](unit metric.Unit, x T) Cell {
	return value(view.Exact(unit, float64(x)))
}

func count(n int) Cell { return exact(metric.Count, n) }

func absent(why metric.Absence) Cell { return value(view.Absent(why)) }

func systemCell(s *view.System) Cell { return Cell{Text: s.Name, System: s.Base()} }

// with returns a copy of the cell, marked with the status of the results behind it.
func (c Cell) with(status view.Status) Cell {
	if c.Value == nil {
		c.Status = status
		return c
	}
	v := *c.Value
	v.Validity.Status = status
	c.Value = &v
	return c
}

func nameColumn(heading string) Column { return Column{Heading: heading, Kind: Name} }

func proseColumn(heading string) Column { return Column{Heading: heading, Kind: Prose} }

func numberColumn(heading string) Column {
	return Column{Heading: heading, Kind: Number, metric: heading}
}

func metricColumn(m metric.Metric) Column {
	return Column{Heading: m.Heading(), Kind: Number, Term: MetricTerm(m), metric: m.Label}
}

func (c Column) headed(heading string) Column { c.Heading = heading; return c }

func (c Column) defined(t Term) Column { c.Term = t; return c }

func (c Column) spread(s Spread) Column { c.Spread = s; return c }

func metrics(ids ...metric.ID) (all []metric.Metric) {
	for _, id := range ids {
		all = append(all, id.Metric())
	}
	return all
}

// newTable starts a table whose first columns identify a row.
func newTable(title string, keys int, columns ...Column) Table {
	return Table{Title: title, Keys: keys, Columns: columns}
}

func (t *Table) addColumns(spread Spread, all []metric.Metric) {
	for _, m := range all {
		t.Columns = append(t.Columns, metricColumn(m).spread(spread))
	}
}

func (t *Table) add(cells ...Cell) { t.Rows = append(t.Rows, cells) }

// A source gives a value for any metric: a system's trials, or its fault injections.
type source interface {
	Value(metric.Metric) view.Value
}

// metricCell has the value of a metric. A loss has its base, and a partial outage the fraction of requests that it affected.
func metricCell(from source, m metric.Metric) Cell {
	c := value(from.Value(m))
	c.OfBase = m.ID.ForKeys() == metric.LostWrites
	if m.ID == metric.PartialOutage && c.Value.Estimate > 0 {
		c.Detail = new(from.Value(metric.PartialOutageShare.Metric()))
	}
	return c
}

// addValues adds a row of the leading cells and one value per metric.
func (t *Table) addValues(from source, all []metric.Metric, leading ...Cell) {
	for _, m := range all {
		leading = append(leading, metricCell(from, m))
	}
	t.add(leading...)
}

func (t *Table) note(n string) {
	t.Notes = appendNew(t.Notes, n)
}

// define adds a note that explains a column.
func (t *Table) define(n string) {
	t.note(n)
	t.definitions = append(t.definitions, n)
}

// addColumn appends a column with one cell for each row.
func (t *Table) addColumn(column Column, cells []Cell) {
	t.Columns = append(t.Columns, column)
	for i := range t.Rows {
		t.Rows[i] = append(t.Rows[i], cells[i])
	}
}

// isFilled reports whether a cell has text or a value that is present.
func (c Cell) isFilled() bool { return c.Text != "" || c.Value != nil && c.Value.Present() }

// find returns the index of the first column with a heading, or -1.
func (t *Table) find(heading string) int {
	return slices.IndexFunc(t.Columns, func(c Column) bool { return c.Heading == heading })
}

// defineIfShown is like [Table.define], for a column that may have been left out.
func (t *Table) defineIfShown(heading, definition string) {
	if t.find(heading) >= 0 {
		t.define(definition)
	}
}

// drop removes a column.
func (t *Table) drop(column int) {
	t.Columns = slices.Delete(slices.Clone(t.Columns), column, column+1)
	t.Rows = slices.Clone(t.Rows)
	for i, r := range t.Rows {
		t.Rows[i] = slices.Delete(slices.Clone(r), column, column+1)
	}
	if column < t.Keys {
		t.Keys--
	}
}

// pruned removes the columns in which every value is absent, and the rows if no value is left.
func (t Table) pruned() Table {
	for i := len(t.Columns) - 1; i >= t.Keys; i-- {
		if !slices.ContainsFunc(t.Rows, func(r []Cell) bool { return r[i].informs() }) {
			t.drop(i)
		}
	}
	if len(t.Columns) == t.Keys {
		t.Rows = nil
	}
	return t
}

// informs reports whether a cell has text or a result.
func (c Cell) informs() bool {
	return c.Value == nil || c.Value.Present() || c.Value.Missing == metric.Overloaded
}

// values lists every value in the tables.
func values(tables []Table) (all []view.Value) {
	for _, t := range tables {
		for _, r := range t.Rows {
			for _, c := range r {
				if c.Value != nil {
					all = append(all, *c.Value)
				}
			}
		}
	}
	return all
}

func nonEmpty(tables ...Table) []Table {
	return slices.DeleteFunc(tables, func(t Table) bool { return len(t.Rows) == 0 })
}

// pivot shows one column of a table with two keys as a grid: key down names the rows, and the
// other key names the columns.
func (t Table) pivot(title string, down, column int) Table {
	if len(t.Rows) == 0 {
		return Table{}
	}
	grid := Table{Title: title, Keys: 1, Inline: true, Columns: []Column{t.Columns[down]}}
	var downs, acrosses []string
	for _, r := range t.Rows {
		if !slices.Contains(acrosses, r[1-down].Text) {
			acrosses = append(acrosses, r[1-down].Text)
			grid.Columns = append(grid.Columns, t.Columns[column].headed(r[1-down].Text).spread(EstimateOnly))
		}
	}
	for _, r := range t.Rows {
		if !slices.Contains(downs, r[down].Text) {
			downs = append(downs, r[down].Text)
			grid.add(append([]Cell{r[down]}, slices.Repeat([]Cell{absent(metric.NotApplicable)}, len(acrosses))...)...)
		}
		grid.Rows[slices.Index(downs, r[down].Text)][1+slices.Index(acrosses, r[1-down].Text)] = r[column]
	}
	return grid
}
