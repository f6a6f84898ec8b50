// Package reference generates the pages of docs/reference from the declarations in the code.
// A test of package cmd compares them with the files, and make docs rewrites them.
package reference

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/cmd/internal/list/listing"
	"nines/internal/humanize"
)

// Pages returns every page by its file name.
func Pages(commands []Command) (map[string]string, error) {
	scenario, scenarioErr := scenarioPage()
	results, resultsErr := resultsPage()
	return map[string]string{
		"commands.md":  commandsPage(commands),
		"scenario.md":  scenario,
		"systems.md":   systemsPage(),
		"faults.md":    FaultsPage(),
		"workloads.md": workloadsPage(),
		"metrics.md":   metricsPage(),
		"results.md":   results,
	}, errors.Join(scenarioErr, resultsErr)
}

// A page builds Markdown, with a blank line between blocks.
type page struct{ strings.Builder }

func newPage(title string) *page {
	p := &page{}
	p.WriteString("<!-- Generated from the code by `make docs`. Do not edit. -->\n# " + title + "\n")
	return p
}

func (p *page) block(text string) { p.WriteString("\n" + text + "\n") }

func (p *page) heading(level int, title string) { p.block(strings.Repeat("#", level) + " " + title) }

func (p *page) paragraph(text string) {
	const width = 120
	lines := humanize.Wrap(text, width)
	for i := 1; i < len(lines); i++ {
		// A code span stays on one line, and a line must not start like a list item or a quotation.
		if strings.Count(lines[i-1], "`")%2 == 1 || strings.ContainsAny(lines[i][:1], "+->") {
			lines[i-1] += " " + lines[i]
			lines = append(lines[:i], lines[i+1:]...)
			i--
		}
	}
	p.block(strings.Join(lines, "\n"))
}

func (p *page) code(language, text string) { p.block("```" + language + "\n" + text + "\n```") }

// table writes nothing if there are no rows.
func (p *page) table(head []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	line := func(cells []string) (text string) {
		for _, c := range cells {
			text += "| " + strings.ReplaceAll(c, "|", `\|`) + " "
		}
		return text + "|"
	}
	lines := []string{line(head), strings.Repeat("|---", len(head)) + "|"}
	for _, r := range rows {
		lines = append(lines, line(r))
	}
	p.block(strings.Join(lines, "\n"))
}

// omitRepeated returns the elements that the section with this heading has to describe, and records that it does. For those of
// an earlier section it returns a reference, such as "as for redis: `wait`, `route`", unless they are too few to be worth looking up.
func omitRepeated[T comparable](described map[T]string, heading string, all []T, name func(T) string) (own []T, references []string) {
	const fewest = 3
	names := map[string][]string{} // by section
	for _, x := range all {
		described[x] = cmp.Or(described[x], heading)
		names[described[x]] = append(names[described[x]], code(name(x)))
	}
	for _, x := range all {
		if section := described[x]; section == heading || len(names[section]) < fewest {
			own = append(own, x)
		} else if names[section][0] == code(name(x)) {
			references = append(references, "as for "+link(strings.ToLower(section), section)+": "+strings.Join(names[section], ", "))
		}
	}
	return own, references
}

// item writes a section about one item, without its settings. What it supports, or is supported by, is in the
// tables of support.go.
func (p *page) item(item *listing.Item) {
	p.heading(3, item.Name)
	p.paragraph(item.Description + ".")
	var bullets []string
	bullet := func(label, text string) { bullets = append(bullets, fmt.Sprintf("- **%s:** %s", label, text)) }
	if item.Forms != nil {
		bullet("Usage", code(strings.Join(item.Forms, "`, `")))
	}
	for _, x := range item.Parameters {
		bullets = append(bullets, fmt.Sprintf("  - `%s`: %s (%s)", x.Name, x.Meaning, x.Range))
	}
	for _, f := range item.Facts {
		if !slices.Contains([]string{"Hosts", "Systems", "Faults", "Workloads"}, f.Label) {
			bullet(f.Label, f.Value)
		}
	}
	if item.Example != "" && !slices.Contains(item.Forms, item.Example) {
		bullet("Example", code(item.Example))
	}
	if bullets != nil {
		p.block(strings.Join(bullets, "\n"))
	}
}

// items writes a table with a row per item, and a column for each of the first item's facts.
func (p *page) items(items []listing.Item) {
	head := []string{"Name", "Description"}
	for _, f := range items[0].Facts {
		head = append(head, f.Label)
	}
	if items[0].Example != "" {
		head = append(head, "Example")
	}
	var rows [][]string
	for _, item := range items {
		name := item.Name
		if item.Forms != nil {
			name = strings.Join(item.Forms, "` or `")
		}
		row := []string{code(name), humanize.Sentence(item.Description)}
		for _, f := range item.Facts {
			row = append(row, f.Value)
		}
		if item.Example != "" {
			row = append(row, code(item.Example))
		}
		rows = append(rows, row)
	}
	p.table(head, rows)
}

func code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

// link links to a heading of the same page.
func link(text, heading string) string {
	return "[" + text + "](#" + strings.NewReplacer(" ", "-", ".", "").Replace(strings.ToLower(heading)) + ")"
}
