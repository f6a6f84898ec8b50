package table

import (
	"fmt"
	"strings"

	"nines/internal/humanize"
)

// A Problem is one error in an input file, with its position.
type Problem struct {
	File   string
	Line   int    // 1-based, or 0 if unknown
	Col    int    // 1-based byte offset in the line, or 0 if unknown
	Column string // the name of a table's column, if the problem concerns one
	Text   string // what is wrong, and what would be right
}

// Error formats the problem as "file:line: column name: text" or "file:line:col: text".
func (p *Problem) Error() string {
	var b strings.Builder
	b.WriteString(p.File)
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d", p.Line)
	}
	if p.Col > 0 {
		fmt.Fprintf(&b, ":%d", p.Col)
	}
	b.WriteString(": ")
	if p.Column != "" {
		fmt.Fprintf(&b, "column %s: ", p.Column)
	}
	b.WriteString(p.Text)
	return b.String()
}

// Problems is a non-empty list of the errors in a file.
type Problems []*Problem

// Error returns one line for each problem.
func (ps Problems) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.Error()
	}
	return strings.Join(lines, "\n")
}

const (
	// lastLineChecked is the last line up to which reading continues after a problem. Later lines are likely
	// to repeat the same problems.
	lastLineChecked = 1000
	// MostProblems is the maximum number of problems that are reported.
	MostProblems = 20
)

// A Book collects the problems of one file.
type Book struct {
	File string
	// SkipsRows means that the rows of the file are independent, so that a few invalid ones can be left out:
	// see [Book.Tolerate].
	SkipsRows bool

	list    Problems
	more    int
	line    int  // the line of the latest problem
	skipped int  // the lines that had problems
	fatal   bool // a problem concerns more than its row
}

// Add records a problem. line, col and column may be zero if they are unknown.
func (b *Book) Add(line, col int, column, format string, args ...any) {
	if line != b.line {
		b.line, b.skipped = line, b.skipped+1
	}
	if len(b.list) == MostProblems {
		b.more++
		return
	}
	b.list = append(b.list, &Problem{b.File, line, col, column, fmt.Sprintf(format, args...)})
}

// Skip records that the latest problem concerns more lines than its own.
func (b *Book) Skip(lines int) { b.skipped += lines }

// Skipped returns the number of lines that had problems.
func (b *Book) Skipped() int { return b.skipped }

// Enough reports whether reading should stop at this line because of earlier problems.
func (b *Book) Enough(line int) bool {
	enough := len(b.list) > 0 && line >= lastLineChecked && (!b.SkipsRows || 2*b.skipped > line)
	b.fatal = b.fatal || enough
	return enough
}

// Tolerate returns a note on the skipped lines, which is empty if there are none. It returns the problems
// instead if they concern more than a tenth of the rows, because the file was then probably misread.
func (b *Book) Tolerate(validRows int) (note string, err error) {
	switch {
	case len(b.list) == 0:
		return "", nil
	case b.fatal || 10*b.skipped > b.skipped+validRows:
		return "", b.Err()
	}
	const listed = 3
	var each []string
	for _, p := range b.list[:min(len(b.list), listed)] {
		each = append(each, fmt.Sprintf("line %d: %s", p.Line, p.Text))
	}
	if len(b.list) > listed {
		each = append(each, "and others")
	}
	return fmt.Sprintf("skipped %s (%s)", humanize.Count(b.skipped, "invalid line"), strings.Join(each, "; ")), nil
}

// Err returns the collected problems, or nil.
func (b *Book) Err() error {
	switch {
	case len(b.list) == 0:
		return nil
	case b.more > 0 && b.SkipsRows:
		return append(b.list, &Problem{File: b.File, Text: fmt.Sprintf("%d more problems", b.more)})
	case b.more > 0:
		return append(b.list, &Problem{File: b.File, Text: fmt.Sprintf("%d more problems in the first %d lines", b.more, lastLineChecked)})
	}
	return b.list
}

// Quote quotes the content of a cell for an error message, truncating it if it is long.
func Quote(cell []byte) string {
	const most = 40
	if len(cell) > most {
		return fmt.Sprintf("%q…", cell[:most])
	}
	return fmt.Sprintf("%q", cell)
}

// Empty reports whether no problem has been recorded.
func (b *Book) Empty() bool { return len(b.list) == 0 }
