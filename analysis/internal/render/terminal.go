package render

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

const (
	// SummaryWidth is the maximum width of a summary, apart from its warnings and wide tables. It is fixed so that a
	// summary looks the same on a terminal and in a CI log.
	SummaryWidth = 80
	screenHeight = 30 // lines in which the summary of a small run should fit
	minWidth     = 40
	quoteMark    = "  | "
)

// A Terminal writes plain text.
type Terminal struct {
	Width  int  // in characters; 0 if it is not known
	Colour bool // colour only reinforces the text, and never carries information of its own
	// Verbose adds evidence and definitions to a summary.
	Verbose bool
	// TableWidth is the width of a wide table, if it may exceed Width.
	TableWidth int
}

// A Link names a file or a command that provides more detail.
type Link struct{ Name, Path string }

// Summary writes a summary, at most [SummaryWidth] wide. Warnings use the whole terminal, so that each
// can fit on one line, and so does a wide table. Links are not wrapped, so that they can be copied.
func (t Terminal) Summary(w io.Writer, s section.Summary, links []Link) error {
	if !t.Verbose {
		s = s.Brief()
	}
	if t.TableWidth = max(t.TableWidth, t.Width); t.Width <= 0 {
		t.Width = SummaryWidth
	}
	warnings := t.messages(s.Warnings)
	t.Width = min(t.Width, SummaryWidth)
	blocks := [][]string{t.messages(s.Headline)}
	var explained []string
	for i := range s.Tables {
		table, grid := &s.Tables[i], Format(&s.Tables[i])
		notes := slices.DeleteFunc(slices.Concat(table.Notes, grid.Legend), func(n string) bool { return slices.Contains(explained, n) })
		explained = append(explained, notes...)
		blocks = append(blocks, t.shortestTable(table, grid, notes))
	}
	var last []string
	for _, l := range links {
		last = append(last, l.Name+": "+l.Path)
	}
	messages := len(blocks)
	blocks = append(blocks, slices.Concat(t.messages(s.Context), t.messages(s.Conditions), warnings), last)
	// Give up the blank lines around the last table if that keeps the first line on the screen.
	if excess := height(blocks) - screenHeight; !t.Verbose && excess <= min(2, messages) {
		for i := messages; i > messages-excess; i-- {
			blocks[i-1] = append(blocks[i-1], blocks[i]...)
			blocks[i] = nil
		}
	}
	return writeBlocks(w, blocks, "")
}

// height is the number of lines that [writeBlocks] writes.
func height(blocks [][]string) (lines int) {
	for _, b := range blocks {
		if len(b) > 0 {
			lines += len(b) + 1
		}
	}
	return max(0, lines-1)
}

// Tables writes full tables and then paragraphs, at the terminal's width.
func (t Terminal) Tables(w io.Writer, tables []section.Table, paragraphs ...section.Message) error {
	var blocks [][]string
	for i := range tables {
		g := Format(&tables[i])
		blocks = append(blocks, t.table(&tables[i], g, slices.Concat(tables[i].Notes, g.Legend)))
	}
	return writeBlocks(w, append(blocks, t.messages(paragraphs)), "\n")
}

func writeBlocks(w io.Writer, blocks [][]string, end string) error {
	var out strings.Builder
	for _, lines := range blocks {
		if len(lines) > 0 && out.Len() > 0 {
			out.WriteByte('\n')
		}
		for _, line := range lines {
			out.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	if out.Len() == 0 {
		return nil
	}
	if _, err := io.WriteString(w, out.String()+end); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}

func (t Terminal) width() int { return max(t.Width, minWidth) }

func (t Terminal) messages(all []section.Message) (lines []string) {
	for _, m := range all {
		wrapped := t.paragraph(message(m))
		label := min(len(wrapped[0]), len(oneLine(m.Label)))
		wrapped[0] = t.paint(m.Severity, wrapped[0][:label]) + wrapped[0][label:]
		lines = append(lines, wrapped...)
		for _, quoted := range quoteLines(m) {
			for _, line := range wrap(quoted, t.width()-len(quoteMark), "  ") {
				lines = append(lines, quoteMark+line)
			}
		}
	}
	return lines
}

// paragraph wraps text, and indents every line after the first.
func (t Terminal) paragraph(s string) []string { return wrap(oneLine(s), t.width(), "  ") }

func (t Terminal) paint(s view.Severity, text string) string {
	code := map[view.Severity]string{view.Good: "1;32", view.Warning: "1;33", view.Failure: "1;31"}[s]
	if !t.Colour || code == "" || text == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

func length(s string) int { return utf8.RuneCountInString(s) }

// words splits text where a line may break: at spaces, but not between a number and its unit.
func words(s string) (all []string) {
	for word := range strings.FieldsSeq(s) {
		unit := strings.TrimRight(word, ".,;:)")
		if last := len(all) - 1; last >= 0 && slices.Contains([]string{"s", "ms", "µs", "CI"}, unit) {
			all[last] += " " + word
		} else {
			all = append(all, word)
		}
	}
	return all
}

// wrap breaks text between words into lines of at most width characters. A longer word, such as a URL,
// gets a line of its own.
func wrap(s string, width int, indent string) []string {
	return humanize.WrapWords(words(s), indent, func(line string) bool { return length(line) <= width })
}
