package listing

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"nines/internal/humanize"
)

// A Writer lays out text in two columns, wrapped to a width.
type Writer struct {
	Width int // maximum line length in characters
	Text  bytes.Buffer
}

// Blank writes an empty line.
func (w *Writer) Blank() { w.Text.WriteByte('\n') }

// Paragraph writes wrapped text.
func (w *Writer) Paragraph(text string) { w.Row(0, 0, "", text) }

// Row writes a name at indent, and text in a column that starts at indent + column. A name that
// does not fit gets its own line. Markdown backquotes in the text are dropped.
func (w *Writer) Row(indent, column int, name, text string) {
	margin := strings.Repeat(" ", indent)
	rest := strings.Repeat(" ", indent+column)
	lines := humanize.Wrap(strings.ReplaceAll(text, "`", ""), max(20, w.Width-indent-column))
	if n := utf8.RuneCountInString(name); n < column {
		lines[0] = margin + name + strings.Repeat(" ", column-n) + lines[0]
	} else {
		if name != "" {
			w.Text.WriteString(margin + name + "\n")
		}
		lines[0] = rest + lines[0]
	}
	w.Text.WriteString(strings.Join(lines, "\n"+rest) + "\n")
}
