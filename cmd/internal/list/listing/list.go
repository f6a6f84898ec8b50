// Package listing has the text of nines list and of the reference. Its output does not depend on the machine.
package listing

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"nines/analysis/project/rates"
	"nines/bench/run/registry"
	"nines/cmd/internal/claimsfile"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/internal/humanize"
	"nines/internal/suggest"
)

// Names returns what can be listed.
func Names() []string {
	return []string{"systems", "workloads", "arrivals", "policies", "faults", "scenarios", "metrics", "rates", "claims"}
}

// Print prints a list, or the details of the item with that name.
func Print(out io.Writer, what, name string, outside ...registry.System) error {
	if file := map[string][]byte{"rates": rates.BuiltinText(), "claims": claimsfile.BuiltinText()}[what]; file != nil {
		if name != "" {
			return exit.BadInput(fmt.Errorf("nines list %s prints a YAML file and takes no name: remove %q", what, name))
		}
		_, err := out.Write(file)
		return err
	}
	if what == "metrics" && name == "" {
		common := CommonMetrics()
		return common.Print(out, "")
	}
	topic, err := Lookup(what, outside...)
	if err != nil {
		return err
	}
	return topic.Print(out, name)
}

// Print prints the list, or the details of the item with that name.
func (t *Topic) Print(out io.Writer, name string) error {
	w := &Writer{Width: console.Width(out)}
	if name == "" {
		w.overview(t)
	} else if err := w.details(t, name); err != nil {
		return err
	}
	_, err := out.Write(w.Text.Bytes())
	return err
}

// Lookup returns the topic with that name. Rates and claims are files, not topics.
func Lookup(what string, outside ...registry.System) (Topic, error) {
	switch what {
	case "systems":
		return Systems(outside...), nil
	case "workloads":
		return Workloads(outside...), nil
	case "arrivals":
		return Arrivals(), nil
	case "policies":
		return Policies(), nil
	case "faults":
		return Faults(outside...), nil
	case "scenarios":
		return Scenarios()
	case "metrics":
		return Metrics(), nil
	case "":
		return Topic{}, exit.BadInput(fmt.Errorf("list what? Choose one of %s", strings.Join(Names(), ", ")))
	}
	return Topic{}, exit.BadInput(suggest.Unknown("list", what, Names()))
}

// overview writes one line per item.
func (w *Writer) overview(t *Topic) {
	const indent, gap = 2, 2
	for _, g := range t.Groups {
		column := 0
		for _, item := range g.Items {
			column = max(column, utf8.RuneCountInString(item.Name)+gap)
		}
		w.Paragraph(strings.Replace(g.Title+":", "?:", "?", 1))
		for _, item := range g.Items {
			room := max(20, w.Width-indent-column)
			summary := item.Summary()
			if t.Whole {
				summary = humanize.Sentence(item.Description)
			} else if utf8.RuneCountInString(summary) > room {
				summary = strings.TrimRight(humanize.Wrap(summary, room-1)[0], ",;:") + "…"
			}
			w.Row(indent, column, item.Name, summary)
		}
		w.Blank()
	}
	w.Paragraph(t.Note)
	w.Paragraph(fmt.Sprintf("For details: nines list %s NAME", t.Name))
}

// details writes everything about one item.
func (w *Writer) details(t *Topic, name string) error {
	item := t.find(name)
	if item == nil {
		names := namesWhere(t.items(), func(item *Item) (string, bool) { return item.Name, true })
		return exit.BadInput(fmt.Errorf("list %s: %w", t.Name, suggest.Unknown("name", name, names)))
	}
	w.Paragraph(item.Name + ": " + item.Description + ".")
	w.section("Usage:", len(item.Forms))
	for _, form := range item.Forms {
		w.Row(2, 0, "", form)
	}
	w.section("Parameters:", len(item.Parameters))
	for _, p := range item.Parameters {
		w.Row(2, 10, p.Name, p.Meaning+" ("+p.Range+")")
	}
	w.section("", len(item.Facts))
	for _, f := range item.Facts {
		w.Row(0, 14, f.Label+":", f.Value)
	}
	w.section("Settings, with their defaults:", len(item.Settings))
	for _, s := range item.Settings {
		w.Row(2, 28, s.Name+": "+cmp.Or(s.Default, `""`), s.Description)
	}
	if item.Example != "" {
		w.section("Example:", 1)
		w.Text.WriteString("  " + item.Example + "\n") // not wrapped, so that it can be copied
	}
	if item.Source != "" {
		w.Text.WriteString("\n" + item.Source)
	}
	return nil
}

// section starts a part of the details, unless it has no rows.
func (w *Writer) section(title string, rows int) {
	if rows == 0 {
		return
	}
	w.Blank()
	if title != "" {
		w.Paragraph(title)
	}
}
