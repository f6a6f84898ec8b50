package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A table is a Markdown table with its heading and its footnotes.
type table struct {
	title   string
	columns []column
	rows    []row
	notes   []string
}

type column struct {
	heading string
	right   bool // aligned to the right
}

// name is the heading without the suffix that depends on the number of samples.
func (c column) name() string { return strings.TrimSuffix(c.heading, " (95% CI)") }

// A row has its cells by the names of their columns.
type row map[string]string

// A report is the tables of a Markdown file. After a failed look-up, err is set.
type report struct {
	tables []*table
	err    error
}

var cellPattern = regexp.MustCompile(`(?:\\.|[^|])+`)

func parseReport(text string) *report {
	r := &report{}
	t := &table{}
	for line := range strings.SplitSeq(text, "\n") {
		switch {
		case strings.HasPrefix(line, "## "):
			t = &table{title: line[len("## "):]}
			r.tables = append(r.tables, t)
		case strings.HasPrefix(line, "- "):
			t.notes = append(t.notes, line[len("- "):])
		case strings.HasPrefix(line, "|"):
			t.addLine(line)
		}
	}
	// A report explains each mark only under the first table that has it.
	var marks []string
	for _, t := range r.tables {
		t.notes = slices.Concat(t.notes, marks)
		marks = slices.DeleteFunc(slices.Clone(t.notes), func(note string) bool { return !sharedMarkPattern.MatchString(note) })
	}
	return r
}

func (t *table) addLine(line string) {
	cells := cellPattern.FindAllString(line, -1)
	switch {
	case t.columns == nil:
		for _, cell := range cells {
			t.columns = append(t.columns, column{heading: strings.TrimSpace(cell)})
		}
	case len(cells) != len(t.columns): // another table under the same heading
	case strings.Trim(line, "|:- ") == "":
		for i, cell := range cells {
			t.columns[i].right = strings.HasSuffix(cell, ":")
		}
	default:
		added := row{}
		for i, cell := range cells {
			added[t.columns[i].name()] = strings.TrimSpace(cell)
		}
		t.rows = append(t.rows, added)
	}
}

// set fills a cell in the row whose first cell is name. It adds the row and the column if they are new.
func (t *table) set(name, heading, cell string) {
	if c := (column{heading: heading, right: true}); !slices.Contains(t.columns, c) {
		t.columns = append(t.columns, c)
	}
	first := t.columns[0].name()
	i := slices.IndexFunc(t.rows, func(cells row) bool { return cells[first] == name })
	if i < 0 {
		i = len(t.rows)
		t.rows = append(t.rows, row{first: name})
	}
	t.rows[i][heading] = cell
}

// table returns a copy of a table with the named columns, or with all if none is named.
func (r *report) table(title string, columns ...string) table {
	i := slices.IndexFunc(r.tables, func(t *table) bool { return t.title == title })
	if i < 0 {
		r.err = fmt.Errorf("the report has no table %q", title)
		return table{}
	}
	t := *r.tables[i]
	all := t.columns
	if len(columns) > 0 {
		t.columns = nil
	}
	for _, name := range columns {
		j := slices.IndexFunc(all, func(c column) bool { return c.name() == name })
		if j < 0 {
			r.err = fmt.Errorf("the table %q has no column %q", title, name)
			return table{}
		}
		t.columns = append(t.columns, all[j])
	}
	return t
}

// join adds a column to t under a new heading, from whichever table has it for the same system.
func (r *report) join(t *table, name, heading string) {
	added := column{heading: heading, right: true}
	t.columns = append(t.columns, added)
	for _, target := range t.rows {
		cell, notes := r.cell(target["system"], name)
		target[added.name()] = cell
		t.notes = slices.Concat(t.notes, notes)
	}
}

func (r *report) cell(system, name string) (text string, notes []string) {
	for _, t := range r.tables {
		for _, cells := range t.rows {
			if text, ok := cells[name]; ok && cells["system"] == system {
				return text, t.notes
			}
		}
	}
	r.err = fmt.Errorf("the report has no %q for %s", name, system)
	return "", nil
}

// markdown formats the table, with the footnotes on its marks and on its accuracy.
func (t table) markdown() string {
	lines := make([]string, 2+len(t.rows))
	for _, c := range t.columns {
		lines[0] += "| " + c.heading + " "
		lines[1] += "|---"
		if c.right {
			lines[1] += ":"
		}
		for i, cells := range t.rows {
			lines[2+i] += "| " + cells[c.name()] + " "
		}
	}
	text := strings.Join(lines, "|\n") + "|\n"
	var notes []string
	for _, note := range t.notes {
		mark := markPattern.FindString(note)
		applies := mark != "" && strings.Contains(text, mark) || strings.HasPrefix(note, "Outage times")
		if applies && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	if len(notes) > 0 {
		text += "\n- " + strings.Join(notes, "\n- ") + "\n"
	}
	return text
}

// markPattern matches the symbol with which a footnote begins.
var markPattern = regexp.MustCompile(`^\\?[^\pL\pN]`)

// sharedMarkPattern matches the footnotes that apply to every table, unlike the symbols of a heat map.
var sharedMarkPattern = regexp.MustCompile(`^(\\[*\[]|[≥≤≈†‡§])`)
