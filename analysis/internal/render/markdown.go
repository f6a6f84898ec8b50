package render

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"

	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/results"
)

// Markdown builds a Markdown document. All text that it is given is escaped.
type Markdown struct {
	out bytes.Buffer
	err error
}

// NewMarkdown starts a document with its title.
func NewMarkdown(title string) *Markdown {
	m := &Markdown{}
	m.heading(1, title)
	return m
}

// Bytes returns the document, or the first error in building it.
func (m *Markdown) Bytes() ([]byte, error) { return m.out.Bytes(), m.err }

func (m *Markdown) heading(level int, title string) {
	fmt.Fprintf(&m.out, "%s %s\n\n", strings.Repeat("#", level), escape(title))
}

// Messages adds a paragraph for each message.
func (m *Markdown) Messages(all ...section.Message) {
	for _, x := range all {
		switch {
		case x.Label != "":
			fmt.Fprintf(&m.out, "**%s:** %s\n\n", escape(x.Label), escape(x.Full()))
		case x.Severity != view.Info:
			fmt.Fprintf(&m.out, "**%s**\n\n", escape(x.Full()))
		default:
			fmt.Fprintf(&m.out, "%s\n\n", escape(x.Full()))
		}
		if x.Quote != "" { // no text can end an indented code block
			fmt.Fprintf(&m.out, "    %s\n\n", strings.Join(quoteLines(x), "\n    "))
		}
	}
}

// Link adds a list item that links to a file, given the elements of its relative path.
func (m *Markdown) Link(title string, path ...string) {
	escaped := make([]string, len(path))
	for i, element := range path {
		escaped[i] = url.PathEscape(element)
	}
	fmt.Fprintf(&m.out, "- [%s](%s)\n", escape(title), strings.Join(escaped, "/"))
}

// Parts adds tables, below the title of their part if it has one.
func (m *Markdown) Parts(parts ...section.Part) {
	for _, p := range parts {
		level := 2
		if p.Title != "" {
			m.heading(level, p.Title)
			level++
		}
		for i := range p.Tables {
			m.table(level, &p.Tables[i])
		}
	}
}

func (m *Markdown) table(level int, t *section.Table) {
	m.heading(level, t.Title)
	g := Format(t)
	var align []tw.Align
	for i, c := range t.Columns {
		if g.Headings[i] = escape(g.Headings[i]); c.Kind == section.Number {
			align = append(align, tw.AlignRight)
		} else {
			align = append(align, tw.AlignLeft)
		}
	}
	cells := tw.CellConfig{Formatting: tw.CellFormatting{AutoWrap: tw.WrapNone, AutoFormat: tw.Off}, Alignment: tw.CellAlignment{Global: tw.AlignLeft, PerColumn: align}}
	grid := tablewriter.NewTable(&m.out, tablewriter.WithRenderer(renderer.NewMarkdown()), tablewriter.WithHeaderAutoFormat(tw.Off), tablewriter.WithRowAutoFormat(tw.Off),
		tablewriter.WithConfig(tablewriter.Config{Header: cells, Row: cells}))
	grid.Header(g.Headings)
	var err error
	for _, row := range g.Rows {
		var escaped []string
		for _, cell := range row {
			escaped = append(escaped, escape(cell.String()))
		}
		err = errors.Join(err, grid.Append(escaped))
	}
	if err = errors.Join(err, grid.Render()); err != nil && m.err == nil {
		m.err = fmt.Errorf("table %q: %w", t.Title, err)
	}
	m.out.WriteByte('\n')
	notes := slices.Concat(t.Notes, g.Legend)
	for _, n := range notes {
		fmt.Fprintf(&m.out, "- %s\n", escape(n))
	}
	if len(notes) > 0 {
		m.out.WriteByte('\n')
	}
}

// takeDefinitions removes the notes that only define columns, and returns those of each table as one message.
func takeDefinitions(parts []section.Part) (all []section.Message) {
	for _, p := range parts {
		for i, t := range p.Tables {
			notes, definitions := t.SplitNotes()
			if p.Tables[i].Notes = notes; len(definitions) > 0 {
				all = append(all, section.Message{Label: t.Title, Text: strings.Join(definitions, " ")})
			}
		}
	}
	return all
}

// RunMarkdown renders tables.md.
func RunMarkdown(r *section.Report) ([]byte, error) {
	m := NewMarkdown(r.Title())
	s, thresholds := r.Summary().WithThresholds(r.Thresholds)
	output := section.Markdown
	if r.LeadsWithFaultTable() {
		output = section.ShortMarkdown
	}
	opening, rest := section.Opening(explainOnce(r.Parts(output)))
	details, _ := slices.BinarySearchFunc(rest, section.Details, func(p section.Part, at section.Place) int { return int(p.Place - at) })
	definitions := takeDefinitions(slices.Concat(opening, rest[:details]))
	m.Messages(s.Headline...)
	m.Parts(section.Part{Tables: thresholds})
	m.Parts(opening...)
	m.Messages(slices.Concat(s.Context, s.Conditions, s.Warnings, r.YearMessages())...)
	m.Parts(rest[:details]...)
	if len(definitions) > 0 || details < len(rest) {
		m.out.WriteString("<details>\n<summary>Definitions and all metrics</summary>\n\n")
		m.Messages(definitions...)
		m.Parts(rest[details:]...)
		m.out.WriteString("</details>\n\n")
	}
	if output == section.ShortMarkdown {
		m.Messages(section.Message{Text: "The details of each fault, system and injection are in " + results.ReportFile + "."})
	}
	if len(r.Manifest.Command) > 0 {
		m.heading(2, "To repeat this run")
		fmt.Fprintf(&m.out, "```\n%s\n```\n", strings.ReplaceAll(oneLine(r.Manifest.CommandLine()), "```", "'''"))
	}
	return m.Bytes()
}

// ComparisonMarkdown renders the summary of a comparison, with headings that suit a comment in a pull request.
func ComparisonMarkdown(s section.Summary, thresholds []section.Table) ([]byte, error) {
	const level = 4
	m := &Markdown{}
	m.Messages(s.Headline...)
	for _, whole := range s.Tables {
		for _, t := range section.ByGroup(whole) {
			m.table(level, &t)
		}
	}
	for _, t := range thresholds {
		m.table(level, &t)
	}
	m.Messages(s.Warnings...)
	return m.Bytes()
}

var escapes = strings.NewReplacer(`\`, `\\`, `|`, `\|`, "`", "\\`", `*`, `\*`, `_`, `\_`, `[`, `\[`, `]`, `\]`, `<`, `&lt;`, `&`, `&amp;`, `~`, `\~`)

// escape keeps text from becoming Markdown or HTML.
func escape(s string) string {
	if s = escapes.Replace(oneLine(s)); strings.HasPrefix(s, "#") {
		return `\` + s
	}
	return s
}
